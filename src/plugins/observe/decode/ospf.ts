import { onesComplementSum } from '../../../base/net/internet-checksum.ts';
import { readIpv4Address, readUint16Be, readUint32Be } from './bytes.ts';
import type { OspfBody } from './frame.ts';
import type { IpPacket } from './ip.ts';

/** The packet types of RFC 2328 A.3.1, in numeric order from 1. */
const PACKET_TYPES = [
  'hello',
  'database-description',
  'link-state-request',
  'link-state-update',
  'link-state-ack',
] as const;
/** See RFC 2328 A.3.1 and RFC 5340 A.3.1. */
const HEADER_BYTES = { 2: 24, 3: 16 } as const;
/** The length of a hello before its neighbor list. It is the same in both versions. */
const HELLO_BYTES = 20;
const AUTH_TYPE_CRYPTOGRAPHIC = 2;

/** Decodes an OSPF packet. For a hello, the neighbor list is limited to the captured bytes. */
export function decodeOspf(packet: IpPacket): OspfBody | undefined {
  const bytes = packet.payload;
  const version = packet.family === 'ipv4' ? 2 : 3;
  const headerBytes = HEADER_BYTES[version];
  if (bytes.length < headerBytes || bytes[0] !== version) return undefined;
  const packetType = PACKET_TYPES[(bytes[1] ?? 0) - 1];
  const length = readUint16Be(bytes, 2);
  if (packetType === undefined || length < headerBytes) return undefined;
  if (packet.isComplete && (bytes.length < length || !isChecksumValid(packet, length))) return undefined;
  const end = Math.min(length, bytes.length);
  const isHello = packetType === 'hello';
  if (isHello && end < headerBytes + HELLO_BYTES) return undefined;
  const adjacencyParams = readAdjacencyParams(bytes, version, packetType, end);
  return {
    protocol: 'ospf',
    version,
    packetType,
    routerId: readIpv4Address(bytes, 4),
    area: readIpv4Address(bytes, 8),
    source: packet.source,
    ...(adjacencyParams && { adjacencyParams }),
    neighbors: isHello ? readNeighbors(bytes, headerBytes + HELLO_BYTES, end) : [],
  };
}

/** See RFC 2328 A.3.2 and A.3.3, and RFC 5340 A.3.2 and A.3.3. */
function readAdjacencyParams(
  bytes: Uint8Array,
  version: 2 | 3,
  packetType: OspfBody['packetType'],
  end: number,
): OspfBody['adjacencyParams'] {
  const offset = HEADER_BYTES[version];
  if (packetType === 'database-description' && end >= offset + 8) {
    return { MTU: String(readUint16Be(bytes, version === 2 ? offset : offset + 4)) };
  }
  if (packetType !== 'hello') return undefined;
  const formatOspfInterval = (seconds: number): string => `${seconds} s`;
  if (version === 3) {
    return {
      'hello interval': formatOspfInterval(readUint16Be(bytes, offset + 8)),
      'dead interval': formatOspfInterval(readUint16Be(bytes, offset + 10)),
    };
  }
  return {
    'network mask': readIpv4Address(bytes, offset),
    'hello interval': formatOspfInterval(readUint16Be(bytes, offset + 4)),
    'dead interval': formatOspfInterval(readUint32Be(bytes, offset + 8)),
    'authentication type': String(readUint16Be(bytes, 14)),
  };
}

function readNeighbors(bytes: Uint8Array, first: number, end: number): readonly string[] {
  return Array.from({ length: Math.floor((end - first) / 4) }, (_, i) => readIpv4Address(bytes, first + 4 * i));
}

/**
 * Verifies the checksum. In OSPFv2, it covers the packet without its 8 authentication bytes (RFC 2328 D.4), and packets
 * with cryptographic authentication have no checksum. In OSPFv3, it covers a pseudo header and the packet. It also
 * covers the authentication trailer if the kernel computed the checksum.
 */
function isChecksumValid(packet: IpPacket, length: number): boolean {
  const bytes = packet.payload;
  if (packet.family === 'ipv6') {
    return [length, bytes.length].some((to) => onesComplementSum(bytes, 0, to, packet.pseudoHeaderSum(to)) === 0xffff);
  }
  if (readUint16Be(bytes, 14) === AUTH_TYPE_CRYPTOGRAPHIC) return true;
  const header = onesComplementSum(bytes, 0, 16);
  return onesComplementSum(bytes, HEADER_BYTES[2], length, header) === 0xffff;
}
