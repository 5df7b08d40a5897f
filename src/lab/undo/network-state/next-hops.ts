import type { NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import {
  attribute,
  decodeAttributes,
  NLA_F_NESTED,
  NLM_F,
  type NetlinkRequest,
} from '../../../base/linux/netlink/message.ts';
import { dumpBodies, isStaticProtocol, pickAttributes, RTNH_F_ONLINK } from './messages.ts';

/** From linux/nexthop.h. */
const RTM_NEXTHOP = { NEW: 104, GET: 106 } as const;
const HEADER_BYTES = 8;
const NHA = { ID: 1, GROUP: 2, GROUP_TYPE: 3, OIF: 5, GATEWAY: 6, ENCAP_TYPE: 7, ENCAP: 8, RES_GROUP: 12 } as const;
/** Buckets, idle timer and unbalanced timer. The other attributes of a resilient group are read-only. */
const RES_GROUP_SETTINGS: readonly number[] = [1, 2, 3];
const MEMBER_BYTES = 8;

/** A next-hop object (`ip nexthop`), or a group of them. */
export interface NextHopObject {
  readonly netlinkBody: Buffer;
  readonly id: number;
  /** The index of the outgoing interface, or 0 for a group or a blackhole next hop. */
  readonly interfaceIndex: number;
  /** The entries of a group (struct nexthop_grp) by next-hop id, in order. */
  readonly members: ReadonlyMap<number, Buffer>;
}

export function parseNextHop(body: Buffer): NextHopObject {
  const attributes = decodeAttributes(body, HEADER_BYTES);
  const group = attributes.get(NHA.GROUP) ?? Buffer.alloc(0);
  const members = new Map<number, Buffer>();
  for (let offset = 0; offset < group.length; offset += MEMBER_BYTES) {
    members.set(group.readUInt32LE(offset), group.subarray(offset, offset + MEMBER_BYTES));
  }
  const readU32 = (type: number): number => attributes.get(type)?.readUInt32LE(0) ?? 0;
  return { netlinkBody: body, id: readU32(NHA.ID), interfaceIndex: readU32(NHA.OIF), members };
}

export function listNextHops(socket: NetlinkSocket): readonly NextHopObject[] {
  const header = Buffer.alloc(HEADER_BYTES);
  return dumpBodies(socket, 'list next hops', RTM_NEXTHOP.GET, header).map(parseNextHop);
}

export function isStaticNextHop({ netlinkBody }: NextHopObject): boolean {
  return isStaticProtocol(netlinkBody.readUInt8(2));
}

/** Returns the next hops on these interfaces, followed by the groups that contain them. */
export function findNextHopsOn(all: readonly NextHopObject[], indexes: ReadonlySet<number>): readonly NextHopObject[] {
  const direct = all.filter(({ interfaceIndex }) => indexes.has(interfaceIndex));
  return [...direct, ...all.filter(({ members }) => direct.some(({ id }) => members.has(id)))];
}

/** Returns requests that add the missing next hops, except on interfaces that are still down. */
export function buildNextHopRequests(
  saved: readonly NextHopObject[],
  current: readonly NextHopObject[],
  upInterfaces: ReadonlySet<number>,
): readonly NetlinkRequest[] {
  return saved
    .filter(({ id, interfaceIndex }) => upInterfaces.has(interfaceIndex) && !current.some((each) => each.id === id))
    .map((nextHop) => buildRequest(nextHop, []));
}

/**
 * Returns requests that put the saved members back into their groups. Faults on several members can end in any order,
 * so a group keeps its current members and gets only the saved members that exist.
 */
export function buildNextHopGroupRequests(
  saved: readonly NextHopObject[],
  current: readonly NextHopObject[],
): readonly NetlinkRequest[] {
  const byId = new Map(current.map((each) => [each.id, each]));
  return saved.flatMap((group) => {
    const currentMembers = byId.get(group.id)?.members ?? new Map<number, Buffer>();
    const restorable = [...group.members].filter(([id]) => byId.has(id));
    const others = [...currentMembers].filter(([id]) => !group.members.has(id));
    const members = [...restorable, ...others];
    // The member order decides which flows use which member. The order is kept only if one request lists all members.
    const isComplete =
      others.length > 0
        ? restorable.every(([id]) => currentMembers.has(id))
        : members.map(([id]) => id).join() === [...currentMembers.keys()].join();
    if (isComplete) return [];
    return buildRequest(
      group,
      members.map(([, entry]) => entry),
    );
  });
}

function buildRequest({ netlinkBody, id }: NextHopObject, members: readonly Buffer[]): NetlinkRequest {
  // Clear the scope and the state flags. The kernel reports them in a dump, but rejects them in a request.
  const header = Buffer.of(netlinkBody.readUInt8(0), 0, netlinkBody.readUInt8(2), 0, 0, 0, 0, 0);
  header.writeUInt32LE(netlinkBody.readUInt32LE(4) & RTNH_F_ONLINK, 4);
  const attributes = decodeAttributes(netlinkBody, HEADER_BYTES);
  const resilient = attributes.get(NHA.RES_GROUP);
  if (resilient !== undefined) {
    attributes.set(NHA.RES_GROUP, pickAttributes(decodeAttributes(resilient), RES_GROUP_SETTINGS));
  }
  return {
    description: `next hop ${id}`,
    type: RTM_NEXTHOP.NEW,
    flags: NLM_F.CREATE | NLM_F.REPLACE,
    body: Buffer.concat([
      header,
      pickAttributes(attributes, [
        ...[NHA.ID, NHA.GROUP_TYPE, NHA.OIF, NHA.GATEWAY, NHA.ENCAP_TYPE],
        ...[NHA.ENCAP | NLA_F_NESTED, NHA.RES_GROUP | NLA_F_NESTED],
      ]),
      ...(members.length === 0 ? [] : [attribute(NHA.GROUP, Buffer.concat(members))]),
    ]),
  };
}
