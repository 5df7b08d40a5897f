import { onesComplementSum } from '../../../base/net/internet-checksum.ts';
import { readIpv4Address, readIpv6Address, readUint16Be } from './bytes.ts';
import type { VrrpBody } from './frame.ts';
import type { IpPacket } from './ip.ts';

const HEADER_BYTES = 8;
const TYPE_ADVERTISEMENT = 1;
/** Version 2 over IPv4 ends with authentication data (RFC 3768 5.3.10). */
const AUTHENTICATION_BYTES = 8;
/** The checksum contribution of the group address 224.0.0.18. */
const MULTICAST_ADDRESS_SUM = 0xe000 + 0x0012;

/**
 * Decodes VRRPv2 (RFC 3768 5.1, interval in seconds) and VRRPv3 (RFC 9568 5.1, 12-bit interval in centiseconds), over
 * IPv4 and IPv6.
 */
export function decodeVrrp(packet: IpPacket): VrrpBody | undefined {
  const bytes = packet.payload;
  if (bytes.length < HEADER_BYTES) return undefined;
  const first = bytes[0] ?? 0;
  const version = first >> 4;
  if ((version !== 2 && version !== 3) || (first & 0x0f) !== TYPE_ADVERTISEMENT) return undefined;
  const addressCount = bytes[3] ?? 0;
  const addressBytes = packet.family === 'ipv4' ? 4 : 16;
  const end = HEADER_BYTES + addressBytes * addressCount;
  if (packet.isComplete && (bytes.length < end || !isChecksumValid(packet, version, end))) return undefined;
  const readAddress = packet.family === 'ipv4' ? readIpv4Address : readIpv6Address;
  const capturedAddressCount = Math.min(addressCount, Math.floor((bytes.length - HEADER_BYTES) / addressBytes));
  return {
    protocol: 'vrrp',
    version,
    family: packet.family,
    vrid: bytes[1] ?? 0,
    priority: bytes[2] ?? 0,
    advertIntervalMs: version === 2 ? (bytes[5] ?? 0) * 1000 : (readUint16Be(bytes, 4) & 0x0fff) * 10,
    source: packet.source,
    addresses: Array.from({ length: capturedAddressCount }, (_, i) =>
      readAddress(bytes, HEADER_BYTES + addressBytes * i),
    ),
  };
}

/**
 * Over IPv4, the checksum covers only the advertisement, without the trailer that keepalived's `auth_hmac` appends. The
 * pseudo header of version 3 may be omitted (`v3_checksum_as_v2`), or may contain the multicast group even in a unicast
 * packet (`unicast` in old versions). Over IPv6, the kernel computes the checksum over the whole payload.
 */
function isChecksumValid(packet: IpPacket, version: 2 | 3, end: number): boolean {
  const bytes = packet.payload;
  const isValid = (to: number, start = 0): boolean => onesComplementSum(bytes, 0, to, start) === 0xffff;
  if (packet.family === 'ipv6') {
    return [bytes.length, end].some((to) => isValid(to, packet.pseudoHeaderSum(to)));
  }
  if (version === 2) return isValid(Math.min(end + AUTHENTICATION_BYTES, bytes.length)) || isValid(end);
  const sourceBytes = Uint8Array.from(packet.source.split('.').map(Number));
  const multicastAddressesSum = onesComplementSum(sourceBytes, 0, 4, MULTICAST_ADDRESS_SUM);
  return (
    isValid(end, packet.pseudoHeaderSum(end)) ||
    isValid(end) ||
    isValid(end, multicastAddressesSum + packet.ipProtocol + end)
  );
}
