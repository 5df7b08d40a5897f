import type { ProtocolClass } from '../../../model/desired-state/desired-effect.ts';
import { IP_PROTOCOL } from '../../../base/net/protocol-numbers.ts';

/** A condition on a header field, such as [2, 2, '53']. The last part is in the syntax of nft(8). */
export type FieldMatch = readonly [offset: number, bytes: number, condition: string];

/** One kind of IP packet. `fields` are in the header after the IP header and its extension headers. */
export interface PacketMatch {
  readonly protocol: number;
  readonly fields: readonly FieldMatch[];
}

/** One kind of frame that is not IP. `fields` follow the EtherType. An LLC frame has its length in that place. */
export interface NonIpMatch {
  readonly destination?: string;
  readonly etherType?: string;
  readonly fields?: readonly FieldMatch[];
}

/** A frame must meet each given condition, and one entry of a list. */
export interface ProtocolMatch {
  readonly destination?: readonly string[];
  readonly family?: 'ipv4' | 'ipv6';
  readonly packets?: readonly PacketMatch[];
  readonly frames?: readonly NonIpMatch[];
}

const { tcp: TCP, udp: UDP, icmp: ICMP, icmpv6: ICMPV6, ospf: OSPF, vrrp: VRRP } = IP_PROTOCOL;

const packet = (protocol: number, ...fields: FieldMatch[]): PacketMatch => ({ protocol, fields });
export const sourcePort = (ports: string): FieldMatch => [0, 2, ports];
export const destinationPort = (ports: string): FieldMatch => [2, 2, ports];
const toPorts = (protocol: number, ...ports: string[]): PacketMatch[] =>
  ports.map((each) => packet(protocol, destinationPort(each)));
/** Either side may be the server. */
const eitherPort = (protocol: number, port: string, ...fields: FieldMatch[]): PacketMatch[] =>
  [sourcePort(port), destinationPort(port)].map((each) => packet(protocol, each, ...fields));
const arp = (...fields: FieldMatch[]): ProtocolMatch => ({ frames: [{ etherType: '0x0806', fields }] });

const LLC = '< 0x0600';
const BROADCAST = '0xffffffffffff';
/** The ICMPv6 types of neighbor discovery (RFC 4861): solicitations, advertisements and redirects. */
const NDP_TYPES = '133-137';

/** TCP, UDP, DCCP, SCTP and UDP-Lite. */
export const PACKETS_WITH_PORTS: readonly PacketMatch[] = [TCP, UDP, 33, 132, 136].map((each) => packet(each));
/** SYN without ACK (RFC 9293). */
export const TCP_SYN: PacketMatch = packet(TCP, [13, 1, '& 0x12 == 0x02']);

/** A class covers exactly the frames that its daemons send. All classes are tested against each other. */
export const PROTOCOL_MATCHES: Readonly<Record<ProtocolClass, ProtocolMatch>> = {
  // Customer and provider bridge addresses (802.1Q table 8-1), excluding EtherType protocols such as LLDP, and PVST+.
  bpdu: {
    frames: [
      { destination: '0x0180c2000000', etherType: LLC },
      { destination: '0x0180c2000008', etherType: LLC },
      { destination: '0x01000ccccccd' },
    ],
  },
  // Subtype 1 of the slow protocols (802.1AX).
  lacp: { frames: [{ etherType: '0x8809', fields: [[0, 1, '1']] }] },
  vrrp: { packets: [packet(VRRP)] },
  ospf: { packets: [packet(OSPF)] },
  // The second byte is type 1 in both OSPFv2 and OSPFv3 (RFC 2328, RFC 5340).
  'ospf-hello': { packets: [packet(OSPF, [1, 1, '1'])] },
  // The LLC header of OSI protocols, and the identifier of IS-IS (ISO 10589). Jumbo LLC frames have type 0x8870.
  isis: { frames: [LLC, '0x8870'].map((etherType) => ({ etherType, fields: [[0, 4, '0xfefe0383']] })) },
  // Single hop and echo (RFC 5881), multihop (RFC 5883), LAG members (RFC 7130) and seamless BFD (RFC 7881), whose
  // reflector replies from its port.
  bfd: { packets: [...toPorts(UDP, '3784-3785', '4784', '6784'), ...eitherPort(UDP, '7784')] },
  bgp: { packets: eitherPort(TCP, '179') },
  arp: arp(),
  'arp-request': arp([6, 2, '1']),
  'arp-reply': arp([6, 2, '2']),
  // selector.ts also compares the two addresses.
  garp: arp(),
  igmp: { packets: [packet(2)] },
  // See RFC 2710 and RFC 3810.
  mld: { packets: ['130-132', '143'].map((types) => packet(ICMPV6, [0, 1, types])) },
  ndp: { packets: [packet(ICMPV6, [0, 1, NDP_TYPES])] },
  // With knet, link n uses port 5405 + n, for up to eight links. The udp and udpu transports use 5405, or the port of a
  // second ring.
  corosync: { packets: toPorts(UDP, '5404-5412') },
  icmp: { packets: [packet(ICMP), packet(ICMPV6, [0, 1, `!= ${NDP_TYPES}`])] },
  // DNS also runs over TCP (RFC 7766).
  dns: { packets: [...eitherPort(UDP, '53'), ...eitherPort(TCP, '53')] },
  // See RFC 2131 and RFC 8415.
  dhcp: { packets: toPorts(UDP, '67-68', '546-547') },
  // The port of RFC 7348, and the Linux default.
  vxlan: { packets: toPorts(UDP, '4789', '8472') },
  // RFC 4303. In UDP (RFC 3948), IKE has zero in place of the SPI, and a NAT keepalive has only one byte.
  esp: { packets: [packet(50), ...eitherPort(UDP, '4500', [4, 2, '> 9'], [8, 4, '!= 0'])] },
  tcp: { packets: [packet(TCP)] },
  udp: { packets: [packet(UDP)] },
  ipv4: { family: 'ipv4' },
  ipv6: { family: 'ipv6' },
  broadcast: { destination: [BROADCAST] },
  multicast: { destination: ['& 0x010000000000 != 0', `!= ${BROADCAST}`] },
};
