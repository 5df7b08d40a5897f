import { formatAddress } from '../../net/ip-address.ts';
import { ROUTE_TABLE, type NextHop, type Route } from '../../net/route.ts';
import {
  align4,
  attribute,
  decodeAttributes,
  NLM_F,
  encodeU32,
  type NetlinkMessage,
  type NetlinkRequest,
} from '../netlink/message.ts';
import { NETLINK_OPTION, setNetlinkOption, type NetlinkSocket } from '../netlink/socket.ts';
import { AF } from '../socket/socket-options.ts';

/** Routes: rtnetlink(7), linux/rtnetlink.h. */

export const RTM_ROUTE = { NEW: 24, DEL: 25, GET: 26 } as const;

/** The attributes that chaos supports, or that do not affect where a packet goes. */
const SUPPORTED_RTA = {
  DST: 1,
  OIF: 4,
  GATEWAY: 5,
  PRIORITY: 6,
  PREFSRC: 7,
  METRICS: 8,
  MULTIPATH: 9,
  FLOW: 11,
  CACHEINFO: 12,
  TABLE: 15,
  VIA: 18,
  PREF: 20,
  PAD: 24,
  NH_ID: 30,
} as const;
const KNOWN_ATTRIBUTES: ReadonlySet<number> = new Set(Object.values(SUPPORTED_RTA));
/** All route attributes that chaos reads or writes. */
export const RTA = { ...SUPPORTED_RTA, SRC: 2, ENCAP_TYPE: 21, ENCAP: 22, EXPIRES: 23 } as const;
/** LWTUNNEL_ENCAP_*, as ip-route(8) spells them. */
const ENCAPSULATIONS = 'none mpls ip ila ip6 seg6 bpf seg6local rpl ioam6 xfrm'.split(' ');
/** The size of struct rtmsg and of struct fib_rule_hdr. */
export const ROUTE_HEADER_BYTES = 12;
const PROTOCOL_BOOT = 3;
const ROUTE_TYPE = { UNICAST: 1, LOCAL: 2, BROADCAST: 3, ANYCAST: 4, BLACKHOLE: 6, PROHIBIT: 8, THROW: 9 } as const;
const RTNH_F_DEAD = 1;
/** The offset of rtm_flags in struct rtmsg. */
const FLAGS_OFFSET = 8;
/** Marks a route exception, which is a path MTU or an ICMP redirect that the kernel has cached for one destination. */
export const RTM_F_CLONED = 0x200;
const RTCF_REDIRECTED = 0x40000;
/** The offset of rta_expires in struct rta_cacheinfo. */
const EXPIRES_OFFSET = 8;
/** The kernel reports lifetimes in ticks of USER_HZ. */
export const LIFETIME_TICK_NS = 10e6;

export interface KernelRoute extends Route {
  readonly table: number;
  readonly prefix: string;
  readonly metric: number;
  /**
   * True if the route matches only packets with a certain source or TOS. It then does not hide routes with a higher
   * metric.
   */
  readonly isConditional: boolean;
  /** The remaining lifetime. It is negative after expiry, and 0 for a permanent route and during the tick of expiry. */
  readonly lifetimeNs: number;
  /** Set for an entry that represents a cached ICMP redirect, which appears and expires without an event. */
  readonly isRedirect?: true;
}

/**
 * Builds the equivalent of `ip route add throw default metric METRIC`. The default route then exists, but packets are
 * handled as if it did not.
 */
export function addThrowDefaultRoute(metric: number): NetlinkRequest {
  return buildDefaultRouteRequest(AF.INET, ROUTE_TYPE.THROW, attribute(RTA.PRIORITY, encodeU32(metric)));
}

/** Builds the equivalent of `ip route add default via GATEWAY`. */
export function addDefaultRoute(gateway: Buffer): NetlinkRequest {
  const family = gateway.length === 16 ? AF.INET6 : AF.INET;
  return buildDefaultRouteRequest(family, ROUTE_TYPE.UNICAST, attribute(RTA.GATEWAY, gateway));
}

