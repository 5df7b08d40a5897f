import { ETHER_TYPE } from '../../../base/net/protocol-numbers.ts';
import { internetChecksum } from '../../../base/net/internet-checksum.ts';
import { addressBytes } from '../../../base/net/ip-address.ts';
import type { CraftedFrame } from '../desired-effect.ts';
import { macToBytes } from '../../../base/net/mac-address.ts';
import { buildEthernetFrame, encodeU16BE } from './ethernet.ts';

const ICMPV6 = 58;
const ALL_NODES = { ip: 'ff02::1', mac: '33:33:00:00:00:01' };
/** ICMPv6 type 136, code 0. The checksum and the flags follow (RFC 4861 4.4). */
const ICMP_TYPE_AND_CODE = Buffer.of(136, 0);
/** Override replaces cached entries. Without Router, a host deletes its default route through the sender (7.2.5). */
const FLAG = { router: 0x80, override: 0x20 } as const;
/** The Target Link-Layer Address option, 8 bytes long. */
const OPTION_HEADER = Buffer.of(2, 1);

/**
 * Builds an unsolicited neighbor advertisement to all nodes (RFC 4861 7.2.6), the IPv6 equivalent of gratuitous ARP.
 */
export function buildNeighborAdvert({
  mac,
  address,
  isRouter = false,
}: Readonly<{ mac: string; address: string; isRouter?: boolean }>): CraftedFrame {
  const target = addressBytes(address);
  const flags = Buffer.of(FLAG.override | (isRouter ? FLAG.router : 0), 0, 0, 0);
  const body = Buffer.concat([flags, target, OPTION_HEADER, macToBytes(mac)]);
  const length = encodeU16BE(ICMP_TYPE_AND_CODE.length + 2 + body.length);
  const [source, destination] = [target, addressBytes(ALL_NODES.ip)];
  const pseudoHeader = [source, destination, encodeU16BE(0), length, encodeU16BE(0), encodeU16BE(ICMPV6)];
  const checksum = encodeU16BE(internetChecksum(...pseudoHeader, ICMP_TYPE_AND_CODE, encodeU16BE(0), body));
  // IP version 6. Neighbor discovery requires a hop limit of 255.
  const header = Buffer.concat([Buffer.of(0x60, 0, 0, 0), length, Buffer.of(ICMPV6, 255)]);
  const packet = Buffer.concat([header, source, destination, ICMP_TYPE_AND_CODE, checksum, body]);
  return buildEthernetFrame(ALL_NODES.mac, mac, ETHER_TYPE.ipv6, packet);
}
