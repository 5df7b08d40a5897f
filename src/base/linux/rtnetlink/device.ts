import { formatAddress } from '../../net/ip-address.ts';
import { formatMac } from '../../net/mac-address.ts';
import type { BondMember, BridgeVlan, NetworkDevice, DeviceType, IpSettings } from '../../net/node-network.ts';
import { BR_STATE_FORWARDING } from '../../net/protocol-numbers.ts';
import { repeatedAttribute, type NetlinkAttributes } from '../netlink/attributes.ts';
import type { NetlinkSocket } from '../netlink/socket.ts';
import { decodeAddress, dumpAddressesRequest } from './address.ts';
import { IFLA, IFLA_INFO, IFLA_VLAN } from './link.ts';
import { AD_INFO, BOND, IFF, MEMBER, readRawLinks, type RawLink } from './raw-link.ts';
import { AF } from '../socket/socket-options.ts';

/**
 * Reads how the interfaces of a namespace handle frames. See linux/if_link.h, linux/if_bridge.h and linux/if_bonding.h.
 */

export const RTM_VLAN = { NEW: 112, DEL: 113, GET: 114 } as const;

const XDP_ATTACHED = 2;
/** ETH_P_8021Q in network byte order. */
const DOT1Q = 0x0081;
/** Added to an 802.1ad VLAN ID, to distinguish it from the same 802.1Q ID. */
const DOT1AD_TAG_OFFSET = 4096;
const MACVLAN = { MODE: 1, PRIVATE: 1, VEPA: 2, BRIDGE: 4 } as const;
const VRF_TABLE = 1;
const VXLAN = { ID: 1, LINK: 3, LOCAL: 4, TOS: 6, LEARNING: 7, PORT: 15, GROUP6: 16, LOCAL6: 17 } as const;
/** VXLAN options that chaos does not support. Each entry has the attribute and the name in ip-link(8). */
const VXLAN_OPTIONS = [
  [11, 'proxy'],
  [12, 'rsc'],
  [19, 'udp6zerocsumtx'],
  [21, 'remcsumtx'],
  [23, 'gbp'],
  [25, 'external'],
  [27, 'gpe'],
] as const;
const BRIDGE = { VLAN_FILTERING: 7, VLAN_PROTOCOL: 8 } as const;
const PORT = { STATE: 1, HAIRPIN: 4, ISOLATED: 33 } as const;
/** The `unsupported` text of a bridge that filters service VLANs. Its ports still report their VLANs. */
export const DOT1AD_BRIDGE = '802.1ad VLAN filtering';
/**
 * Bridge port options that chaos supports only at their default value. Each entry has the attribute, the default, and
 * the name in bridge(8).
 */
const PORT_DEFAULTS = [
  [9, 1, 'flood off'],
  [10, 0, 'proxy_arp'],
  [12, 0, 'proxy_arp_wifi'],
  [27, 1, 'mcast_flood off'],
  [30, 1, 'bcast_flood off'],
  [32, 0, 'neigh_suppress'],
  [34, 0, 'backup_port'],
  [39, 0, 'locked'],
] as const;
const BOND_MODE = { ROUND_ROBIN: 0, ACTIVE_BACKUP: 1, XOR: 2, BROADCAST: 3, LACP: 4 } as const;
/** The hash policies layer2 and vlan+srcmac. */
const MAC_HASH_POLICIES: readonly number[] = [0, 5];
/** The hash policies layer3+4 and encap3+4. */
const PORT_HASH_POLICIES: readonly number[] = [1, 4];
const VXLAN_TOS_INHERIT = 1;
const MII_UP = 0;
/** Positions in the arrays IFLA_INET_CONF and IFLA_INET6_CONF. */
const INET_CONF = { TYPE: 1, FORWARDING: 0, PROXY_ARP: 2, RP_FILTER: 7, ARP_FILTER: 12, ARP_IGNORE: 18 } as const;
const INET6_CONF = { TYPE: 2, PROXY_NDP: 22, FORCE_FORWARDING: 59 } as const;
const IFA_F = { OPTIMISTIC: 0x04, DADFAILED: 0x08, TENTATIVE: 0x40 } as const;
const VLANDB = { HEADER_BYTES: 8, ENTRY: 1, INFO: 1, RANGE: 2, STATE: 3 } as const;
const VLAN_FLAG = { PVID: 2, UNTAGGED: 4 } as const;

