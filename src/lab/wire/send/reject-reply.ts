import {
  ETHER_TYPE,
  ETHERNET_HEADER_BYTES,
  IP_PROTOCOL,
  MIN_ETHERNET_FRAME_BYTES,
} from '../../../base/net/protocol-numbers.ts';
import { internetChecksum } from '../../../base/net/internet-checksum.ts';
import type { RejectReply } from '../../../model/desired-state/desired-effect.ts';
import { REJECT_SNAP_BYTES } from '../rules/reject-log.ts';

/**
 * Builds the reply with which a host, firewall or router rejects a packet. See RFC 9293 3.10.7.1, RFC 792, RFC 1812 and
 * RFC 4443.
 */

const TAG_BYTES = 4;
const VLAN_ETHER_TYPES: readonly number[] = [ETHER_TYPE.vlan, ETHER_TYPE.qinq, 0x9100, 0x9200, 0x9300];
const MPLS_ETHER_TYPES: readonly number[] = [ETHER_TYPE.mpls, 0x8848];
const PPPOE_SESSION = 0x8864;
const PPPOE_BYTES = 8;
const ETHER_TYPE_BY_PPP_PROTOCOL: Readonly<Record<number, number>> = {
  0x0021: ETHER_TYPE.ipv4,
  0x0057: ETHER_TYPE.ipv6,
  0x0281: ETHER_TYPE.mpls,
  0x0283: ETHER_TYPE.mpls,
};
/** Hop-by-hop options, routing, fragment and destination options (RFC 8200). */
const IPV6_EXTENSIONS: readonly number[] = [0, 43, 44, 60];
const IPV6_FRAGMENT = 44;
const TCP_FLAG = { FIN: 0x01, SYN: 0x02, RST: 0x04, ACK: 0x10 } as const;
const TTL = 64;
/** How much of the rejected packet an ICMP error quotes. It covers the IP header, the ports and the sequence number. */
const QUOTED_BYTES = 128;

/** The "destination unreachable" codes of ICMP (type 3) and ICMPv6 (type 1). */
const UNREACHABLE_CODES: Readonly<Record<Exclude<RejectReply, 'reset'>, readonly [v4: number, v6: number]>> = {
  'port-unreachable': [3, 4],
  'host-unreachable': [1, 3],
  'net-unreachable': [0, 0],
  prohibited: [13, 1],
};

/** ICMP errors must never be answered (RFC 1122 3.2.2). */
const ICMP_ERROR_TYPES: readonly number[] = [3, 4, 5, 11, 12];

interface RejectedPacket {
  readonly version: 4 | 6;
  readonly protocol: number;
  readonly source: Buffer;
  readonly destination: Buffer;
  /** The captured bytes, starting at the IP header. */
  readonly bytes: Buffer;
  /** The offset of the header after the IP header. */
  readonly transportOffset: number;
  /** The full size of the IP payload, even if the capture truncated it. */
  readonly transportBytes: number;
}

/**
 * Builds the frame that notifies a sender that its frame was rejected. Returns null if no reply is allowed: for
 * multicast, broadcast, later fragments, resets and ICMP errors. Returns 'unanswerable' if a reply is due but cannot be
 * built. For example, the MPLS labels of the return path are unknown.
 * @param frame starts at the Ethernet header, and may be truncated after the transport header
 */
