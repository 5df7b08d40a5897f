import { readFileSync } from 'node:fs';
import type { NodeNetworkSettings } from '../../net/node-network.ts';
import { readOrDefault } from '../fs/read-or-default.ts';
import type { NetlinkSocket } from '../netlink/socket.ts';
import { readPacketFilters } from '../netlink/packet-filters.ts';
import { RTM_ADDRESS } from './address.ts';
import { RTM_VLAN } from './device.ts';
import { RTM_LINK } from './link.ts';
import { RTM_RULE } from './rule.ts';
import { readTrafficControl, RTM_TC } from './traffic-control.ts';

/**
 * The rtnetlink multicast groups (RTNLGRP_*) for IPv4 and IPv6 routes, rules and settings, and for next-hop objects,
 * traffic control and bridge VLANs.
 */
export const NETWORK_GROUPS: readonly number[] = [7, 11, 8, 19, 24, 25, 32, 4, 33];

const RTM_NEWNETCONF = 80;
const RTM_DELNEXTHOP = 105;

/** The parts of a node's network state that are read separately. `routes` includes the routing rules. */
export type NetworkPart = 'routes' | 'devices' | 'settings';

/**
 * Returns the parts that must be reread after a message of this type. The kernel removes IPv4 routes without an event.
 */
export function partsChangedBy(type: number): readonly NetworkPart[] {
  switch (type) {
    case RTM_LINK.NEW:
    case RTM_LINK.DEL:
    case RTM_ADDRESS.DEL:
      return ['routes', 'devices'];
    case RTM_ADDRESS.NEW:
    case RTM_VLAN.NEW:
    case RTM_VLAN.DEL:
      return ['devices'];
    case RTM_DELNEXTHOP:
    case RTM_RULE.NEW:
    case RTM_RULE.DEL:
      return ['routes'];
    case RTM_NEWNETCONF:
      return ['routes', 'devices', 'settings'];
    default:
      return type >= RTM_TC.FIRST && type <= RTM_TC.LAST ? ['settings'] : [];
  }
}

/**
 * Reads the settings of the thread's network namespace. The socket must belong to that namespace. If the kernel
 * does not announce changes to a setting, `SettingsSnapshotReader` must read it too.
 * @param faultTable the netdev table that holds the fault rules of chaos
 */
export function readNetworkSettings(socket: NetlinkSocket, faultTable: string): NodeNetworkSettings {
  const sysctl = (path: string): number =>
    Number(readOrDefault('0', () => readFileSync(`/proc/sys/net/${path}`, 'utf8')));
  const isEnabled = (family: string, name: string): boolean => sysctl(`${family}/conf/all/${name}`) !== 0;
  return {
    all: {
      // Writing the IPv4 setting for `all` copies it to each interface, and only the copies count.
      forwards: { ipv4: false, ipv6: isEnabled('ipv6', 'forwarding') },
      proxies: { ipv4: isEnabled('ipv4', 'proxy_arp'), ipv6: isEnabled('ipv6', 'proxy_ndp') },
      rpFilter: isEnabled('ipv4', 'rp_filter'),
      arpFilter: isEnabled('ipv4', 'arp_filter'),
      arpIgnore: sysctl('ipv4/conf/all/arp_ignore'),
    },
    avoidsDeadNeighbors: sysctl('ipv4/fib_multipath_use_neigh') !== 0,
    filters: readPacketFilters(faultTable),
    trafficControl: readTrafficControl(socket),
  };
}
