import assert from 'node:assert/strict';
import { formatAddress } from '../../../../../src/base/net/ip-address.ts';
import { decodeAttributes, decodeMessages, encodeMessage } from '../../../../../src/base/linux/netlink/message.ts';
import type { NetlinkMessage, NetlinkRequest } from '../../../../../src/base/linux/netlink/message.ts';
import {
  TC_ROOT,
  addQdisc,
  classId,
  decodeQdisc,
  packetFifo,
  priorityBands,
  tokenBucket,
} from '../../../../../src/base/linux/rtnetlink/qdisc.ts';
import { decodeAddress } from '../../../../../src/base/linux/rtnetlink/address.ts';
import { createVeth, decodeLink, setLinkUp } from '../../../../../src/base/linux/rtnetlink/link.ts';
import { assignNsid } from '../../../../../src/base/linux/rtnetlink/nsid.ts';
import * as captured from './netlink-messages.ts';

const IFLA_LINKINFO = 18;
const IFLA_NET_NS_FD = 28;

function decodeSingle(bytes: Buffer): NetlinkMessage {
  const [first, ...rest] = [...decodeMessages(bytes, bytes.length)];
  assert.ok(first !== undefined && rest.length === 0);
  return first;
}

/** Returns a request as the kernel would see it. */
function roundTrip(request: NetlinkRequest): NetlinkMessage {
  return decodeSingle(encodeMessage(request, 1));
}

/** Returns the attributes as hex strings by type, because their order does not matter. */
function attributesAsHex(body: Buffer, start: number, ignoredTypes: readonly number[] = []): unknown {
  const found = [...decodeAttributes(body, start)].filter(([type]) => !ignoredTypes.includes(type));
  return Object.fromEntries(found.map(([type, payload]) => [type, payload.toString('hex')]));
}

const LOCATION = { ifindex: 1001, handle: classId(1, 0), parent: TC_ROOT };

describe('rtnetlink requests, compared with iproute2', () => {
  it('creates a veth pair', () => {
    const end = { netnsFd: 9, mtu: 9500 };
    const actual = roundTrip(
      createVeth(
        { ...end, name: 'eth1', index: 1000, mac: 'aa:c1:ab:00:00:01' },
        { ...end, name: 'w1a', index: 1001, mac: '06:ca:05:00:03:e9' },
      ),
    );
    const expected = decodeSingle(captured.createVeth);
    assert.equal(actual.type, expected.type);
    // The captured request also sets NLM_F_ACK.
    assert.equal(actual.flags | 4, expected.flags);
    assert.deepEqual(actual.body.subarray(0, 16), expected.body.subarray(0, 16));
    const ignoredTypes = [IFLA_LINKINFO, IFLA_NET_NS_FD];
    assert.deepEqual(attributesAsHex(actual.body, 16, ignoredTypes), attributesAsHex(expected.body, 16, ignoredTypes));
    const [peer, expectedPeer] = [actual, expected].map(({ body }) => {
      const info = decodeAttributes(decodeAttributes(body, 16).get(IFLA_LINKINFO) ?? body);
      assert.match(info.get(1)?.toString() ?? '', /^veth\0?$/);
      return decodeAttributes(info.get(2) ?? body).get(1) ?? body;
    });
    assert.ok(peer !== undefined && expectedPeer !== undefined);
    assert.deepEqual(peer.subarray(0, 16), expectedPeer.subarray(0, 16));
    assert.deepEqual(attributesAsHex(peer, 16, [IFLA_NET_NS_FD]), attributesAsHex(expectedPeer, 16, [IFLA_NET_NS_FD]));
  });

  it('sets a link down', () => {
    const actual = roundTrip(setLinkUp(1001, false, 'w1a'));
    assert.deepEqual(actual.body, decodeSingle(captured.linkDown).body);
    assert.equal(actual.type, decodeSingle(captured.linkDown).type);
  });

  it('assigns a namespace ID', () => {
    const expected = decodeSingle(captured.assignNsid);
    const actual = roundTrip(assignNsid(6, 7));
    assert.equal(actual.type, expected.type);
    assert.deepEqual(attributesAsHex(actual.body, 4), attributesAsHex(expected.body, 4));
  });

  it('adds pfifo and prio qdiscs', () => {
    const fifo = { ifindex: 1001, handle: classId(0x20, 0), parent: classId(1, 1) };
    assert.deepEqual(roundTrip(addQdisc(fifo, packetFifo(1000))).body, decodeSingle(captured.packetFifo).body);
    const bands = roundTrip(addQdisc({ ...LOCATION, handle: classId(0xca05, 0) }, priorityBands(16)));
    const expected = decodeSingle(captured.priorityBands);
    assert.deepEqual(bands.body.subarray(0, 20), expected.body.subarray(0, 20));
    const [actualOptions, expectedOptions] = [bands, expected].map(({ body }) => decodeAttributes(body, 20).get(2));
    // Ignore the empty attribute that iproute2 appends.
    assert.deepEqual(actualOptions, expectedOptions?.subarray(0, 20));
  });

  it('adds a token bucket with the same rate, limit and burst', () => {
    const bucket = tokenBucket({ rateBitPerSec: 100e6, burstBytes: 12500, queueBytes: 5000 });
    const [actual, expected] = [roundTrip(addQdisc(LOCATION, bucket)), decodeSingle(captured.tokenBucket)].map(
      ({ body }) => decodeAttributes(decodeAttributes(body, 20).get(2) ?? body),
    );
    assert.deepEqual(actual?.get(6), expected?.get(6), 'burst');
    const [parameters, expectedParameters] = [actual?.get(1), expected?.get(1)];
    assert.equal(parameters?.length, expectedParameters?.length);
    // Compare the link layer, rate and limit. Cell size and buffer time matter only to kernels without TCA_TBF_BURST.
    assert.equal(parameters?.readUInt8(1), expectedParameters?.readUInt8(1));
    assert.equal(parameters?.readUInt32LE(8), expectedParameters?.readUInt32LE(8));
    assert.equal(parameters?.readUInt32LE(24), expectedParameters?.readUInt32LE(24));
  });

  it('encodes rates above 2^32 bytes per second', () => {
    const { options } = tokenBucket({ rateBitPerSec: 100e9, burstBytes: 12_500_000 });
    const attributes = decodeAttributes(options);
    assert.equal(attributes.get(4)?.readBigUInt64LE(0), 12_500_000_000n);
    assert.equal(attributes.get(1)?.readUInt32LE(8), 0xffffffff);
  });
});

