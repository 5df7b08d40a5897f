import { subscribeToNetlinkGroups } from '../netlink/events.ts';
import { NETLINK_FAMILY, withNetlink } from '../netlink/socket.ts';
import { decodeAttributes, decodeCString, type NetlinkMessage } from '../netlink/message.ts';
import { dumpLinks, RTM_LINK } from './link.ts';
import { RTNLGRP_NEIGH } from './neighbor.ts';

/** Settings of Linux bridges: rtnetlink(7), linux/if_link.h. */

const RTNLGRP_LINK = 1;
const IFLA_LINKINFO = 18;
const IFLA_INFO = { KIND: 1, DATA: 2 } as const;
const IFLA_BR_VLAN_FILTERING = 7;
/** The layout of struct ifinfomsg. */
const HEADER = { bytes: 16, index: 4 } as const;

export interface BridgeMessage {
  readonly index: number;
  readonly filtersVlans: boolean;
  /** False if the bridge was deleted. */
  readonly present: boolean;
}

/** Opens a socket that receives link and neighbor changes in the thread's network namespace. */
export function subscribeToBridgesAndNeighbors(): number {
  return subscribeToNetlinkGroups(NETLINK_FAMILY.ROUTE, [RTNLGRP_LINK, RTNLGRP_NEIGH]);
}

/** Lists the bridges of the thread's network namespace. */
export function listBridges(): readonly BridgeMessage[] {
  return withNetlink((socket) => socket.dump(dumpLinks(), decodeBridge)).flat();
}

export function isLinkMessage({ type }: NetlinkMessage): boolean {
  return type === RTM_LINK.NEW || type === RTM_LINK.DEL;
}

/** Returns an empty list for a link that is not a bridge. */
export function decodeBridge({ type, body }: NetlinkMessage): readonly BridgeMessage[] {
  const info = decodeAttributes(decodeAttributes(body, HEADER.bytes).get(IFLA_LINKINFO));
  if (decodeCString(info.get(IFLA_INFO.KIND)) !== 'bridge') return [];
  const data = decodeAttributes(info.get(IFLA_INFO.DATA));
  return [
    {
      index: body.readInt32LE(HEADER.index),
      filtersVlans: data.get(IFLA_BR_VLAN_FILTERING)?.readUInt8(0) === 1,
      present: type !== RTM_LINK.DEL,
    },
  ];
}