function buildDefaultRouteRequest(family: number, routeType: number, attributes: Buffer): NetlinkRequest {
  const header = [family, 0, 0, 0, ROUTE_TABLE.MAIN, PROTOCOL_BOOT, 0, routeType, 0, 0, 0, 0];
  return {
    description: 'add a default route',
    type: RTM_ROUTE.NEW,
    flags: NLM_F.CREATE | NLM_F.EXCL,
    body: Buffer.concat([Buffer.from(header), attributes]),
  };
}

/**
 * Reads the IPv4 and IPv6 routes in all tables of the socket's namespace, plus a host route for each cached redirect.
 */
export function readRoutes(socket: NetlinkSocket): readonly KernelRoute[] {
  const body = Buffer.alloc(ROUTE_HEADER_BYTES);
  // The kernel lists the exceptions of a route right after that route.
  let parent: KernelRoute | undefined;
  return socket
    .dump({ description: 'list routes', type: RTM_ROUTE.GET, flags: 0, body }, (message) => {
      if (isException(message)) return parent && decodeRedirect(message, parent);
      parent = decodeRoute(message);
      return parent;
    })
    .filter((route) => route !== undefined);
}

/** Returns true if the kernel has cached a path MTU or a redirect. This is much cheaper than reading all routes. */
export function hasRouteExceptions(socket: NetlinkSocket): boolean {
  // The kernel filters the dump only with strict checking.
  setNetlinkOption(socket.fd, NETLINK_OPTION.GET_STRICT_CHK, 1);
  try {
    return [AF.INET, AF.INET6].some((family) => {
      const body = Buffer.alloc(ROUTE_HEADER_BYTES);
      body.writeUInt8(family);
      body.writeUInt32LE(RTM_F_CLONED, FLAGS_OFFSET);
      const request = { description: 'list route exceptions', type: RTM_ROUTE.GET, flags: 0, body };
      return socket.dump(request, isException).includes(true);
    });
  } finally {
    setNetlinkOption(socket.fd, NETLINK_OPTION.GET_STRICT_CHK, 0);
  }
}

function isException({ body }: NetlinkMessage): boolean {
  return (body.readUInt32LE(FLAGS_OFFSET) & RTM_F_CLONED) !== 0;
}

/** Returns undefined for an exception that holds only a path MTU. */
function decodeRedirect({ body }: NetlinkMessage, parent: KernelRoute): KernelRoute | undefined {
  const flags = body.readUInt32LE(FLAGS_OFFSET);
  const attributes = decodeAttributes(body, ROUTE_HEADER_BYTES);
  const { gateway } = toNextHop({ flags, ifindex: 0, attributes });
  // IPv6 has no flag for a redirect.
  const isRedirect =
    body.readUInt8(0) === AF.INET
      ? (flags & RTCF_REDIRECTED) !== 0
      : parent.action === 'forward' && parent.hops.every((hop) => hop.gateway !== gateway);
  if (!isRedirect) return undefined;
  return {
    table: parent.table,
    prefix: decodeDestinationPrefix(body, attributes),
    metric: 0,
    isConditional: true,
    lifetimeNs: 0,
    isRedirect,
    action: 'other',
    hops: [],
    unsupported: 'a cached ICMP redirect',
  };
}

/** Routes and rules use the same numbers for blackhole, unreachable and prohibit. */
export function isDiscardType(type: number): boolean {
  return type >= ROUTE_TYPE.BLACKHOLE && type <= ROUTE_TYPE.PROHIBIT;
}

/** Returns the destination prefix of a route or rule. */
export function decodeDestinationPrefix(body: Buffer, attributes: ReadonlyMap<number, Buffer>): string {
  const unspecifiedAddress = Buffer.alloc(body.readUInt8(0) === AF.INET ? 4 : 16);
  return `${formatAddress(attributes.get(RTA.DST) ?? unspecifiedAddress)}/${body.readUInt8(1)}`;
}

