import { createHmac } from 'node:crypto';
import { ETHER_TYPE } from '../../../../base/net/protocol-numbers.ts';
import { internetChecksum } from '../../../../base/net/internet-checksum.ts';
import { addressBytes, getIpFamily } from '../../../../base/net/ip-address.ts';
import type { CraftedFrame } from '../../../../model/desired-state/desired-effect.ts';
import { buildEthernetFrame, encodeU16BE } from '../../../../model/desired-state/frames/ethernet.ts';

/** The IANA protocol number, followed by the multicast addresses of RFC 5798 5.1.1.2, 5.1.2.2 and 7.3. */
const VRRP = 112;
const MULTICAST_IP = { ipv4: '224.0.0.18', ipv6: 'ff02::12' } as const;
const MULTICAST_MAC = { ipv4: '01:00:5e:00:00:12', ipv6: '33:33:00:00:00:12' } as const;
/** Routers must discard packets with any other TTL (RFC 5798 5.1.1.3). */
const TTL = 255;
const ADVERTISEMENT = 1;
/** The IP precedence that routers use for advertisements. */
const INTERNETWORK_CONTROL = 0xc0;
/** The authentication header: its IP protocol number, its length here, and the length of its integrity check value. */
const AH = 51;
const AH_BYTES = 24;
const ICV_BYTES = 12;

/**
 * The fields of a VRRP advertisement. `group` is the virtual router ID (VRID), and `addresses` lists the virtual IP
 * addresses.
 */
export interface VrrpAdvert {
  readonly version: 2 | 3;
  readonly group: number;
  readonly priority: number;
  readonly intervalNs: number;
  /** The source address of the packet. It is the router's own address, not the virtual address. */
  readonly source: string;
  readonly addresses: readonly string[];
  /** The simple text password of version 2 (RFC 2338 5.3.6). */
  readonly password?: string;
  /** If set, the packet has an IPsec Authentication Header (AH), with the password as its key (RFC 2338 5.3.6.3). */
  readonly isSigned?: true;
}

/** The length of the authentication data. */
export const PASSWORD_BYTES = 8;

/**
 * Builds a VRRPv2 (RFC 3768 5.1) or VRRPv3 (RFC 5798 5.1) advertisement, sent from the virtual router's MAC address.
 */
export function buildVrrpAdvert(advert: VrrpAdvert, sequence = 0): CraftedFrame {
  const family = getIpFamily(advert.source);
  const mac = `00:00:5e:00:0${family === 'ipv6' ? '2' : '1'}:${hexByte(advert.group)}`;
  const ip = family === 'ipv6' ? buildIpv6Packet(advert) : buildIpv4Packet(advert, sequence);
  return buildEthernetFrame(MULTICAST_MAC[family], mac, ETHER_TYPE[family], ip);
}

function buildIpv4Packet(advert: VrrpAdvert, sequence: number): Buffer {
  const [source, group] = [addressBytes(advert.source), addressBytes(MULTICAST_IP.ipv4)];
  const length = encodeVrrp(advert, 0).length;
  // The version 2 checksum has no pseudo-header.
  const pseudoHeader = advert.version === 2 ? [] : [source, group, Buffer.of(0, VRRP), encodeU16BE(length)];
  const payload = encodeVrrp(advert, internetChecksum(...pseudoHeader, encodeVrrp(advert, 0)));
  const isSigned = advert.isSigned === true;
  const header = (checksum: number, precedence = INTERNETWORK_CONTROL): Buffer =>
    Buffer.concat([
      Buffer.of(0x45, precedence),
      encodeU16BE(20 + length + (isSigned ? AH_BYTES : 0)),
      Buffer.of(0, 0, 0, 0, TTL, isSigned ? AH : VRRP),
      encodeU16BE(checksum),
      source,
      group,
    ]);
  if (!isSigned) return Buffer.concat([header(internetChecksum(header(0))), payload]);
  const zeroedAuthHeader = buildAuthenticationHeader(source, sequence, Buffer.alloc(ICV_BYTES));
  // Fields that may change in transit are zero in the signed data.
  const signed = Buffer.concat([header(0, 0), zeroedAuthHeader, payload]);
  const digest = createHmac('md5', encodePassword(advert.password)).update(signed).digest();
  const icv = digest.subarray(0, ICV_BYTES);
  return Buffer.concat([
    header(internetChecksum(header(0))),
    buildAuthenticationHeader(source, sequence, icv),
    payload,
  ]);
}

/** Follows RFC 4302 2, with HMAC-MD5-96 (RFC 2403). keepalived uses the sender's address as the SPI. */
function buildAuthenticationHeader(source: Buffer, sequence: number, icv: Buffer): Buffer {
  const sequenceBytes = Buffer.alloc(4);
  sequenceBytes.writeUInt32BE(sequence);
  return Buffer.concat([Buffer.of(VRRP, AH_BYTES / 4 - 2, 0, 0), source, sequenceBytes, icv]);
}

function buildIpv6Packet(advert: VrrpAdvert): Buffer {
  const [source, group] = [addressBytes(advert.source), addressBytes(MULTICAST_IP.ipv6)];
  const length = encodeVrrp(advert, 0).length;
  // RFC 8200 8.1
  const pseudoHeader = [source, group, encodeU16BE(0), encodeU16BE(length), Buffer.of(0, 0, 0, VRRP)];
  const payload = encodeVrrp(advert, internetChecksum(...pseudoHeader, encodeVrrp(advert, 0)));
  const header = Buffer.concat([Buffer.of(0x6c, 0, 0, 0), encodeU16BE(length), Buffer.of(VRRP, TTL), source, group]);
  return Buffer.concat([header, payload]);
}

function encodeVrrp(
  { version, group, priority, intervalNs, addresses, password, isSigned }: VrrpAdvert,
  checksum: number,
): Buffer {
  // Version 2 has an authentication type (0: none, 1: password, 2: AH) and an interval in seconds. Version 3 has a
  // 12-bit interval in centiseconds.
  const passwordType = password === undefined ? 0 : 1;
  const interval =
    version === 2
      ? Buffer.of(isSigned ? 2 : passwordType, Math.max(1, Math.round(intervalNs / 1e9)))
      : encodeU16BE(Math.min(0x0fff, Math.max(1, Math.round(intervalNs / 1e7))));
  return Buffer.concat([
    Buffer.of((version << 4) | ADVERTISEMENT, group, priority, addresses.length),
    interval,
    encodeU16BE(checksum),
    ...addresses.map(addressBytes),
    ...(version === 2 ? [encodePassword(isSigned ? '' : password)] : []),
  ]);
}

/** Pads the password with zeros. */
function encodePassword(password = ''): Buffer {
  const data = Buffer.alloc(PASSWORD_BYTES);
  data.write(password, 'latin1');
  return data;
}

function hexByte(value: number): string {
  return value.toString(16).padStart(2, '0');
}
