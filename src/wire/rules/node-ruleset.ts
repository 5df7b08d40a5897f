import type { ChainSwitch } from '../../linux/nftables/switch-chains.ts';
import { DUPLICATED_MARK, bandMapCommands, joinCommands } from './nft-commands.ts';
import { NODE_RULES } from './rule-location.ts';

/** The group of nfnetlink_log that rules in nodes hand control frames to; high, where nobody's ulogd is. */
export const CONTROL_LOG_GROUP = 51717;

/** An interface of a node where a direct wire leaves it; `name` is that of the end ('w1a'). */
export interface DirectWireEnd {
  readonly name: string;
  readonly interface: string;
}

/**
 * The same for a node of a lab that runs already, where its frames leave it. Every frame of control protocols is copied
 * to LOG_GROUP (nfnetlink_log) before any fault; a copy that a fault made passes by all of it. Idempotent as the other.
 */
export function nodeRuleset(ends: readonly DirectWireEnd[]): string {
  const { table } = NODE_RULES;
  const qualifiedTable = `netdev ${table}`;
  return joinCommands([
    `add table ${qualifiedTable} { flags owner ; }`,
    ...bandMapCommands(qualifiedTable),
    ...ends.flatMap(({ name, interface: device }) => [
      `add counter ${qualifiedTable} seen_${name}`,
      `add chain ${qualifiedTable} f_${name}`,
      `add chain ${qualifiedTable} d_${name}`,
      `add chain ${qualifiedTable} ${name} { type filter hook egress device "${device}" priority 0 ; }`,
      `flush chain ${qualifiedTable} ${name}`,
      `add rule ${qualifiedTable} ${name} meta mark ${DUPLICATED_MARK} accept`,
      `add rule ${qualifiedTable} ${name} counter name "seen_${name}"`,
      ...CONTROL_FRAMES.map(
        (select) =>
          `add rule ${qualifiedTable} ${name} ${select} log group ${CONTROL_LOG_GROUP} snaplen 256`,
      ),
      `add rule ${qualifiedTable} ${name} jump f_${name}`,
      `add rule ${qualifiedTable} ${name} jump d_${name}`,
    ]),
  ]);
}

/** The frames of CONTROL_TRAFFIC (host/packet-capture.ts). */
const CONTROL_FRAMES: readonly string[] = [
  'ether daddr 01:80:c2:00:00:00',
  'meta protocol arp',
  'meta l4proto { 89, 112 }',
  'meta l4proto 51 @th,0,8 112',
  'udp dport 3784',
];

/**
 * As `switchChains` of host/nft-switch.ts: what each of the chains leads to from now on. All in one line: of several
 * libnftables 1.0.6 shows the first beside the kernel's error, not the one that was refused.
 */
export function switchChainCommands(table: string, switches: readonly ChainSwitch[]): string {
  return switches
    .flatMap(({ from, to }) => [
      `flush chain netdev ${table} ${from}`,
      ...(to === null ? [] : [`add rule netdev ${table} ${from} jump ${to}`]),
    ])
    .join('; ');
}