/** Reads the interfaces of the socket's namespace. */
export function readDevices(socket: NetlinkSocket): readonly NetworkDevice[] {
  const links = readRawLinks(socket);
  const addresses = Map.groupBy(readAddresses(socket), ({ index }) => index);
  const filtersVlans = links
    .map(decodeDeviceType)
    .some((type) =>
      'unsupported' in type ? type.unsupported === DOT1AD_BRIDGE : type.kind === 'bridge' && type.filtersVlans,
    );
  const vlans = Map.groupBy(filtersVlans ? readVlans(socket) : [], ({ index }) => index);
  return decodeDevices(links, addresses, vlans);
}

/** Decodes all interfaces of a namespace without their addresses and VLANs, which need further requests. */
export function decodeLinkStates(links: readonly RawLink[]): readonly NetworkDevice[] {
  return decodeDevices(links, new Map(), new Map());
}

/** Lists the bonds that choose among several members by a hash, and leave the ports out of it. */
export function listBondsWithoutPortHash(
  links: readonly RawLink[],
): readonly { readonly name: string; readonly index: number; readonly memberCount: number }[] {
  return links.flatMap(({ index, attributes, info }) => {
    if (info.text(IFLA_INFO.KIND) !== 'bond') return [];
    const data = info.nested(IFLA_INFO.DATA);
    const isHashed = data.number(BOND.MODE) === BOND_MODE.XOR || data.number(BOND.MODE) === BOND_MODE.LACP;
    const memberCount = links.filter((link) => link.attributes.number(IFLA.MASTER) === index).length;
    if (!isHashed || memberCount < 2 || PORT_HASH_POLICIES.includes(data.number(BOND.HASH_POLICY))) return [];
    return { name: attributes.text(IFLA.IFNAME), index, memberCount };
  });
}

/** Returns whether a VXLAN uses the kernel's route cache. A fixed TOS turns the cache off. */
export function hasVxlanRouteCache(links: readonly RawLink[]): boolean {
  return links.some(
    ({ info }) =>
      info.text(IFLA_INFO.KIND) === 'vxlan' && info.nested(IFLA_INFO.DATA).number(VXLAN.TOS) <= VXLAN_TOS_INHERIT,
  );
}

function decodeDevices(
  links: readonly RawLink[],
  addresses: ReadonlyMap<number, readonly { address: string }[]>,
  vlans: ReadonlyMap<number, readonly { vlan: BridgeVlan }[]>,
): readonly NetworkDevice[] {
  return links.map((link): NetworkDevice => {
    const { index, flags, attributes, info } = link;
    const master = attributes.number(IFLA.MASTER);
    const role = info.text(IFLA_INFO.SLAVE_KIND);
    const port = info.nested(IFLA_INFO.SLAVE_DATA);
    const type = decodeDeviceType(link);
    const isUp = (flags & IFF.UP) !== 0 && (flags & IFF.LOWER_UP) !== 0;
    const bond = role === 'bond' ? links.find((each) => each.index === master) : undefined;
    const unsupported =
      'unsupported' in type ? type.unsupported : (unsupportedOption(link) ?? unsupportedRole(role, port));
    return {
      index,
      master,
      isUp,
      name: attributes.text(IFLA.IFNAME),
      mac: formatMac(attributes.bytes(IFLA.ADDRESS)),
      mtu: attributes.number(IFLA.MTU),
      type: 'unsupported' in type ? { kind: 'other' } : type,
      addresses: addresses.get(index)?.map(({ address }) => address) ?? [],
      vlans: vlans.get(index)?.map(({ vlan }) => vlan) ?? [],
      ip: decodeIpSettings(attributes.nested(IFLA.AF_SPEC)),
      ...(role === 'bridge' && {
        bridgePort: {
          forwards: port.number(PORT.STATE) === BR_STATE_FORWARDING,
          isIsolated: port.number(PORT.ISOLATED) !== 0,
          hairpin: port.number(PORT.HAIRPIN) !== 0,
        },
      }),
      ...(bond !== undefined && { bondMember: decodeBondMember(link, isUp, bond.info.nested(IFLA_INFO.DATA)) }),
      ...(unsupported !== undefined && { unsupported }),
    };
  });
}

