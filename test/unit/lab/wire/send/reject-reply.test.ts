import assert from 'node:assert/strict';
import { buildRejectReply } from '../../../../../src/lab/wire/send/reject-reply.ts';

const SENDER_MAC = '020000000001';
const RECEIVER_MAC = '020000000002';
const SYN = 0x02;
const ACK = 0x10;
const RST = 0x04;

/**
 * Builds a TCP segment from port 40000 to port 80, with sequence number 1000, acknowledgement number 5000 and
 * `dataBytes` of data.
 */
function segment(flags: number, dataBytes = 0): Buffer {
  const tcp = Buffer.alloc(20 + dataBytes);
  tcp.writeUInt16BE(40000, 0);
  tcp.writeUInt16BE(80, 2);
  tcp.writeUInt32BE(1000, 4);
  if ((flags & ACK) !== 0) tcp.writeUInt32BE(5000, 8);
  tcp.writeUInt8(0x50, 12);
  tcp.writeUInt8(flags, 13);
  return tcp;
}

/** Builds an Ethernet frame with an IPv4 packet from 10.0.0.1. `to` is hexadecimal, and 10.0.0.2 by default. */
function ipv4(protocol: number, payload: Buffer, options: Partial<{ to: string; fragmentOffset: number }> = {}) {
  const header = Buffer.from(`4500000000000000400000000a000001${options.to ?? '0a000002'}`, 'hex');
  header.writeUInt16BE(20 + payload.length, 2);
  header.writeUInt16BE(options.fragmentOffset ?? 0, 6);
  header.writeUInt8(protocol, 9);
  return Buffer.concat([Buffer.from(`${RECEIVER_MAC}${SENDER_MAC}0800`, 'hex'), header, payload]);
}

/** The ones' complement sum of all 16-bit words, including the checksum, must be 0xffff (RFC 1071). */
function hasValidChecksum(...parts: readonly Buffer[]): boolean {
  const bytes = Buffer.concat(parts);
  let sum = 0;
  for (let offset = 0; offset < bytes.length; offset += 2)
    sum += ((bytes[offset] ?? 0) << 8) + (bytes[offset + 1] ?? 0);
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >>> 16);
  return sum === 0xffff;
}

function replyTo(frame: Buffer, answer: Parameters<typeof buildRejectReply>[1] = 'reset'): Buffer {
  const reply = buildRejectReply(frame, answer);
  assert.ok(reply !== null);
  return reply;
}

describe('buildRejectReply', () => {
  it('answers a SYN with the reset of a closed port', () => {
    const reply = replyTo(ipv4(6, segment(SYN)));
    assert.equal(reply.toString('hex', 0, 14), `${SENDER_MAC}${RECEIVER_MAC}0800`);
    const [ip, tcp] = [reply.subarray(14, 34), reply.subarray(34, 54)];
    assert.equal(ip.toString('hex', 12), '0a0000020a000001');
    assert.deepEqual([tcp.readUInt16BE(0), tcp.readUInt16BE(2)], [80, 40000]);
    assert.deepEqual([tcp.readUInt32BE(4), tcp.readUInt32BE(8)], [0, 1001]);
    assert.equal(tcp[13], RST | ACK);
    assert.ok(hasValidChecksum(ip));
    assert.ok(hasValidChecksum(ip.subarray(12), Buffer.of(0, 6, 0, 20), tcp));
    assert.equal(reply.length, 60);
  });

  it('answers an established segment with a reset that the sender accepts', () => {
    const tcp = replyTo(ipv4(6, segment(ACK, 100))).subarray(34, 54);
    assert.deepEqual([tcp.readUInt32BE(4), tcp.readUInt32BE(8)], [5000, 0]);
    assert.equal(tcp[13], RST);
  });

  it('acknowledges data that the capture truncated', () => {
    const tcp = replyTo(ipv4(6, segment(SYN, 100)).subarray(0, 60)).subarray(34, 54);
    assert.equal(tcp.readUInt32BE(8), 1101);
  });

  it('answers other packets with an ICMP error that quotes them', () => {
    for (const [answer, code] of [
      ['reset', 3],
      ['port-unreachable', 3],
      ['host-unreachable', 1],
      ['net-unreachable', 0],
      ['prohibited', 13],
    ] as const) {
      const frame = ipv4(17, Buffer.alloc(30, 7));
      const reply = replyTo(frame, answer);
      const icmp = reply.subarray(34);
      assert.deepEqual([reply[23], icmp[0], icmp[1]], [1, 3, code], answer);
      assert.deepEqual(icmp.subarray(8), frame.subarray(14));
      assert.ok(hasValidChecksum(icmp));
    }
  });

  it('uses ICMPv6 and IPv6 checksums for IPv6', () => {
    const addresses = [`fd${'00'.repeat(14)}01`, `fd${'00'.repeat(14)}02`];
    const header = (nextHeader: number, bytes: number): Buffer =>
      Buffer.from(
        `60000000${bytes.toString(16).padStart(4, '0')}${nextHeader.toString(16).padStart(2, '0')}40${addresses.join('')}`,
        'hex',
      );
    const frame = (nextHeader: number, payload: Buffer): Buffer =>
      Buffer.concat([
        Buffer.from(`${RECEIVER_MAC}${SENDER_MAC}86dd`, 'hex'),
        header(nextHeader, payload.length),
        payload,
      ]);
    const tcp = replyTo(frame(6, segment(SYN)));
    assert.equal(tcp.toString('hex', 22, 54), `${addresses[1] ?? ''}${addresses[0] ?? ''}`);
    assert.ok(hasValidChecksum(tcp.subarray(22, 54), Buffer.of(0, 0, 0, 20, 0, 0, 0, 6), tcp.subarray(54, 74)));
    const udp = replyTo(frame(17, Buffer.alloc(12)), 'prohibited');
    assert.deepEqual([udp[20], udp[54], udp[55]], [58, 1, 1]);
    const bytes = udp.length - 54;
    assert.ok(hasValidChecksum(udp.subarray(22, 54), Buffer.of(0, 0, 0, bytes, 0, 0, 0, 58), udp.subarray(54)));
    // A neighbor solicitation never gets a reject reply.
    assert.equal(buildRejectReply(frame(58, Buffer.of(135, ...Buffer.alloc(23))), 'reset'), null);
  });

  it('preserves VLAN tags', () => {
    const plain = ipv4(6, segment(SYN));
    const tag = Buffer.from('8100000a', 'hex');
    const tagged = Buffer.concat([plain.subarray(0, 12), tag, plain.subarray(12)]);
    assert.equal(replyTo(tagged).toString('hex', 12, 18), '8100000a0800');
  });

  const unanswered: readonly (readonly [string, Buffer])[] = [
    ['a reset', ipv4(6, segment(RST))],
    ['an ICMP error', ipv4(1, Buffer.of(3, 1, 0, 0, 0, 0, 0, 0))],
    ['a multicast packet', ipv4(17, Buffer.alloc(8), { to: 'e0000012' })],
    ['a later fragment', ipv4(17, Buffer.alloc(8), { fragmentOffset: 10 })],
    ['ARP', Buffer.concat([Buffer.from(`${RECEIVER_MAC}${SENDER_MAC}0806`, 'hex'), Buffer.alloc(46)])],
    ['a truncated frame', ipv4(6, segment(SYN)).subarray(0, 40)],
  ];
  for (const [name, frame] of unanswered) {
    it(`does not answer ${name}`, () => {
      assert.equal(buildRejectReply(frame, 'reset'), null);
    });
  }
});
