import { formatAddress } from '../../../base/net/ip-address.ts';
import type { NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import { decodeAttributes, NLM_F, type NetlinkRequest } from '../../../base/linux/netlink/message.ts';
import { NUD, RTM_NEIGHBOR } from '../../../base/linux/rtnetlink/neighbor.ts';
import { dumpBodies, isIpMessage, pickAttributes } from './messages.ts';

/** From linux/neighbour.h. */
const HEADER = { bytes: 12, index: 4, state: 8, flags: 10, type: 11 } as const;
const NDA = { DST: 1, LLADDR: 2, PROTOCOL: 12 } as const;
const NTF = { PROXY: 0x08, EXT_LEARNED: 0x10 } as const;
const RTN_UNICAST = 1;

/** Returns the static and proxy ARP and NDP entries of these interfaces. */
export function saveNeighbors(socket: NetlinkSocket, indexes: ReadonlySet<number>): readonly Buffer[] {
  return listStatic(socket).filter((body) => indexes.has(getNeighborInterfaceIndex(body)));
}

/** Returns requests that add the missing saved entries. They replace entries that were learned in the meantime. */
export function buildNeighborRequests(
  socket: NetlinkSocket,
  saved: readonly Buffer[],
  upInterfaces: ReadonlySet<number>,
): readonly NetlinkRequest[] {
  if (saved.length === 0) return [];
  const existingKeys = new Set(listStatic(socket).map(getKey));
  return saved
    .filter((body) => upInterfaces.has(getNeighborInterfaceIndex(body)) && !existingKeys.has(getKey(body)))
    .map((body) => ({
      description: `neighbor ${getNeighborAddress(body)}`,
      type: RTM_NEIGHBOR.NEW,
      flags: NLM_F.CREATE | NLM_F.REPLACE,
      body: Buffer.concat([
        body.subarray(0, HEADER.bytes),
        pickAttributes(decodeAttributes(body, HEADER.bytes), Object.values(NDA)),
      ]),
    }));
}

function getNeighborInterfaceIndex(body: Buffer): number {
  return body.readInt32LE(HEADER.index);
}

function listStatic(socket: NetlinkSocket): readonly Buffer[] {
  return [...listNeighbors(socket, 0).filter(isStatic), ...listNeighbors(socket, NTF.PROXY)];
}

function listNeighbors(socket: NetlinkSocket, flags: number): readonly Buffer[] {
  const header = Buffer.alloc(HEADER.bytes);
  header.writeUInt8(flags, HEADER.flags);
  return dumpBodies(socket, 'list neighbors', RTM_NEIGHBOR.GET, header).filter(isIpMessage);
}

/** The kernel makes NOARP entries for multicast addresses, and EVPN daemons manage their own entries. */
function isStatic(body: Buffer): boolean {
  if ((body.readUInt8(HEADER.flags) & NTF.EXT_LEARNED) !== 0) return false;
  const state = body.readUInt16LE(HEADER.state);
  return state === NUD.PERMANENT || (state === NUD.NOARP && body[HEADER.type] === RTN_UNICAST);
}

export function getNeighborAddress(body: Buffer): string {
  return formatAddress(decodeAttributes(body, HEADER.bytes).get(NDA.DST) ?? Buffer.alloc(4));
}

function getKey(body: Buffer): string {
  const proxy = body.readUInt8(HEADER.flags) & NTF.PROXY;
  return [getNeighborInterfaceIndex(body), proxy, getNeighborAddress(body)].join();
}
