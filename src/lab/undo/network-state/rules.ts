import { decodeAttributes, NLM_F, type NetlinkRequest } from '../../../base/linux/netlink/message.ts';
import type { NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import { formatAddress } from '../../../base/net/ip-address.ts';
import { ROUTE_HEADER_BYTES } from '../../../base/linux/rtnetlink/route.ts';
import { FRA, RTM_RULE } from '../../../base/linux/rtnetlink/rule.ts';
import { dumpBodies, isIpMessage, isStaticProtocol } from './messages.ts';

/** From linux/fib_rules.h. */
const FRA_SRC = 2;
/** The other flags are state, such as that of a rule whose interface is missing. */
const FLAGS = { offset: 8, INVERT: 2 } as const;
/** No table, and the tables `default`, `main` and `local`. */
const UNNUMBERED_TABLES: readonly number[] = [0, 253, 254, 255];

/** Returns the routing rules that neither the kernel nor a routing daemon has added. */
export function listStaticRules(socket: NetlinkSocket): readonly Buffer[] {
  return dumpBodies(socket, 'list rules', RTM_RULE.GET, Buffer.alloc(ROUTE_HEADER_BYTES)).filter(
    (body) => isIpMessage(body) && isStaticProtocol(decode(body).get(FRA.PROTOCOL)?.readUInt8(0) ?? 0),
  );
}

/** Returns the addresses and the table number that the command for a rule must contain. */
export function listRuleArguments(body: Buffer): readonly string[] {
  const attributes = decode(body);
  const table = attributes.get(FRA.TABLE)?.readUInt32LE(0) ?? 0;
  const addresses = [FRA_SRC, FRA.DST].flatMap((type) => attributes.get(type) ?? []).map((each) => formatAddress(each));
  return UNNUMBERED_TABLES.includes(table) ? addresses : [...addresses, String(table)];
}

export function buildRuleRequests(saved: readonly Buffer[]): readonly NetlinkRequest[] {
  return saved.map((original) => {
    const body = Buffer.from(original);
    body.writeUInt32LE(body.readUInt32LE(FLAGS.offset) & FLAGS.INVERT, FLAGS.offset);
    const description = `rule ${decode(body).get(FRA.PRIORITY)?.readUInt32LE(0) ?? 0}`;
    return { description, type: RTM_RULE.NEW, flags: NLM_F.CREATE | NLM_F.EXCL, body };
  });
}

function decode(body: Buffer): ReadonlyMap<number, Buffer> {
  return decodeAttributes(body, ROUTE_HEADER_BYTES);
}
