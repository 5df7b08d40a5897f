import { formatMac } from '../../net/mac-address.ts';
import { subscribeToNetlinkGroups } from '../netlink/events.ts';
import { NETLINK_FAMILY, withNetlink } from '../netlink/socket.ts';
import { decodeAttributes, type NetlinkMessage, type NetlinkRequest } from '../netlink/message.ts';
import { formatIpBytes } from './address.ts';
import { AF } from '../socket/socket-options.ts';

/** Neighbour caches (ARP, IPv6 neighbour discovery) and MAC tables of bridges: rtnetlink(7), linux/neighbour.h. */

const RTM_NEIGHBOR = { NEW: 28, DEL: 29, GET: 30 } as const;
export const RTNLGRP_NEIGH = 3;
const NDA = { DST: 1, LLADDR: 2, VLAN: 5, MASTER: 9 } as const;
const NUD_PERMANENT = 0x80;
const FAMILIES: readonly number[] = [AF.INET, AF.INET6, AF.BRIDGE];
/** struct ndmsg */
const HEADER = { bytes: 12, family: 0, index: 4, state: 8 } as const;

/** Where an address is, as a network namespace has it from now on. */
export interface NeighborMessage {
  /** of ARP: the interface; of a bridge: its port */
  readonly index: number;
  /** '10.0.0.1', 'fd00::1'; null: a bridge says behind which port the MAC address is */
  readonly address: string | null;
  /** '': nobody has answered for the address */
  readonly mac: string;
  /** of a bridge that tells them apart; 0: none */
  readonly vlan: number;
  /** index of the bridge in whose table it is; 0: none */
  readonly bridge: number;
  /** of a bridge: the MAC address is one of its own */
  readonly isPermanent: boolean;
  /** false: it is forgotten */
  readonly present: boolean;
}

/** A socket for the changes in the network namespace that the thread is in. */
export function subscribeToNeighbors(): number {
  return subscribeToNetlinkGroups(NETLINK_FAMILY.ROUTE, [RTNLGRP_NEIGH]);
}

/** Of the network namespace that the thread is in. */
export function listNeighbors(): readonly NeighborMessage[] {
  return withNetlink((socket) =>
    FAMILIES.flatMap((family) => socket.dump(dumpNeighbors(family), decodeNeighbor)),
  ).flat();
}

function dumpNeighbors(family: number): NetlinkRequest {
  const body = Buffer.alloc(HEADER.bytes);
  body.writeUInt8(family, HEADER.family);
  return { about: 'list neighbors', type: RTM_NEIGHBOR.GET, flags: 0, body };
}

/** None for a message that tells of no change. */
export function decodeNeighbor({ type, body }: NetlinkMessage): readonly NeighborMessage[] {
  const family = body.readUInt8(HEADER.family);
  if (type === RTM_NEIGHBOR.GET || !FAMILIES.includes(family)) return [];
  const attributes = decodeAttributes(body, HEADER.bytes);
  const mac = attributes.get(NDA.LLADDR);
  return [
    {
      index: body.readInt32LE(HEADER.index),
      address: decodeNeighborAddress(family, attributes.get(NDA.DST)),
      mac: mac?.length === 6 ? formatMac(mac) : '',
      vlan: attributes.get(NDA.VLAN)?.readUInt16LE(0) ?? 0,
      bridge: attributes.get(NDA.MASTER)?.readUInt32LE(0) ?? 0,
      isPermanent: (body.readUInt16LE(HEADER.state) & NUD_PERMANENT) !== 0,
      present: type !== RTM_NEIGHBOR.DEL,
    },
  ];
}

function decodeNeighborAddress(family: number, bytes: Buffer = Buffer.alloc(0)): string | null {
  return family === AF.BRIDGE ? null : formatIpBytes(bytes);
}
