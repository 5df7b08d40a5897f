import { readIpv4Address, readIpv6Address, onesComplementSum, readUint16Be } from './bytes.ts';
import type { FrameBody } from './frame.ts';
import type { IpPacket } from './ip.ts';

type VrrpBody = Extract<FrameBody, { readonly protocol: 'vrrp' }>;

const HEADER_BYTES = 8;
const ADVERTISEMENT = 1;
/** version 2 over IPv4 ends with authentication data (RFC 3768 5.3.10) */
const AUTHENTICATION_BYTES = 8;
/** 224.0.0.18 */
const GROUP_SUM = 0xe000 + 0x0012;

/** VRRPv2 (RFC 3768 5.1; whole seconds) and VRRPv3 (RFC 9568 5.1; hundredths, 12 bits), over IPv4 and IPv6. */
export function decodeVrrp(packet: IpPacket): VrrpBody | undefined {
  const bytes = packet.payload;
  if (bytes.length < HEADER_BYTES) return undefined;
  const first = bytes[0] ?? 0;
  const version = first >> 4;
  if ((version !== 2 && version !== 3) || (first & 0x0f) !== ADVERTISEMENT) return undefined;
  const addressCount = bytes[3] ?? 0;
  const addressBytes = packet.family === 'ipv4' ? 4 : 16;
  const end = HEADER_BYTES + addressBytes * addressCount;
  if (packet.isComplete && (bytes.length < end || !isChecksumValid(packet, version, end)))
    return undefined;
  const read = packet.family === 'ipv4' ? readIpv4Address : readIpv6Address;
  const captured = Math.min(addressCount, Math.floor((bytes.length - HEADER_BYTES) / addressBytes));
  return {
    protocol: 'vrrp',
    version,
    family: packet.family,
    vrid: bytes[1] ?? 0,
    priority: bytes[2] ?? 0,
    advertIntervalMs:
      version === 2 ? (bytes[5] ?? 0) * 1000 : (readUint16Be(bytes, 4) & 0x0fff) * 10,
    source: packet.source,
    addresses: Array.from({ length: captured }, (_, i) =>
      read(bytes, HEADER_BYTES + addressBytes * i),
    ),
  };
}

/**
 * Over IPv4 the checksum is that of the advert alone: what keepalived's `auth_hmac` puts behind it is outside. Its
 * pseudo header, which version 3 has, can be left out (`v3_checksum_as_v2`), or name the group where the packet goes to
 * one router (`unicast` of old versions). Over IPv6 the kernel makes the checksum, over everything that is sent.
 */
function isChecksumValid(packet: IpPacket, version: 2 | 3, end: number): boolean {
  const bytes = packet.payload;
  const isValid = (to: number, start = 0): boolean =>
    onesComplementSum(bytes, 0, to, start) === 0xffff;
  if (packet.family === 'ipv6') {
    return [bytes.length, end].some((to) => isValid(to, packet.pseudoHeaderSum(to)));
  }
  if (version === 2)
    return isValid(Math.min(end + AUTHENTICATION_BYTES, bytes.length)) || isValid(end);
  const toGroup = onesComplementSum(
    Uint8Array.from(packet.source.split('.').map(Number)),
    0,
    4,
    GROUP_SUM,
  );
  return (
    isValid(end, packet.pseudoHeaderSum(end)) || isValid(end) || isValid(end, toGroup + VRRP + end)
  );
}

const VRRP = 112;
