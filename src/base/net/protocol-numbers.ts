export const ETHERNET_HEADER_BYTES = 14;
/** The IEEE 802.3 minimum, without the frame check sequence. Shorter frames are padded. */
export const MIN_ETHERNET_FRAME_BYTES = 60;

export const ETHER_TYPE = {
  ipv4: 0x0800,
  arp: 0x0806,
  vlan: 0x8100,
  ipv6: 0x86dd,
  mpls: 0x8847,
  qinq: 0x88a8,
  experimental: 0x88b5,
} as const;

export const IP_PROTOCOL = { icmp: 1, tcp: 6, udp: 17, ah: 51, icmpv6: 58, ospf: 89, vrrp: 112 } as const;

/** The state of a Linux bridge port that forwards frames (IFLA_BRPORT_STATE). */
export const BR_STATE_FORWARDING = 3;