/** Link kinds that are not listed here are unsupported. */
function decodeDeviceType({ flags, attributes, info }: RawLink): DeviceType | { readonly unsupported: string } {
  if (flags & IFF.LOOPBACK) return { kind: 'loopback' };
  const [kind, data] = [info.text(IFLA_INFO.KIND), info.nested(IFLA_INFO.DATA)];
  const lower = attributes.number(IFLA.LINK);
  const isLowerInOtherNamespace = attributes.has(IFLA.LINK_NETNSID);
  if (kind === 'veth') return isLowerInOtherNamespace ? { kind } : { kind, peer: lower };
  if (isLowerInOtherNamespace) return { unsupported: `a ${kind} interface that leads to another namespace` };
  switch (kind) {
    case 'dummy':
      return { kind };
    case 'vrf':
      return { kind, table: data.number(VRF_TABLE) };
    case 'vlan': {
      const id = data.number(IFLA_VLAN.ID);
      if (id === 0) return { unsupported: 'VLAN ID 0' };
      return { kind, lower, tag: id + (data.number(IFLA_VLAN.PROTOCOL) === DOT1Q ? 0 : DOT1AD_TAG_OFFSET) };
    }
    case 'macvlan': {
      const mode = data.number(MACVLAN.MODE);
      const isBridged = mode === MACVLAN.BRIDGE;
      if (isBridged || mode === MACVLAN.PRIVATE || mode === MACVLAN.VEPA) return { kind, lower, isBridged };
      return { unsupported: 'a macvlan in passthru or source mode' };
    }
    case 'vxlan':
      return decodeVxlan(data);
    case 'bridge': {
      const filtersVlans = data.number(BRIDGE.VLAN_FILTERING) !== 0;
      const isDot1ad = filtersVlans && data.number(BRIDGE.VLAN_PROTOCOL) !== DOT1Q;
      return isDot1ad ? { unsupported: DOT1AD_BRIDGE } : { kind, filtersVlans };
    }
    case 'bond': {
      const mode = data.number(BOND.MODE);
      if (mode > BOND_MODE.LACP) return { unsupported: 'a balance-tlb or balance-alb bond' };
      if (mode === BOND_MODE.BROADCAST) return { kind, sharing: 'copy' };
      const isByMac = mode !== BOND_MODE.ROUND_ROBIN && MAC_HASH_POLICIES.includes(data.number(BOND.HASH_POLICY));
      return { kind, sharing: isByMac ? 'by-mac' : 'spread' };
    }
    default:
      return { unsupported: kind === '' ? 'a physical interface' : `an interface of type ${kind}` };
  }
}

function decodeVxlan(data: NetlinkAttributes): DeviceType | { readonly unsupported: string } {
  // Some options are flags without a value.
  const option = VXLAN_OPTIONS.find(([type]) => data.has(type) && data.bytes(type)[0] !== 0);
  if (option !== undefined) return { unsupported: `a VXLAN with the option ${option[1]}` };
  const isIpv6 = data.has(VXLAN.GROUP6) || data.has(VXLAN.LOCAL6);
  const local = data.bytes(isIpv6 ? VXLAN.LOCAL6 : VXLAN.LOCAL);
  return {
    kind: 'vxlan',
    vni: data.number(VXLAN.ID),
    port: data.bytes(VXLAN.PORT).readUInt16BE(0),
    family: isIpv6 ? 'ipv6' : 'ipv4',
    local: local.length === 0 ? null : formatAddress(local),
    lower: data.number(VXLAN.LINK),
    learns: data.number(VXLAN.LEARNING) !== 0,
  };
}

function unsupportedOption({ flags, attributes, info }: RawLink): string | undefined {
  if (attributes.nested(IFLA.XDP).number(XDP_ATTACHED) !== 0) return 'an XDP program';
  const needsArp = !['dummy', 'vrf'].includes(info.text(IFLA_INFO.KIND));
  return needsArp && flags & IFF.NOARP ? 'an interface with ARP turned off' : undefined;
}

