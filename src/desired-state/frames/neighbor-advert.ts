import { ETHER_TYPE } from '../../net/protocol-numbers.ts';
import { internetChecksum } from '../../net/internet-checksum.ts';
import { addressBytes } from '../../net/ip-address.ts';
import type { CraftedFrame } from '../desired-effect.ts';
import { macToBytes } from '../../net/mac-address.ts';
import { buildEthernetFrame, encodeU16BE } from './ethernet.ts';

const ICMPV6 = 58;
const ALL_NODES = { ip: 'ff02::1', mac: '33:33:00:00:00:01' };
/**
 * ICMPv6 type 136, code 0. The checksum follows, then the Override flag, which replaces cached entries (RFC 4861 4.4).
 */
const ICMP_TYPE_AND_CODE = Buffer.of(136, 0);
const FLAGS = Buffer.of(0x20, 0, 0, 0);
/** The Target Link-Layer Address option, 8 bytes long. */
const OPTION_HEADER = Buffer.of(2, 1);

/**
 * Builds an unsolicited neighbor advertisement to all nodes (RFC 4861 7.2.6), the IPv6 equivalent of gratuitous ARP.
 */
export function buildNeighborAdvert({ mac, address }: Readonly<{ mac: string; address: string }>): CraftedFrame {
  const target = addressBytes(address);
  const body = Buffer.concat([FLAGS, target, OPTION_HEADER, macToBytes(mac)]);
  const length = encodeU16BE(ICMP_TYPE_AND_CODE.length + 2 + body.length);
  const [source, destination] = [target, addressBytes(ALL_NODES.ip)];
  const pseudoHeader = [source, destination, encodeU16BE(0), length, encodeU16BE(0), encodeU16BE(ICMPV6)];
  const checksum = encodeU16BE(internetChecksum(...pseudoHeader, ICMP_TYPE_AND_CODE, encodeU16BE(0), body));
  // IP version 6. Neighbor discovery requires a hop limit of 255.
  const header = Buffer.concat([Buffer.of(0x60, 0, 0, 0), length, Buffer.of(ICMPV6, 255)]);
  const packet = Buffer.concat([header, source, destination, ICMP_TYPE_AND_CODE, checksum, body]);
  return buildEthernetFrame(ALL_NODES.mac, mac, ETHER_TYPE.ipv6, packet);
}
