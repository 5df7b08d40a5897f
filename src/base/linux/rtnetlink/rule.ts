import type { RoutingRule } from '../../net/node-network.ts';
import { decodeAttributes, type NetlinkMessage } from '../netlink/message.ts';
import type { NetlinkSocket } from '../netlink/socket.ts';
import { isDiscardType, ROUTE_HEADER_BYTES, decodeDestinationPrefix } from './route.ts';
import { AF } from '../socket/socket-options.ts';

/** Routing rules: ip-rule(8), linux/fib_rules.h. */

export const RTM_RULE = { NEW: 32, DEL: 33, GET: 34 } as const;

/** The attributes that chaos supports. */
export const FRA = { DST: 1, PRIORITY: 6, SUPPRESS_PREFIXLEN: 14, TABLE: 15, L3MDEV: 19, PROTOCOL: 21 } as const;
const KNOWN_ATTRIBUTES: ReadonlySet<number> = new Set(Object.values(FRA));
/** The ip-rule(8) keywords for common unsupported attributes. */
const KEYWORDS: Readonly<Record<number, string>> = {
  2: 'from',
  3: 'iif',
  4: 'goto',
  10: 'fwmark',
  17: 'oif',
  20: 'uidrange',
  22: 'ipproto',
  23: 'sport',
  24: 'dport',
};
const FR_ACT_TO_TBL = 1;
const FIB_RULE_INVERT = 2;

/** Reads the IPv4 and IPv6 rules of the socket's namespace, in order of priority. */
export function readRoutingRules(socket: NetlinkSocket): readonly RoutingRule[] {
  const body = Buffer.alloc(ROUTE_HEADER_BYTES);
  return socket.dump({ description: 'list rules', type: RTM_RULE.GET, flags: 0, body }, decodeRule).flat();
}

function decodeRule({ body }: NetlinkMessage): readonly RoutingRule[] {
  const [family, , , tos, table = 0, , , action = 0] = body;
  if (family !== AF.INET && family !== AF.INET6) return [];
  const attributes = decodeAttributes(body, ROUTE_HEADER_BYTES);
  const isInverted = (body.readUInt32LE(8) & FIB_RULE_INVERT) !== 0;
  const keywords = [
    ...(isInverted ? ['not'] : []),
    ...(tos === 0 ? [] : ['tos']),
    ...[...attributes.keys()]
      .filter((type) => !KNOWN_ATTRIBUTES.has(type))
      .map((type) => KEYWORDS[type] ?? `attribute ${type}`),
    ...(action === FR_ACT_TO_TBL || isDiscardType(action) ? [] : [`action ${action}`]),
  ];
  const priority = attributes.get(FRA.PRIORITY)?.readUInt32LE(0) ?? 0;
  const isForVrfs = attributes.has(FRA.L3MDEV);
  if (isForVrfs && isDiscardType(action)) keywords.push('l3mdev');
  const lookup = isForVrfs ? 'vrf' : (attributes.get(FRA.TABLE)?.readUInt32LE(0) ?? table);
  const defaultPrefix = family === AF.INET ? '0.0.0.0/0' : '::/0';
  return [
    {
      family: family === AF.INET ? 'ipv4' : 'ipv6',
      // An inverted rule can match any destination.
      prefix: isInverted ? defaultPrefix : decodeDestinationPrefix(body, attributes),
      action: isDiscardType(action) ? 'discard' : lookup,
      suppressLength: attributes.get(FRA.SUPPRESS_PREFIXLEN)?.readInt32LE(0) ?? -1,
      ...(keywords.length > 0 && { unsupported: `routing rule ${priority} with "${keywords[0] ?? ''}"` }),
    },
  ];
}