export function buildRejectReply(frame: Buffer, replyType: RejectReply): Buffer | 'unanswerable' | null {
  // The lowest bit of the first byte marks a multicast or broadcast destination.
  if (frame.length < ETHERNET_HEADER_BYTES || ((frame[0] ?? 1) & 1) === 1) return null;
  let typeOffset = 12;
  while (typeOffset + 2 <= frame.length && VLAN_ETHER_TYPES.includes(frame.readUInt16BE(typeOffset))) {
    typeOffset += TAG_BYTES;
  }
  if (typeOffset + 2 + 20 > frame.length) return null;
  const isPppoe = frame.readUInt16BE(typeOffset) === PPPOE_SESSION;
  const networkOffset = typeOffset + 2 + (isPppoe ? PPPOE_BYTES : 0);
  const type = frame.readUInt16BE(networkOffset - 2);
  const etherType = isPppoe ? (ETHER_TYPE_BY_PPP_PROTOCOL[type] ?? 0) : type;
  if (MPLS_ETHER_TYPES.includes(etherType)) return 'unanswerable';
  const packet = parsePacket(etherType, frame.subarray(networkOffset));
  if (packet === null) return null;
  // The sender ignores a reset without authentication. Long extension headers can fill the captured bytes.
  const neededBytes = packet.transportOffset + (packet.protocol === IP_PROTOCOL.tcp ? 20 : 8);
  const isCutShort = frame.length >= REJECT_SNAP_BYTES && neededBytes > packet.bytes.length;
  if (packet.protocol === IP_PROTOCOL.ah || isCutShort) return 'unanswerable';
  const payload = buildPayload(packet, replyType);
  if (payload === null) return null;
  const reply = Buffer.concat([
    frame.subarray(6, 12),
    frame.subarray(0, 6),
    frame.subarray(12, networkOffset),
    ipHeader(packet, payload),
    payload.bytes,
  ]);
  // The PPPoE length includes the PPP protocol (RFC 2516).
  if (isPppoe) reply.writeUInt16BE(reply.length - networkOffset + 2, networkOffset - 4);
  const padding = Buffer.alloc(Math.max(0, MIN_ETHERNET_FRAME_BYTES - reply.length));
  return Buffer.concat([reply, padding]);
}

function parsePacket(etherType: number, bytes: Buffer): RejectedPacket | null {
  if (etherType === ETHER_TYPE.ipv4) {
    const transportOffset = ((bytes[0] ?? 0) & 0x0f) * 4;
    const isLaterFragment = (bytes.readUInt16BE(6) & 0x1fff) !== 0;
    const [source, destination] = [bytes.subarray(12, 16), bytes.subarray(16, 20)];
    // Skip later fragments, multicast and broadcast destinations, and unspecified sources.
    if (isLaterFragment || (destination[0] ?? 0) >= 224 || source[0] === 0) return null;
    const transportBytes = bytes.readUInt16BE(2) - transportOffset;
    return { version: 4, protocol: bytes[9] ?? 0, source, destination, bytes, transportOffset, transportBytes };
  }
  if (etherType !== ETHER_TYPE.ipv6 || bytes.length < 40) return null;
  const [source, destination] = [bytes.subarray(8, 24), bytes.subarray(24, 40)];
  if (destination[0] === 0xff || source.every((byte) => byte === 0)) return null;
  let [protocol, transportOffset] = [bytes[6] ?? 0, 40];
  while (IPV6_EXTENSIONS.includes(protocol) && transportOffset + 8 <= bytes.length) {
    if (protocol === IPV6_FRAGMENT && bytes.readUInt16BE(transportOffset + 2) >= 8) return null;
    protocol = bytes[transportOffset] ?? 0;
    transportOffset += 8 * ((bytes[transportOffset + 1] ?? 0) + 1);
  }
  const transportBytes = bytes.readUInt16BE(4) + 40 - transportOffset;
  return { version: 6, protocol, source, destination, bytes, transportOffset, transportBytes };
}

interface ReplyPayload {
  readonly protocol: number;
  readonly bytes: Buffer;
}

