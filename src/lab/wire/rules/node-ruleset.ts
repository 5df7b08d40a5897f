import type { ChainSwitch } from '../../../base/linux/nftables/switch-chains.ts';
import { DUPLICATED_MARK, bandMapCommands, joinCommands } from './nft-commands.ts';
import { NODE_RULES } from './rule-location.ts';
import { NODE_STORM_CHAIN, STORM_FRAME_MATCH, stormCounterName } from './storm-rules.ts';

/** The nfnetlink_log group for control frames in nodes. The number is high to avoid conflicts with ulogd. */
export const CONTROL_LOG_GROUP = 51717;

/** The kernel may split a larger frame into segments after the rules have counted it. TCP's default MSS is 536. */
export const MIN_SEGMENT_BYTES = 512;

/**
 * The links of an existing lab have no rate limit, so looping storm frames would take all of the machine's CPU time.
 * This limit equals 10 Mbit/s of minimal frames. The burst lets a late sender catch up.
 */
const STORM_LIMIT = 'limit rate over 20000/second burst 5000 packets';

const ADD_TABLE = `add table netdev ${NODE_RULES.table} { flags owner ; }`;

/**
 * A node's interface in an existing lab, whose links bypass the link namespace. `name` is used for its chains and
 * counters, for example 'w1a'.
 */
export interface DirectWireEnd {
  readonly name: string;
  readonly interface: string;
}

/**
 * Returns the idempotent base ruleset for a node of an existing lab, on its egress hooks. It logs each control frame to
 * `CONTROL_LOG_GROUP` before any fault. Duplicates that a fault created bypass all rules. The last chain counts the
 * frames that are left, for `BypassDetector`.
 */
export function nodeRuleset(ends: readonly DirectWireEnd[]): string {
  const { table } = NODE_RULES;
  const qualifiedTable = `netdev ${table}`;
  return joinCommands([
    ADD_TABLE,
    `add chain ${qualifiedTable} ${NODE_STORM_CHAIN}`,
    ...bandMapCommands(qualifiedTable),
    ...ends.flatMap(({ name, interface: device }) => [
      `add counter ${qualifiedTable} seen_${name}`,
      `add counter ${qualifiedTable} ${stormCounterName(name)}`,
      `add chain ${qualifiedTable} f_${name}`,
      `add chain ${qualifiedTable} d_${name}`,
      `add chain ${qualifiedTable} ${name} { type filter hook egress device "${device}" priority 0 ; }`,
      `flush chain ${qualifiedTable} ${name}`,
      `add rule ${qualifiedTable} ${name} meta mark ${DUPLICATED_MARK} accept`,
      `add rule ${qualifiedTable} ${name} counter name "seen_${name}"`,
      `add rule ${qualifiedTable} ${name} ${STORM_FRAME_MATCH} counter name "${stormCounterName(name)}" jump ${NODE_STORM_CHAIN}`,
      `add rule ${qualifiedTable} ${name} ${STORM_FRAME_MATCH} ${STORM_LIMIT} drop`,
      ...CONTROL_FRAME_MATCHES.map(
        (matchExpression) =>
          `add rule ${qualifiedTable} ${name} ${matchExpression} log group ${CONTROL_LOG_GROUP} snaplen 256`,
      ),
      `add rule ${qualifiedTable} ${name} jump f_${name}`,
      `add rule ${qualifiedTable} ${name} jump d_${name}`,
      `add counter ${qualifiedTable} passed_${name}`,
      `add counter ${qualifiedTable} large_${name}`,
      `add chain ${qualifiedTable} p_${name} { type filter hook egress device "${device}" priority 2147483647 ; }`,
      `flush chain ${qualifiedTable} p_${name}`,
      `add rule ${qualifiedTable} p_${name} counter name "passed_${name}"`,
      `add rule ${qualifiedTable} p_${name} meta length > ${MIN_SEGMENT_BYTES} counter name "large_${name}"`,
    ]),
  ]);
}

/** Returns the commands that create the table with the counters in the output of `nft list counters`. */
export function copyCounterCommands(listing: string): string {
  const counters = listing.matchAll(/counter (\S+) \{\s*(packets \d+ bytes \d+)/gu);
  const commands = counters.map(([, name, values]) => `add counter netdev ${NODE_RULES.table} ${name} ${values}`);
  return joinCommands([ADD_TABLE, ...commands]);
}

/** Matches the same frames as `CONTROL_TRAFFIC_FILTER`. */
const CONTROL_FRAME_MATCHES: readonly string[] = [
  'ether daddr 01:80:c2:00:00:00',
  'meta protocol arp',
  'meta l4proto { 89, 112 }',
  'meta l4proto 51 @th,0,8 112',
];

/**
 * Returns the nft commands that are equivalent to `switchChains`. They are joined into one line, because an error
 * message of libnftables 1.0.6 always quotes the first line instead of the rejected line.
 */
export function switchChainCommands(table: string, switches: readonly ChainSwitch[]): string {
  return switches
    .flatMap(({ from, to }) => [
      `flush chain netdev ${table} ${from}`,
      ...(to === null ? [] : [`add rule netdev ${table} ${from} jump ${to}`]),
    ])
    .join('; ');
}