/** Returns undefined for other messages, and for the link-local and multicast routes that every IPv6 interface has. */
export function decodeRoute({ type, body }: NetlinkMessage): KernelRoute | undefined {
  if (type !== RTM_ROUTE.NEW && type !== RTM_ROUTE.DEL) return undefined;
  const [family, , sourceLength, tos, table = 0, , , kind = 0] = body;
  const flags = body.readUInt32LE(FLAGS_OFFSET);
  if ((family !== AF.INET && family !== AF.INET6) || flags & RTM_F_CLONED) return undefined;
  const attributes = decodeAttributes(body, ROUTE_HEADER_BYTES);
  const prefix = decodeDestinationPrefix(body, attributes);
  if (prefix.startsWith('fe80:') || prefix === 'ff00::/8') return undefined;
  const key = {
    table: attributes.get(RTA.TABLE)?.readUInt32LE(0) ?? table,
    prefix,
    metric: attributes.get(RTA.PRIORITY)?.readUInt32LE(0) ?? 0,
    isConditional: sourceLength !== 0 || tos !== 0,
    lifetimeNs: (attributes.get(RTA.CACHEINFO)?.readInt32LE(EXPIRES_OFFSET) ?? 0) * LIFETIME_TICK_NS,
  };
  const multipath = attributes.get(RTA.MULTIPATH);
  const ifindex = attributes.get(RTA.OIF)?.readInt32LE(0) ?? 0;
  const rawHops = multipath === undefined ? [{ flags, ifindex, attributes }] : [...decodeHops(multipath)];
  const hops = rawHops.filter((hop) => !(hop.flags & RTNH_F_DEAD)).map(toNextHop);
  // IPv6 events and dumps list next hops in different orders.
  hops.sort((a, b) => a.ifindex - b.ifindex || ((a.gateway ?? '') < (b.gateway ?? '') ? -1 : 1));
  const unsupportedRoute = (unsupported: string): KernelRoute => ({ ...key, action: 'other', hops, unsupported });
  if (key.isConditional) return unsupportedRoute(tos === 0 ? 'a source-specific route' : 'a TOS route');
  if (kind === ROUTE_TYPE.THROW) return { ...key, action: 'throw', hops: [] };
  if (isDiscardType(kind)) return { ...key, action: 'discard', hops: [] };
  const unsupportedFeature = [attributes, ...rawHops.map((hop) => hop.attributes)]
    .map(describeUnknownAttribute)
    .find(Boolean);
  if (unsupportedFeature !== undefined) return unsupportedRoute(unsupportedFeature);
  if (kind === ROUTE_TYPE.LOCAL) return { ...key, action: 'local', hops: [] };
  if (kind === ROUTE_TYPE.BROADCAST) return { ...key, action: 'broadcast', hops: [] };
  if (kind === ROUTE_TYPE.ANYCAST) return { ...key, action: 'anycast', hops: [] };
  if (kind !== ROUTE_TYPE.UNICAST) return unsupportedRoute(`a route of type ${kind}`);
  if (rawHops.some((hop) => hop.ifindex === 0)) return unsupportedRoute('a next-hop object (nexthop_compat_mode is 0)');
  return { ...key, action: 'forward', hops };
}

function describeUnknownAttribute(attributes: ReadonlyMap<number, Buffer>): string | undefined {
  const encap = attributes.get(RTA.ENCAP_TYPE)?.readUInt16LE(0);
  if (encap !== undefined) return `a route with encap ${ENCAPSULATIONS[encap] ?? encap}`;
  const unknown = [...attributes.keys()].find((type) => !KNOWN_ATTRIBUTES.has(type));
  return unknown === undefined ? undefined : `a route with netlink attribute ${unknown}`;
}

/** A decoded struct rtnexthop. */
interface RawHop {
  readonly flags: number;
  readonly ifindex: number;
  readonly attributes: ReadonlyMap<number, Buffer>;
}

function* decodeHops(payload: Buffer): Generator<RawHop> {
  for (let offset = 0; offset < payload.length; offset += align4(payload.readUInt16LE(offset))) {
    const hop = payload.subarray(offset, offset + payload.readUInt16LE(offset));
    yield { flags: hop.readUInt8(2), ifindex: hop.readInt32LE(4), attributes: decodeAttributes(hop, 8) };
  }
}

function toNextHop({ ifindex, attributes }: RawHop): NextHop {
  // RTA_VIA holds a gateway of the other address family, after a two-byte family number.
  const gateway = attributes.get(RTA.GATEWAY) ?? attributes.get(RTA.VIA)?.subarray(2);
  return { ifindex, gateway: gateway === undefined ? null : formatAddress(gateway) };
}
