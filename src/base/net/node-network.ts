import type { IpFamily } from './ip-address.ts';

/**
 * The network configuration of a node, other than routes, that decides where it sends a packet. In these types,
 * `unsupported` names a feature whose effect on packets chaos cannot predict, for example 'an XDP program'.
 */
export interface NodeNetwork {
  readonly devices: readonly NetworkDevice[];
  /** In order of priority. */
  readonly rules: readonly RoutingRule[];
  readonly settings: NodeNetworkSettings;
}

export interface NetworkDevice {
  readonly index: number;
  readonly name: string;
  readonly mac: string;
  readonly mtu: number;
  /** Administratively up, with carrier. */
  readonly isUp: boolean;
  /** The index of its bridge, bond or VRF, or 0. */
  readonly master: number;
  readonly type: DeviceType;
  readonly bridgePort?: BridgePort;
  readonly bondMember?: BondMember;
  /** Usable addresses such as '10.0.0.1/24'. Tentative and duplicate IPv6 addresses are omitted. */
  readonly addresses: readonly string[];
  /** The VLANs of a bridge port, or of a bridge itself. */
  readonly vlans: readonly BridgeVlan[];
  readonly ip: IpSettings;
  readonly unsupported?: string;
}

export type DeviceType =
  | { readonly kind: 'loopback' | 'dummy' | 'other' }
  /** `peer` is the index of the other end if that end is in the same node. */
  | { readonly kind: 'veth'; readonly peer?: number }
  /** `lower` is the index of the parent device. `tag` is the VLAN ID, plus 4096 for 802.1ad. */
  | { readonly kind: 'vlan'; readonly lower: number; readonly tag: number }
  | { readonly kind: 'macvlan'; readonly lower: number; readonly isBridged: boolean }
  | { readonly kind: 'bridge'; readonly filtersVlans: boolean }
  | { readonly kind: 'vrf'; readonly table: number }
  | Vxlan
  | Bond;

export interface Vxlan {
  readonly kind: 'vxlan';
  readonly vni: number;
  /** The UDP port and the address family of the outer packets. */
  readonly port: number;
  readonly family: IpFamily;
  /** The source address, if it is fixed. */
  readonly local: string | null;
  /** The index of the interface that the outer packets must use, or 0. */
  readonly lower: number;
  /** Whether it learns the remote endpoints of MAC addresses from received frames. */
  readonly learns: boolean;
}

export interface Bond {
  readonly kind: 'bond';
  /**
   * How the bond balances traffic across its active members. With `by-mac`, all frames between two MAC addresses take
   * the same member. With `spread`, each member gets some flows or some packets. With `copy`, each member gets every
   * frame.
   */
  readonly sharing: 'by-mac' | 'spread' | 'copy';
}

export interface BondMember {
  readonly sends: boolean;
  readonly receives: boolean;
}

export interface BridgePort {
  /** The spanning tree state is "forwarding". */
  readonly forwards: boolean;
  readonly isIsolated: boolean;
  readonly hairpin: boolean;
}

/** A range of VLAN IDs, from `first` to `last`, with the same settings. */
export interface BridgeVlan {
  readonly first: number;
  readonly last: number;
  readonly isPvid: boolean;
  readonly isUntagged: boolean;
  /** The spanning tree state of this VLAN is "forwarding". */
  readonly forwards: boolean;
}

/** The sysctls of one interface, or those of `all`. */
export interface IpSettings {
  readonly forwards: Readonly<Record<IpFamily, boolean>>;
  /** The proxy_arp and proxy_ndp sysctls. */
  readonly proxies: Readonly<Record<IpFamily, boolean>>;
  readonly rpFilter: boolean;
  readonly arpFilter: boolean;
  readonly arpIgnore: number;
}

export interface RoutingRule {
  readonly family: IpFamily;
  /** The destination selector. It is the default prefix if the rule has none. */
  readonly prefix: string;
  /** A table number, the table of the packet's VRF, or no lookup at all. */
  readonly action: number | 'vrf' | 'discard';
  /** The rule's suppress_prefixlength: a route with this prefix length or less is ignored. -1 ignores none. */
  readonly suppressLength: number;
  readonly unsupported?: string;
}

export interface NodeNetworkSettings {
  readonly all: IpSettings;
  /** The fib_multipath_use_neigh sysctl. */
  readonly avoidsDeadNeighbors: boolean;
  /**
   * For each address family, the name of a packet filter that may drop or rewrite packets. A `link` filter may also
   * redirect any frame.
   */
  readonly filters: Readonly<Partial<Record<IpFamily | 'link', string>>>;
  /** For each interface index, the name of a tc setting that may drop or redirect frames. */
  readonly trafficControl: Readonly<Record<number, string>>;
}