describe('rtnetlink messages from the kernel', () => {
  it("decodes a bridge port from the link's own message", () => {
    assert.deepEqual(decodeLink(decodeSingle(captured.portLink)), {
      index: 1000,
      removed: false,
      isFromBridge: false,
      name: 'eth1',
      adminUp: true,
      carrier: false,
      mac: 'aa:c1:ab:00:00:01',
      master: 2,
      portState: 0,
      stack: { lower: 0, vlan: null },
    });
  });

  it("decodes a bridge's message about its port", () => {
    const port = decodeLink(decodeSingle(captured.bridgePortAdded));
    assert.deepEqual(
      [port.isFromBridge, port.removed, port.name, port.master, port.portState],
      [true, false, 'eth1', 2, 3],
    );
    const removedPort = decodeLink(decodeSingle(captured.bridgePortRemoved));
    assert.deepEqual([removedPort.isFromBridge, removedPort.removed, removedPort.index], [true, true, 1000]);
  });

  it('decodes a link that is not a bridge port', () => {
    const link = decodeLink(decodeSingle(captured.freeLink));
    assert.deepEqual([link.master, link.portState, link.isFromBridge], [0, null, false]);
  });

  it('decodes addresses', () => {
    assert.deepEqual(decodeAddress(decodeSingle(captured.address4)), {
      index: 2,
      present: true,
      address: '10.0.0.1/24',
    });
    assert.equal(decodeAddress(decodeSingle(captured.address6)).address, 'fe80::5/64');
  });

  it('decodes a qdisc and its counters', () => {
    const state = decodeQdisc(decodeSingle(captured.qdiscTbf));
    assert.deepEqual(state.location, LOCATION);
    assert.equal(state.kind, 'tbf');
    assert.deepEqual([state.drops, state.queuePackets], [0, 0]);
  });

  it('stops at a truncated message', () => {
    const complete = captured.address4;
    const withTruncated = Buffer.concat([complete, complete.subarray(0, 40)]);
    assert.equal([...decodeMessages(withTruncated, withTruncated.length)].length, 1);
  });
});

/** Cases for RFC 5952, section 4. */
const IPV6_CASES = [
  ['20010db8000000000001000000000001', '2001:db8::1:0:0:1'],
  ['20010db8000000010001000100010001', '2001:db8:0:1:1:1:1:1'],
  ['00000000000000000000000000000000', '::'],
  ['00000000000000000000000000000001', '::1'],
  ['fe800000000000000000000000000000', 'fe80::'],
  ['20010000000000010000000000000001', '2001:0:0:1::1'],
] as const;

describe('formatAddress', () => {
  for (const [hex, text] of IPV6_CASES) {
    it(text, () => {
      assert.equal(formatAddress(Buffer.from(hex, 'hex')), text);
    });
  }
});
