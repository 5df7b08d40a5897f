import type { NextHop, Route } from '../route.ts';
import { align4, attribute, decodeAttributes, NLM_F, u32 } from './netlink.ts';
import type { NetlinkMessage, NetlinkRequest } from './netlink.ts';
import type { NetlinkSocket } from './netlink-socket.ts';
import { addressText, RTM_ADDRESS } from './rtnetlink-address.ts';
import { awaitLinkChanges, RTM_LINK } from './rtnetlink-link.ts';
import { AF } from './socket.ts';

/** Routes and routing rules: rtnetlink(7), linux/rtnetlink.h, linux/fib_rules.h. */

export const RTM_ROUTE = { NEW: 24, DEL: 25, GET: 26 } as const;
const RTM_RULE = { NEW: 32, DEL: 33, GET: 34 } as const;
const RTM_NEWNETCONF = 80;
const RTM_DELNEXTHOP = 105;
/** RTNLGRP_*: routes, rules and settings of both families, next-hop objects */
export const ROUTE_GROUPS: readonly number[] = [7, 11, 8, 19, 24, 25, 32];

const RTA = { DST: 1, OIF: 4, GATEWAY: 5, PRIORITY: 6, MULTIPATH: 9, VIA: 18, ENCAP: 22 } as const;
const FRA = {
  DST: 1,
  PRIORITY: 6,
  SUPPRESS_PREFIXLEN: 14,
  TABLE: 15,
  L3MDEV: 19,
  PROTOCOL: 21,
} as const;
/** of the rule that leads to the main table */
const MAIN_PRIORITY = 32766;
/** of a route and of a rule alike */
const HEADER_BYTES = 12;
const TABLE = { DEFAULT: 253, MAIN: 254, LOCAL: 255 } as const;
const PROTOCOL_BOOT = 3;
const TYPE = { UNICAST: 1, BLACKHOLE: 6, PROHIBIT: 8, THROW: 9 } as const;
const RTNH_F_DEAD = 1;
const RTM_F_CLONED = 0x200;
const FAMILIES: readonly number[] = [AF.INET, AF.INET6];

export interface KernelRoute extends Route {
  readonly prefix: string;
  readonly metric: number;
}

/** `ip route add throw default metric METRIC`: a route that is there, and leads to what no route leads to. */
export function throwDefault(metric: number): NetlinkRequest {
  const header = [AF.INET, 0, 0, 0, TABLE.MAIN, PROTOCOL_BOOT, 0, TYPE.THROW, 0, 0, 0, 0];
  return {
    about: 'add a default route',
    type: RTM_ROUTE.NEW,
    flags: NLM_F.CREATE | NLM_F.EXCL,
    body: Buffer.concat([Buffer.from(header), attribute(RTA.PRIORITY, u32(metric))]),
  };
}

/** The main table of the socket's namespace, and whether it has rules that may lead elsewhere. */
export function readRoutes(socket: NetlinkSocket): {
  readonly routes: readonly KernelRoute[];
  readonly hasRules: boolean;
} {
  // the kernel tells of a link that goes before it removes the routes over it
  socket.request([awaitLinkChanges()]);
  const body = Buffer.alloc(HEADER_BYTES);
  const routes = socket.dump(
    { about: 'list routes', type: RTM_ROUTE.GET, flags: 0, body },
    decodeRoute,
  );
  const rules = socket.dump(
    { about: 'list rules', type: RTM_RULE.GET, flags: 0, body },
    decodeRule,
  );
  return {
    routes: [...routes, ...rules].filter((route) => typeof route === 'object'),
    hasRules: rules.includes('policy'),
  };
}

/** One that discards all for a prefix is the best route for it. */
function decodeRule({ body }: NetlinkMessage): KernelRoute | 'usual' | 'policy' {
  const [family = 0, length, , tos, table, , , kind = 0] = body;
  const attributes = decodeAttributes(body, HEADER_BYTES);
  if (!FAMILIES.includes(family) || attributes.has(FRA.L3MDEV)) return 'usual';
  const isByDestination =
    tos === 0 &&
    body.readUInt32LE(8) === 0 &&
    [...attributes.keys()].every((key) => Object.values<number>(FRA).includes(key));
  if (!isByDestination) return 'policy';
  const priority = attributes.get(FRA.PRIORITY)?.readUInt32LE(0) ?? 0;
  if (discards(kind) && priority < MAIN_PRIORITY) {
    return { prefix: prefixOf(body, attributes), metric: -1, action: 'deny', hops: [] };
  }
  const isOwn =
    table === TABLE.LOCAL ||
    (priority >= MAIN_PRIORITY && (table === TABLE.MAIN || table === TABLE.DEFAULT));
  return isOwn && length === 0 ? 'usual' : 'policy';
}

