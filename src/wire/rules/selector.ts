import { isArp, type FlowClass, type FrameClass, type ProtocolClass } from '../../desired-state/desired-effect.ts';
import {
  doubleTaggedMatches,
  BPDU_DESTINATIONS,
  NOT_DOUBLE_TAGGED_MATCH,
  ISIS_HEADER,
  NDP_TYPES,
  PVST_DESTINATION,
  DOUBLE_TAGGED_MATCH,
} from './double-tag.ts';

/** Classes that depend only on the destination MAC address, regardless of tags. */
const DESTINATION_MAC_CLASSES: readonly (ProtocolClass | undefined)[] = ['broadcast', 'multicast'];

/** The size of a VLAN tag that the kernel has left in the frame. */
const TAG_BYTES = 4;

/**
 * BFD has a port for each mode: single hop and echo (RFC 5881), micro-BFD on LAG members (RFC 7130), multihop (RFC
 * 5883) and seamless BFD (RFC 7881). A seamless BFD reflector replies from its port to the initiator's port.
 */
const BFD_PORTS = '{ 3784, 3785, 4784, 6784, 7784 }';

/**
 * The nft(8) matches for each protocol class, for netdev hooks. Each alternative is a rule prefix that matches part of
 * the class, and no frame matches two alternatives. A class covers exactly the frames that its daemons send. All
 * classes were checked against each other, frame by frame.
 */
const PROTOCOL_MATCHES: Readonly<Record<ProtocolClass, readonly string[]>> = {
  // Customer and provider bridge addresses (802.1Q table 8-1), excluding EtherType protocols such as LLDP, and PVST+.
  bpdu: [`${BPDU_DESTINATIONS} meta protocol < 0x0600`, PVST_DESTINATION],
  // Subtype 1 of the slow protocols (802.1AX).
  lacp: ['meta protocol 0x8809 @nh,0,8 1'],
  // RFC 9568. With auth_type AH, keepalived adds an authentication header (RFC 4302).
  vrrp: ['meta l4proto 112', 'meta l4proto 51 @th,0,8 112'],
  ospf: ['meta l4proto 89'],
  // The second byte is type 1 in both OSPFv2 and OSPFv3 (RFC 2328, RFC 5340).
  'ospf-hello': ['meta l4proto 89 @th,8,8 1'],
  // An LLC frame has a length instead of a type, or type 0x8870 if it is longer than 1500 bytes.
  isis: ['< 0x0600', '0x8870'].map((type) => `meta protocol ${type} @nh,0,32 ${ISIS_HEADER}`),
  bfd: [`udp dport ${BFD_PORTS}`, `udp sport 7784 udp dport != ${BFD_PORTS}`],
  // Either side may be the server.
  bgp: ['tcp dport 179', 'tcp sport 179 tcp dport != 179'],
  arp: ['meta protocol arp'],
  'arp-request': ['arp operation request'],
  'arp-reply': ['arp operation reply'],
  // `GARP_PRELUDE` marks frames with equal addresses, because nft cannot compare two fields of a frame.
  garp: ['meta mark & 0x80000000 == 0x80000000'],
  igmp: ['meta l4proto 2'],
  // See RFC 2710 and RFC 3810.
  mld: ['icmpv6 type { 130, 131, 132, 143 }'],
  ndp: [`icmpv6 type ${NDP_TYPES}`],
  // With knet, link n uses port 5405 + n, for up to eight links. The udp and udpu transports use 5405, or the port of a
  // second ring.
  corosync: ['udp dport 5404-5412'],
  // The excluded types do not exist in ICMP for IPv4.
  icmp: [`meta l4proto { 1, 58 } @th,0,8 != ${NDP_TYPES}`],
  // DNS also runs over TCP (RFC 7766).
  dns: ['udp dport 53', 'udp sport 53 udp dport != 53', 'tcp dport 53', 'tcp sport 53 tcp dport != 53'],
  // See RFC 2131 and RFC 8415.
  dhcp: ['udp dport { 67, 68, 546, 547 }'],
  // The port of RFC 7348, and the Linux default.
  vxlan: ['udp dport { 4789, 8472 }'],
  // RFC 4303. In UDP (RFC 3948), IKE has zero in place of the SPI, and a NAT keepalive has only one byte.
  esp: [
    'meta l4proto 50',
    // This is a range because nft 1.0.6 aborts when it lists the rule with an equality.
    'meta l4proto 51 @th,0,8 > 49 @th,0,8 < 51',
    'udp dport 4500 udp length > 9 @th,64,32 != 0',
    'udp sport 4500 udp dport != 4500 udp length > 9 @th,64,32 != 0',
  ],
  tcp: ['meta l4proto 6'],
  udp: ['meta l4proto 17'],
  ipv4: ['meta protocol ip'],
  ipv6: ['meta protocol ip6'],
  broadcast: ['ether daddr ff:ff:ff:ff:ff:ff'],
  multicast: ['ether daddr & 01:00:00:00:00:00 == 01:00:00:00:00:00 ether daddr != ff:ff:ff:ff:ff:ff'],
};

