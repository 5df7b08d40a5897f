import { formatAddress } from '../../net/ip-address.ts';
import { formatMac } from '../../net/mac-address.ts';
import type { NeighborMessage } from '../../net/neighbor-message.ts';
import { subscribeToNetlinkGroups } from '../netlink/events.ts';
import { NETLINK_FAMILY, withNetlink } from '../netlink/socket.ts';
import { decodeAttributes, type NetlinkMessage, type NetlinkRequest } from '../netlink/message.ts';
import { AF } from '../socket/socket-options.ts';

/** Neighbor caches (ARP, IPv6 neighbor discovery) and bridge MAC tables. See rtnetlink(7) and linux/neighbour.h. */

export const RTM_NEIGHBOR = { NEW: 28, DEL: 29, GET: 30 } as const;
export const RTNLGRP_NEIGH = 3;
const NDA = { DST: 1, LLADDR: 2, VLAN: 5, PORT: 6, VNI: 7, MASTER: 9, NH_ID: 13 } as const;
export const NUD = { NOARP: 0x40, PERMANENT: 0x80 } as const;
const FAMILIES: readonly number[] = [AF.INET, AF.INET6, AF.BRIDGE];
/** The layout of struct ndmsg. */
const HEADER = { bytes: 12, family: 0, index: 4, state: 8 } as const;

/** Opens a socket that receives neighbor changes in the thread's network namespace. */
export function subscribeToNeighbors(): number {
  return subscribeToNetlinkGroups(NETLINK_FAMILY.ROUTE, [RTNLGRP_NEIGH]);
}

/** Lists the entries of the thread's network namespace. */
export function listNeighbors(): readonly NeighborMessage[] {
  return withNetlink((socket) =>
    FAMILIES.flatMap((family) => socket.dump(dumpNeighbors(family), decodeNeighbor)),
  ).flat();
}

function dumpNeighbors(family: number): NetlinkRequest {
  const body = Buffer.alloc(HEADER.bytes);
  body.writeUInt8(family, HEADER.family);
  return { description: 'list neighbors', type: RTM_NEIGHBOR.GET, flags: 0, body };
}

/** Returns an empty list if the message does not describe a change. */
export function decodeNeighbor({ type, body }: NetlinkMessage): readonly NeighborMessage[] {
  const family = body.readUInt8(HEADER.family);
  if (type === RTM_NEIGHBOR.GET || !FAMILIES.includes(family)) return [];
  const attributes = decodeAttributes(body, HEADER.bytes);
  const mac = attributes.get(NDA.LLADDR);
  const bridge = attributes.get(NDA.MASTER)?.readUInt32LE(0) ?? 0;
  const isBridgeEntry = family === AF.BRIDGE && bridge !== 0;
  return [
    {
      index: body.readInt32LE(HEADER.index),
      address: decodeNeighborAddress(family, attributes.get(NDA.DST)),
      mac: mac?.length === 6 ? formatMac(mac) : '',
      vlan: attributes.get(NDA.VLAN)?.readUInt16LE(0) ?? 0,
      bridge,
      isPermanent: (body.readUInt16LE(HEADER.state) & (NUD.PERMANENT | (isBridgeEntry ? 0 : NUD.NOARP))) !== 0,
      ...(family === AF.BRIDGE && !isBridgeEntry && decodeRemote(attributes)),
      present: type !== RTM_NEIGHBOR.DEL,
    },
  ];
}

function decodeRemote(attributes: ReadonlyMap<number, Buffer>): Pick<NeighborMessage, 'remote'> {
  const address = attributes.get(NDA.DST);
  if (address === undefined) return attributes.has(NDA.NH_ID) ? { remote: null } : {};
  return { remote: [NDA.PORT, NDA.VNI].some((type) => attributes.has(type)) ? null : formatAddress(address) };
}

function decodeNeighborAddress(family: number, bytes: Buffer = Buffer.alloc(0)): string | null {
  return family === AF.BRIDGE ? null : formatAddress(bytes);
}
