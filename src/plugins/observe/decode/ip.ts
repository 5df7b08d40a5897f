import type { IpFamily } from '../../../base/net/ip-address.ts';
import { onesComplementSum } from '../../../base/net/internet-checksum.ts';
import { readIpv4Address, readIpv6Address, readUint16Be } from './bytes.ts';

/** A decoded IPv4 or IPv6 packet. */
export interface IpPacket {
  readonly family: IpFamily;
  /** The protocol after any extension and authentication headers. */
  readonly ipProtocol: number;
  readonly source: string;
  readonly destination: string;
  /** The payload without Ethernet padding. It is truncated if the capture was. */
  readonly payload: Uint8Array;
  /** Whether the capture contains the whole payload. */
  readonly isComplete: boolean;
  /** Returns the sum of the pseudo header (RFC 793 3.1, RFC 8200 8.1) for a payload of this length. */
  pseudoHeaderSum(bytes: number): number;
}

const IPV4_HEADER_BYTES = 20;
const IPV6_HEADER_BYTES = 40;
const EXTENSION_HEADER = {
  hopByHop: 0,
  routing: 43,
  fragment: 44,
  authentication: 51,
  options: 60,
} as const;

/** Returns undefined for any fragment after the first, and for a header that the receiver would also drop. */
export function decodeIp(bytes: Uint8Array): IpPacket | undefined {
  return (bytes[0] ?? 0) >> 4 === 6 ? decodeIpv6(bytes) : decodeIpv4(bytes);
}

/** See RFC 791. */
function decodeIpv4(bytes: Uint8Array): IpPacket | undefined {
  if (bytes.length < IPV4_HEADER_BYTES) return undefined;
  const first = bytes[0] ?? 0;
  const headerBytes = (first & 0x0f) * 4;
  const totalBytes = readUint16Be(bytes, 2);
  if (first >> 4 !== 4 || headerBytes < IPV4_HEADER_BYTES) return undefined;
  if (bytes.length < headerBytes || totalBytes < headerBytes) return undefined;
  const fragmentOffset = readUint16Be(bytes, 6) & 0x1fff;
  if (fragmentOffset !== 0) return undefined;
  if (onesComplementSum(bytes, 0, headerBytes) !== 0xffff) return undefined;
  const payload = bytes.subarray(headerBytes, Math.min(totalBytes, bytes.length));
  const inner = skipExtensionHeaders(bytes[9] ?? 0, payload);
  return {
    family: 'ipv4',
    source: readIpv4Address(bytes, 12),
    destination: readIpv4Address(bytes, 16),
    ...inner,
    isComplete: totalBytes <= bytes.length,
    pseudoHeaderSum: (length) => onesComplementSum(bytes, 12, 20, inner.ipProtocol + length),
  };
}

/** See RFC 8200. */
function decodeIpv6(bytes: Uint8Array): IpPacket | undefined {
  if (bytes.length < IPV6_HEADER_BYTES) return undefined;
  const totalBytes = IPV6_HEADER_BYTES + readUint16Be(bytes, 4);
  const payload = bytes.subarray(IPV6_HEADER_BYTES, Math.min(totalBytes, bytes.length));
  const inner = skipExtensionHeaders(bytes[6] ?? 0, payload);
  if (inner.ipProtocol === EXTENSION_HEADER.fragment) return undefined;
  return {
    family: 'ipv6',
    source: readIpv6Address(bytes, 8),
    destination: readIpv6Address(bytes, 24),
    ...inner,
    isComplete: totalBytes <= bytes.length,
    pseudoHeaderSum: (length) => onesComplementSum(bytes, 8, 40, inner.ipProtocol + length),
  };
}

/** Skips the headers between IP and its payload. It stops at the fragment header of a non-initial fragment. */
function skipExtensionHeaders(first: number, payload: Uint8Array): Pick<IpPacket, 'ipProtocol' | 'payload'> {
  let [ipProtocol, rest] = [first, payload];
  for (;;) {
    const length = getExtensionHeaderBytes(ipProtocol, rest);
    if (length === undefined || rest.length < length) return { ipProtocol, payload: rest };
    ipProtocol = rest[0] ?? 0;
    rest = rest.subarray(length);
  }
}

function getExtensionHeaderBytes(ipProtocol: number, bytes: Uint8Array): number | undefined {
  switch (ipProtocol) {
    case EXTENSION_HEADER.hopByHop:
    case EXTENSION_HEADER.routing:
    case EXTENSION_HEADER.options:
      return 8 + 8 * (bytes[1] ?? 0);
    case EXTENSION_HEADER.authentication:
      // See RFC 4302 2.2.
      return 8 + 4 * (bytes[1] ?? 0);
    case EXTENSION_HEADER.fragment:
      return (readUint16Be(bytes, 2) & 0xfff8) === 0 ? 8 : undefined;
    default:
      return undefined;
  }
}