/** The set for `GARP_PRELUDE`. It holds an address only while one frame is being evaluated. */
export const GARP_SET = 'garp { type ipv4_addr ; flags dynamic ; size 65535 ; }';

/** Rules that mark gratuitous ARP (sender's and target's IP address are the same, RFC 5227 §3) for the class `garp`. */
export const GARP_PRELUDE: readonly string[] = [
  'meta protocol arp arp saddr ip != 0.0.0.0 add @garp { arp saddr ip }',
  'meta protocol arp arp daddr ip @garp meta mark set meta mark | 0x80000000',
  'meta protocol arp delete @garp { arp saddr ip }',
];

/**
 * Converts a frame class (a fault's traffic filter) to nftables match expressions, one for each rule. `['']` matches
 * every frame.
 */
export function buildFrameMatches(match: FrameClass, hook: 'ingress' | 'egress' = 'ingress'): readonly string[] {
  // On ingress the Ethernet header is already removed, so `meta length` is the size of the IP packet.
  const headerBytes = hook === 'ingress' ? 0 : 14;
  const sizeMatches = (tagBytes: number): readonly string[] =>
    match.largerThanBytes === undefined ? [] : [`meta length > ${match.largerThanBytes + headerBytes + tagBytes}`];
  const sourceMacMatches = match.sourceMacs === undefined ? [] : [`ether saddr { ${match.sourceMacs.join(' , ')} }`];
  const flow = match.flow === undefined ? [] : buildFlowMatches(match.flow, match.protocol);
  const protocols = protocolMatches(match);
  const opens = match.opens === true ? [TCP_SYN] : [];
  const doubleTagged = doubleTaggedMatches(match);
  // A pure Ethernet match also sees double-tagged frames, whose length includes the second tag.
  const isEthernetOnly =
    (match.protocol === undefined || DESTINATION_MAC_CLASSES.includes(match.protocol)) &&
    flow.length + opens.length + doubleTagged.length === 0;
  const isEthernetOnlyWithSize = isEthernetOnly && match.largerThanBytes !== undefined;
  const doubleTagExclusion = isEthernetOnly && !isEthernetOnlyWithSize ? [] : [NOT_DOUBLE_TAGGED_MATCH];
  const sourceAndFlow = [...sourceMacMatches, ...flow, ...opens];
  const sizeWithTag = sizeMatches(TAG_BYTES);
  const destinationMacMatches = DESTINATION_MAC_CLASSES.includes(match.protocol) ? protocols : [];
  return [
    ...protocols.map((protocol) => [protocol, ...sourceAndFlow, ...doubleTagExclusion, ...sizeMatches(0)]),
    ...(isEthernetOnlyWithSize ? protocols : []).map((protocol) => [
      protocol,
      ...sourceMacMatches,
      DOUBLE_TAGGED_MATCH,
      ...sizeWithTag,
    ]),
    ...doubleTagged.map((tagged) => [...destinationMacMatches, tagged, ...sourceMacMatches, ...sizeWithTag]),
  ].map((parts) => parts.filter((part) => part !== '').join(' '));
}

/** Matches SYN without ACK. The flags are in the 14th byte of the TCP header (RFC 9293). */
const TCP_SYN = 'meta l4proto 6 @th,104,8 & 0x12 == 0x02';

/**
 * Returns the protocol's alternatives. UDP ones are omitted for new connections, because nft rejects a rule with two
 * transports.
 */
function protocolMatches({ protocol, opens }: FrameClass): readonly string[] {
  if (protocol === undefined) return [''];
  return PROTOCOL_MATCHES[protocol].filter((each) => opens !== true || !each.startsWith('udp '));
}

export function needsGarpPrelude(match: FrameClass): boolean {
  return match.protocol === 'garp';
}

function buildFlowMatches(flow: FlowClass, protocol: ProtocolClass | undefined): readonly string[] {
  const { source, destination, sourcePort, destinationPort } = flow;
  const address = (side: 'saddr' | 'daddr', value: string): string => {
    if (isArp(protocol)) return `arp ${side} ip ${value}`;
    return `${value.includes(':') ? 'ip6' : 'ip'} ${side} ${value}`;
  };
  const transport = flow.ipProtocol ?? (protocol === 'tcp' || protocol === 'udp' ? protocol : 'th');
  return [
    ...(source === undefined ? [] : [address('saddr', source)]),
    ...(destination === undefined ? [] : [address('daddr', destination)]),
    // The classes tcp, udp and icmp each have exactly one alternative.
    ...(flow.ipProtocol === undefined ? [] : PROTOCOL_MATCHES[flow.ipProtocol]),
    ...(sourcePort === undefined ? [] : [`${transport} sport ${sourcePort}`]),
    ...(destinationPort === undefined ? [] : [`${transport} dport ${destinationPort}`]),
  ];
}
