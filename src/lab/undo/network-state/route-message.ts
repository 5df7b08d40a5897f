import { formatAddress } from '../../../base/net/ip-address.ts';
import type { NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import { align4, attribute, decodeAttributes, encodeU32, NLA_F_NESTED } from '../../../base/linux/netlink/message.ts';
import { RTM_ROUTE, ROUTE_HEADER_BYTES, RTA, RTM_F_CLONED } from '../../../base/linux/rtnetlink/route.ts';
import { AF } from '../../../base/linux/socket/socket-options.ts';
import { dumpBodies, isIpMessage, pickAttributes, RTNH_F_ONLINK } from './messages.ts';

/** From linux/rtnetlink.h. */
const HOP_HEADER_BYTES = 8;
const ROUTE_SETTINGS = [RTA.DST, RTA.SRC, RTA.PRIORITY, RTA.PREFSRC, RTA.METRICS, RTA.TABLE, RTA.PREF, RTA.NH_ID];
const HOP_SETTINGS = [RTA.GATEWAY, RTA.VIA, RTA.FLOW, RTA.ENCAP_TYPE, RTA.ENCAP | NLA_F_NESTED];
const TICKS_PER_S = 100;
/** RTN_LOCAL to RTN_MULTICAST, the types of routes for the node's own addresses. */
const OWN_ADDRESS_TYPES: readonly number[] = [2, 3, 4, 5];

export interface RouteHop {
  readonly interfaceIndex: number;
  readonly gateway: string | null;
  readonly flags: number;
  readonly weightMinusOne: number;
  readonly encodedAttributes: Buffer;
}

/** A route of any table, with all the data needed to add it again. */
export interface RouteMessage {
  readonly body: Buffer;
  readonly prefix: string;
  readonly table: number;
  /**
   * Combines the table, destination, source, TOS and metric. If several routes have the same key, the kernel uses the
   * first.
   */
  readonly key: string;
  readonly protocol: number;
  /** RTN_UNICAST, RTN_LOCAL and so on. */
  readonly type: number;
  readonly isForOwnAddress: boolean;
  readonly preferredSource: string | null;
  /** Zero if the route uses no next-hop object. */
  readonly nextHopId: number;
  readonly hops: readonly RouteHop[];
  /** Null if the route does not expire. */
  readonly expiresS: number | null;
}

/** Returns the IPv4 and IPv6 routes of all tables. */
export function listRoutes(socket: NetlinkSocket): readonly RouteMessage[] {
  return dumpBodies(socket, 'list routes', RTM_ROUTE.GET, Buffer.alloc(ROUTE_HEADER_BYTES))
    .filter((body) => isIpMessage(body) && (body.readUInt32LE(8) & RTM_F_CLONED) === 0)
    .map(parseRoute);
}

export function parseRoute(body: Buffer): RouteMessage {
  const [family, length, sourceLength, tos, , protocol = 0, , type = 0] = body;
  const attributes = decodeAttributes(body, ROUTE_HEADER_BYTES);
  const readU32 = (key: number): number => attributes.get(key)?.readUInt32LE(0) ?? 0;
  const destination = attributes.get(RTA.DST) ?? Buffer.alloc(family === AF.INET ? 4 : 16);
  const prefix = `${formatAddress(destination)}/${String(length)}`;
  const source = `${attributes.get(RTA.SRC)?.toString('hex') ?? ''}/${String(sourceLength)}`;
  const preferredSource = attributes.get(RTA.PREFSRC);
  const expiresTicks = attributes.get(RTA.CACHEINFO)?.readInt32LE(8) ?? 0;
  return {
    body,
    prefix,
    protocol,
    type,
    table: readU32(RTA.TABLE),
    nextHopId: readU32(RTA.NH_ID),
    key: [readU32(RTA.TABLE), prefix, source, tos, readU32(RTA.PRIORITY)].join(),
    isForOwnAddress: OWN_ADDRESS_TYPES.includes(type),
    preferredSource: preferredSource === undefined ? null : formatAddress(preferredSource),
    hops: parseHops(body, attributes),
    expiresS: expiresTicks === 0 ? null : Math.ceil(expiresTicks / TICKS_PER_S),
  };
}

function parseHops(body: Buffer, attributes: ReadonlyMap<number, Buffer>): readonly RouteHop[] {
  const multipath = attributes.get(RTA.MULTIPATH);
  if (multipath === undefined) {
    const index = attributes.get(RTA.OIF)?.readUInt32LE(0);
    return index === undefined ? [] : [parseHop(index, body.readUInt32LE(8), 0, attributes)];
  }
  const hops: RouteHop[] = [];
  for (let offset = 0; offset < multipath.length; offset += align4(multipath.readUInt16LE(offset))) {
    const hop = multipath.subarray(offset, offset + multipath.readUInt16LE(offset));
    const hopAttributes = decodeAttributes(hop, HOP_HEADER_BYTES);
    hops.push(parseHop(hop.readUInt32LE(4), hop.readUInt8(2), hop.readUInt8(3), hopAttributes));
  }
  return hops;
}

function parseHop(index: number, flags: number, weight: number, attributes: ReadonlyMap<number, Buffer>): RouteHop {
  const gateway = attributes.get(RTA.GATEWAY) ?? attributes.get(RTA.VIA)?.subarray(2);
  return {
    interfaceIndex: index,
    weightMinusOne: weight,
    flags: flags & RTNH_F_ONLINK,
    gateway: gateway === undefined ? null : formatAddress(gateway),
    encodedAttributes: pickAttributes(attributes, HOP_SETTINGS),
  };
}

/**
 * Encodes the body of a request that adds or deletes the route. A route with a next-hop object must not list its hops.
 */
export function encodeRoute({ body, nextHopId, hops, expiresS }: RouteMessage): Buffer {
  const listed = nextHopId === 0 ? hops : [];
  const [first] = listed;
  const isSingle = listed.length === 1 && first?.weightMinusOne === 0;
  const header = Buffer.from(body.subarray(0, ROUTE_HEADER_BYTES));
  header.writeUInt32LE(isSingle ? first.flags : 0, 8);
  return Buffer.concat([
    header,
    pickAttributes(decodeAttributes(body, ROUTE_HEADER_BYTES), ROUTE_SETTINGS),
    ...(expiresS === null ? [] : [attribute(RTA.EXPIRES, encodeU32(expiresS))]),
    ...(isSingle ? [attribute(RTA.OIF, encodeU32(first.interfaceIndex)), first.encodedAttributes] : encodeHops(listed)),
  ]);
}

function encodeHops(hops: readonly RouteHop[]): readonly Buffer[] {
  if (hops.length === 0) return [];
  const encoded = hops.flatMap(({ interfaceIndex, flags, weightMinusOne, encodedAttributes }) => {
    const header = Buffer.of(0, 0, flags, weightMinusOne, 0, 0, 0, 0);
    header.writeUInt16LE(HOP_HEADER_BYTES + encodedAttributes.length, 0);
    header.writeUInt32LE(interfaceIndex, 4);
    return [header, encodedAttributes];
  });
  return [attribute(RTA.MULTIPATH, Buffer.concat(encoded))];
}