function discards(kind: number): boolean {
  return kind >= TYPE.BLACKHOLE && kind <= TYPE.PROHIBIT;
}

function prefixOf(body: Buffer, attributes: ReadonlyMap<number, Buffer>): string {
  const any = Buffer.alloc(body.readUInt8(0) === AF.INET ? 4 : 16);
  return `${addressText(attributes.get(RTA.DST) ?? any)}/${body.readUInt8(1)}`;
}

const SILENT_CAUSES: readonly number[] = [
  ...[RTM_LINK.NEW, RTM_LINK.DEL, RTM_ADDRESS.DEL, RTM_DELNEXTHOP],
  ...[RTM_RULE.NEW, RTM_RULE.DEL, RTM_NEWNETCONF],
];

/** Is it news after which `readRoutes` may give something else, without an event of a route? */
export function mayChangeRoutes({ type }: NetlinkMessage): boolean {
  return SILENT_CAUSES.includes(type);
}

/** undefined: no route of the main table, or one for link-local addresses, which every interface has */
export function decodeRoute({ type, body }: NetlinkMessage): KernelRoute | undefined {
  if (type !== RTM_ROUTE.NEW && type !== RTM_ROUTE.DEL) return undefined;
  const [family = 0, , sourceLength, tos, table, , , kind = 0] = body;
  const flags = body.readUInt32LE(8);
  if (!FAMILIES.includes(family) || table !== TABLE.MAIN || flags & RTM_F_CLONED) return undefined;
  const attributes = decodeAttributes(body, HEADER_BYTES);
  const prefix = prefixOf(body, attributes);
  if (prefix.startsWith('fe80:')) return undefined;
  const key = { prefix, metric: attributes.get(RTA.PRIORITY)?.readUInt32LE(0) ?? 0 };
  if (kind === TYPE.THROW) return { ...key, action: 'throw', hops: [] };
  if (discards(kind)) return { ...key, action: 'discard', hops: [] };
  const several = attributes.get(RTA.MULTIPATH);
  const ifindex = attributes.get(RTA.OIF)?.readInt32LE(0) ?? 0;
  const all = several === undefined ? [{ flags, ifindex, attributes }] : [...hopsOf(several)];
  const isPlain =
    kind === TYPE.UNICAST &&
    sourceLength === 0 &&
    tos === 0 &&
    all.every((hop) => hop.ifindex !== 0 && !hop.attributes.has(RTA.ENCAP));
  const hops = all.filter((hop) => !(hop.flags & RTNH_F_DEAD)).map(nextHop);
  // events and dumps of IPv6 have them in different orders
  hops.sort((a, b) => a.ifindex - b.ifindex || ((a.gateway ?? '') < (b.gateway ?? '') ? -1 : 1));
  return { ...key, action: isPlain ? 'forward' : 'other', hops };
}

/** struct rtnexthop */
interface RawHop {
  readonly flags: number;
  readonly ifindex: number;
  readonly attributes: ReadonlyMap<number, Buffer>;
}

function* hopsOf(payload: Buffer): Generator<RawHop> {
  for (let at = 0; at < payload.length; at += align4(payload.readUInt16LE(at))) {
    const hop = payload.subarray(at, at + payload.readUInt16LE(at));
    yield {
      flags: hop.readUInt8(2),
      ifindex: hop.readInt32LE(4),
      attributes: decodeAttributes(hop, 8),
    };
  }
}

function nextHop({ ifindex, attributes }: RawHop): NextHop {
  // RTA_VIA: a gateway of the other family, behind the number of that
  const gateway = attributes.get(RTA.GATEWAY) ?? attributes.get(RTA.VIA)?.subarray(2);
  return { ifindex, gateway: gateway === undefined ? null : addressText(gateway) };
}
