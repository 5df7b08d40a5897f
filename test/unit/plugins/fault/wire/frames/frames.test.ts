import assert from 'node:assert/strict';
import { buildArpFrame } from '../../../../../../src/model/desired-state/frames/arp.ts';
import { buildConfigBpdu, buildTopologyChangeBpdu } from '../../../../../../src/plugins/fault/wire/frames/bpdu.ts';
import { internetChecksum } from '../../../../../../src/base/net/internet-checksum.ts';
import { addressBytes } from '../../../../../../src/base/net/ip-address.ts';
import { buildNeighborAdvert } from '../../../../../../src/model/desired-state/frames/neighbor-advert.ts';
import { buildVrrpAdvert } from '../../../../../../src/plugins/fault/wire/frames/vrrp.ts';
import { decodeFrame } from '../../../../../../src/plugins/observe/decode/decode.ts';
import type { CraftedFrame } from '../../../../../../src/model/desired-state/desired-effect.ts';

const MAC = '02:ca:06:00:00:01';
const bpdu = { mac: MAC, priority: 0, helloNs: 2e9, maxAgeNs: 20e9, forwardDelayNs: 15e9 };

function decodeBody({ hex, bytes }: CraftedFrame): unknown {
  const frame = Buffer.alloc(bytes);
  frame.write(hex, 'hex');
  const capturePoint = { tNs: 0, link: 'l', direction: 'a>b', stage: 'in' } as const;
  return decodeFrame({ ...capturePoint, bytes: frame })?.body;
}

/** Removes the spaces and underscores that separate the fields of the expected bytes. */
const hex = (text: string): string => text.replaceAll(/[\s_]/g, '');