function unsupportedRole(role: string, port: NetlinkAttributes): string | undefined {
  if (['', 'bond', 'vrf'].includes(role)) return undefined;
  if (role !== 'bridge') return `a port of ${role}`;
  const changed = PORT_DEFAULTS.find(([type, defaultValue]) => port.has(type) && port.number(type) !== defaultValue);
  return changed === undefined ? undefined : `a bridge port with ${changed[2]}`;
}

function decodeBondMember({ index, info }: RawLink, isUp: boolean, bond: NetlinkAttributes): BondMember {
  const member = info.nested(IFLA_INFO.SLAVE_DATA);
  const mode = bond.number(BOND.MODE);
  const isActive = member.number(MEMBER.IS_BACKUP) === 0;
  const receives = isActive || bond.number(BOND.ALL_ACTIVE) !== 0;
  if (mode === BOND_MODE.ACTIVE_BACKUP) return { sends: bond.number(BOND.ACTIVE) === index, receives };
  const isAggregated =
    mode !== BOND_MODE.LACP ||
    member.number(MEMBER.AGGREGATOR) === bond.nested(BOND.AD_INFO).number(AD_INFO.AGGREGATOR);
  const isUsable = isUp && isActive && member.number(MEMBER.MII_STATUS) === MII_UP;
  return { sends: isUsable && isAggregated, receives };
}

function decodeIpSettings(families: NetlinkAttributes): IpSettings {
  const v4 = families.nested(AF.INET).bytes(INET_CONF.TYPE);
  const v6 = families.nested(AF.INET6).bytes(INET6_CONF.TYPE);
  const readSetting = (values: Buffer, i: number): number => (values.length > 4 * i ? values.readInt32LE(4 * i) : 0);
  return {
    // IPv6 forwarding is a setting of the whole node. Only force_forwarding applies to one interface.
    forwards: {
      ipv4: readSetting(v4, INET_CONF.FORWARDING) !== 0,
      ipv6: readSetting(v6, INET6_CONF.FORCE_FORWARDING) !== 0,
    },
    proxies: {
      ipv4: readSetting(v4, INET_CONF.PROXY_ARP) !== 0,
      ipv6: readSetting(v6, INET6_CONF.PROXY_NDP) !== 0,
    },
    rpFilter: readSetting(v4, INET_CONF.RP_FILTER) !== 0,
    arpFilter: readSetting(v4, INET_CONF.ARP_FILTER) !== 0,
    arpIgnore: readSetting(v4, INET_CONF.ARP_IGNORE),
  };
}

function readAddresses(socket: NetlinkSocket): readonly { index: number; address: string }[] {
  return socket
    .dump(dumpAddressesRequest(), (message) => {
      const [family, , flags = 0] = message.body;
      const isTentative = (flags & (IFA_F.TENTATIVE | IFA_F.OPTIMISTIC)) === IFA_F.TENTATIVE;
      const isUsable = !isTentative && !(flags & IFA_F.DADFAILED);
      return (family === AF.INET || family === AF.INET6) && isUsable ? [decodeAddress(message)] : [];
    })
    .flat();
}

function readVlans(socket: NetlinkSocket): readonly { index: number; vlan: BridgeVlan }[] {
  const header = Buffer.alloc(VLANDB.HEADER_BYTES);
  header.writeUInt8(AF.BRIDGE);
  return socket
    .dump({ description: 'list VLANs', type: RTM_VLAN.GET, flags: 0, body: header }, ({ body }) =>
      repeatedAttribute(body, VLANDB.ENTRY, VLANDB.HEADER_BYTES).map((entry) => {
        // This is a struct bridge_vlan_info.
        const info = entry.bytes(VLANDB.INFO);
        const [flags, first] = [info.readUInt16LE(0), info.readUInt16LE(2)];
        const vlan = {
          first,
          last: Math.max(first, entry.number(VLANDB.RANGE)),
          isPvid: (flags & VLAN_FLAG.PVID) !== 0,
          isUntagged: (flags & VLAN_FLAG.UNTAGGED) !== 0,
          forwards: entry.number(VLANDB.STATE) === BR_STATE_FORWARDING,
        };
        return { index: body.readInt32LE(4), vlan };
      }),
    )
    .flat();
}