function buildPayload(packet: RejectedPacket, replyType: RejectReply): ReplyPayload | null {
  const { protocol, bytes, transportOffset, version } = packet;
  if (protocol === IP_PROTOCOL.tcp) {
    if (transportOffset + 20 > bytes.length) return null;
    // A reset never gets a reply.
    if (((bytes[transportOffset + 13] ?? 0) & TCP_FLAG.RST) !== 0) return null;
    if (replyType === 'reset') return buildTcpReset(packet);
  }
  const type = bytes[transportOffset] ?? 0;
  if (protocol === IP_PROTOCOL.icmp && ICMP_ERROR_TYPES.includes(type)) return null;
  // Reply only to echo messages. Types below 128 are errors, and neighbor discovery and MLD are not user traffic.
  if (protocol === IP_PROTOCOL.icmpv6 && type !== 128 && type !== 129) return null;
  const code = UNREACHABLE_CODES[replyType === 'reset' ? 'port-unreachable' : replyType];
  const quoted = bytes.subarray(0, QUOTED_BYTES);
  const icmpHeader = Buffer.alloc(8);
  icmpHeader.writeUInt8(version === 4 ? 3 : 1, 0);
  icmpHeader.writeUInt8(version === 4 ? code[0] : code[1], 1);
  const message = Buffer.concat([icmpHeader, quoted]);
  const icmpProtocol = version === 4 ? IP_PROTOCOL.icmp : IP_PROTOCOL.icmpv6;
  const pseudo = version === 4 ? Buffer.alloc(0) : pseudoHeader(packet, icmpProtocol, message.length);
  message.writeUInt16BE(internetChecksum(pseudo, message), 2);
  return { protocol: icmpProtocol, bytes: message };
}

/** Builds the reset that a host sends when it has no such connection and no listener. */
function buildTcpReset(packet: RejectedPacket): ReplyPayload {
  const { bytes, transportOffset: offset, transportBytes } = packet;
  const flags = bytes[offset + 13] ?? 0;
  const dataBytes = transportBytes - ((bytes[offset + 12] ?? 0) >>> 4) * 4;
  const flagBit = (flag: number): number => ((flags & flag) === 0 ? 0 : 1);
  const segment = Buffer.alloc(20);
  bytes.copy(segment, 0, offset + 2, offset + 4);
  bytes.copy(segment, 2, offset, offset + 2);
  if (flagBit(TCP_FLAG.ACK) === 1) {
    bytes.copy(segment, 4, offset + 8, offset + 12);
    segment.writeUInt8(TCP_FLAG.RST, 13);
  } else {
    const ackNumber = bytes.readUInt32BE(offset + 4) + dataBytes + flagBit(TCP_FLAG.SYN) + flagBit(TCP_FLAG.FIN);
    segment.writeUInt32BE(ackNumber % 2 ** 32, 8);
    segment.writeUInt8(TCP_FLAG.RST | TCP_FLAG.ACK, 13);
  }
  segment.writeUInt8(0x50, 12);
  segment.writeUInt16BE(internetChecksum(pseudoHeader(packet, IP_PROTOCOL.tcp, 20), segment), 16);
  return { protocol: IP_PROTOCOL.tcp, bytes: segment };
}

/** The reply appears to come from the original destination, so the rejecting device stays invisible. */
function ipHeader({ version, source, destination }: RejectedPacket, payload: ReplyPayload): Buffer {
  const { protocol, bytes } = payload;
  if (version === 6) {
    const header = Buffer.alloc(8);
    header.writeUInt8(0x60, 0);
    header.writeUInt16BE(bytes.length, 4);
    header.writeUInt8(protocol, 6);
    header.writeUInt8(TTL, 7);
    return Buffer.concat([header, destination, source]);
  }
  const header = Buffer.alloc(12);
  header.writeUInt8(0x45, 0);
  header.writeUInt16BE(20 + bytes.length, 2);
  // Set the Don't Fragment flag.
  header.writeUInt16BE(0x4000, 6);
  header.writeUInt8(TTL, 8);
  header.writeUInt8(protocol, 9);
  const complete = Buffer.concat([header, destination, source]);
  complete.writeUInt16BE(internetChecksum(complete), 10);
  return complete;
}

/** Builds the pseudo-header for the TCP or ICMPv6 checksum of the reply, with the addresses swapped. */
function pseudoHeader({ source, destination }: RejectedPacket, protocol: number, messageBytes: number): Buffer {
  const rest = Buffer.alloc(8);
  rest.writeUInt32BE(messageBytes, 0);
  rest.writeUInt8(protocol, 7);
  return Buffer.concat([destination, source, rest]);
}