describe('crafted frames', () => {
  it('encodes a Configuration BPDU (802.1D-1998 9.3.1)', () => {
    assert.equal(
      buildConfigBpdu({ ...bpdu, priority: 0x1000, version: 'stp' }).hex,
      hex(`0180c2000000 02ca06000001 0026  42 42 03
        0000 00 00 00  1000_02ca06000001 00000000 1000_02ca06000001 8001  0000 1400 0200 0f00`),
    );
  });

  it('encodes an RST BPDU for a forwarding designated port (802.1D-2004 9.3.3)', () => {
    assert.equal(
      buildConfigBpdu({ ...bpdu, version: 'rstp' }).hex,
      hex(`0180c2000000 02ca06000001 0027  42 42 03
        0000 02 02 7c  0000_02ca06000001 00000000 0000_02ca06000001 8001  0000 1400 0200 0f00 00`),
    );
  });

  it('encodes a Topology Change Notification (802.1D-1998 9.3.2)', () => {
    assert.equal(buildTopologyChangeBpdu(MAC).hex, hex('0180c2000000 02ca06000001 0007 424203 0000 00 80'));
  });

  it('encodes an ARP announcement (RFC 826, RFC 5227)', () => {
    const fields = { senderMac: MAC, senderIp: '10.0.0.1', targetIp: '10.0.0.1' };
    assert.equal(
      buildArpFrame({ operation: 'request', ...fields }).hex,
      hex(`ffffffffffff 02ca06000001 0806  0001 0800 06 04 0001
        02ca06000001 0a000001 000000000000 0a000001`),
    );
    assert.equal(
      buildArpFrame({ operation: 'reply', ...fields }).hex,
      hex(`ffffffffffff 02ca06000001 0806  0001 0800 06 04 0002
        02ca06000001 0a000001 02ca06000001 0a000001`),
    );
  });

  it('encodes a neighbor advertisement with a valid checksum (RFC 4861 4.4)', () => {
    const { hex: frame, bytes } = buildNeighborAdvert({ mac: MAC, address: 'FD00:0::C' });
    const address = 'fd00 0000 0000 0000 0000 0000 0000 000c';
    const allNodes = 'ff02 0000 0000 0000 0000 0000 0000 0001';
    const checksum = frame.slice(2 * 56, 2 * 58);
    assert.equal(
      frame,
      hex(`333300000001 02ca06000001 86dd  6000 0000 0020 3a ff ${address} ${allNodes}
        88 00 ${checksum} 20000000 ${address} 02 01 02ca06000001`),
    );
    assert.equal(bytes, 86);
    // The checksum over the whole message, including the checksum field, is zero.
    const ipv6Packet = Buffer.from(frame, 'hex').subarray(14);
    assert.equal(internetChecksum(ipv6Packet.subarray(8, 40), Buffer.of(0, 32, 0, 58), ipv6Packet.subarray(40)), 0);
  });

  it('encodes a VRRPv2 advertisement with TTL 255 and both checksums (RFC 3768 5.1)', () => {
    const advert = { version: 2, group: 51, priority: 255, intervalNs: 1e9 } as const;
    const frame = buildVrrpAdvert({ ...advert, source: '10.0.0.9', addresses: ['10.0.0.1'] });
    assert.equal(
      frame.hex,
      hex(`01005e000012 00005e000133 0800  45c0 0028 0000 0000 ff 70 d08a 0a000009 e0000012
        21 33 ff 01 00 01 d5c8 0a000001 0000000000000000`),
    );
  });

  it('encodes a VRRPv2 password as type 1 with eight bytes (RFC 2338 5.3.6)', () => {
    const advert = { version: 2, group: 51, priority: 255, intervalNs: 1e9, password: 'abc' };
    const frame = buildVrrpAdvert({ ...advert, source: '10.0.0.9', addresses: ['10.0.0.1'] });
    assert.match(frame.hex, /2133ff010101[0-9a-f]{4}0a0000016162630000000000$/);
    assert.equal(decodeBody(frame).vrid, 51);
  });

  it('encodes a VRRPv3 advertisement for IPv6 (RFC 5798 5.1)', () => {
    const advert = { version: 3, group: 7, priority: 200, intervalNs: 100e6 } as const;
    const frame = buildVrrpAdvert({ ...advert, source: 'fe80::9', addresses: ['fe80::1'] });
    assert.match(frame.hex, /^33330000001200005e00020786dd6c000000001870ff/);
    assert.match(frame.hex, /3107c801000a[0-9a-f]{4}fe800000000000000000000000000001$/);
  });

  it('produces frames that the built-in decoders accept, including checksums', () => {
    assert.deepEqual(decodeBody(buildConfigBpdu({ ...bpdu, version: 'stp' })), {
      protocol: 'bpdu',
      bpduType: 'config',
      rootId: '0000.02ca06000001',
      rootPathCost: 0,
      bridgeId: '0000.02ca06000001',
      portId: 0x8001,
      topologyChange: false,
      topologyChangeAck: false,
      messageAgeMs: 0,
      maxAgeMs: 20_000,
      helloTimeMs: 2000,
      forwardDelayMs: 15_000,
    });
    const advert = { group: 51, priority: 255, source: '10.0.0.9', addresses: ['10.0.0.1'] };
    const expected = {
      protocol: 'vrrp',
      family: 'ipv4',
      vrid: 51,
      priority: 255,
      source: '10.0.0.9',
      addresses: ['10.0.0.1'],
    };
    for (const [version, intervalNs, advertIntervalMs] of [
      [2, 1e9, 1000],
      [3, 100e6, 100],
    ] as const) {
      const body = decodeBody(buildVrrpAdvert({ ...advert, version, intervalNs }));
      assert.deepEqual(body, { ...expected, version, advertIntervalMs });
    }
    const ipv6Fields = { source: 'fe80::9', addresses: ['fe80::1', '2001:db8::1'] };
    const body = decodeBody(buildVrrpAdvert({ ...advert, ...ipv6Fields, version: 3, intervalNs: 1e9 }));
    assert.deepEqual(body, {
      ...expected,
      ...ipv6Fields,
      family: 'ipv6',
      version: 3,
      advertIntervalMs: 1000,
    });
  });

  it('pads frames to the Ethernet minimum or the requested length', () => {
    const fields = { senderMac: MAC, senderIp: '0.0.0.0', targetIp: '0.0.0.0' };
    assert.equal(buildArpFrame({ operation: 'request', ...fields }).bytes, 60);
    assert.equal(buildArpFrame({ operation: 'request', ...fields, bytes: 100 }).bytes, 100);
  });

  it('encodes every notation of an IPv6 address', () => {
    const toHex = (address: string): string => addressBytes(address).toString('hex');
    assert.equal(toHex('::'), '0'.repeat(32));
    assert.equal(toHex('ff02::12'), `ff02${'0'.repeat(26)}12`);
    assert.equal(toHex('1:2:3:4:5:6:7:8'), '00010002000300040005000600070008');
  });

  it('computes the example checksum of RFC 1071 section 3', () => {
    assert.equal(internetChecksum(Buffer.from('0001f203f4f5f6f7', 'hex')), ~0xddf2 & 0xffff);
  });
});
