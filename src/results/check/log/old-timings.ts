import type { TimingKind } from '../../../model/signal/signal-timing.ts';

type Rules = readonly (readonly [name: RegExp, timing: TimingKind])[];

const PROBE_RULES: Rules = [
  [/^\.answered$/u, 'answered'],
  [/^\.problem$/u, 'problem'],
  [/^\.ok$/u, 'ok'],
  [/^\.loss$/u, 'loss'],
  [/^\.(?:rtt|delay|latency)$/u, 'mean-latency'],
  [/^\.(?:rtt|delay|latency)-max$/u, 'max-latency'],
];

const RULES_BY_KIND: ReadonlyMap<string, Rules> = new Map<string, Rules>([
  ...['icmp', 'udp', 'path', 'tcp', 'http', 'dns', 'command'].map((kind) => [kind, PROBE_RULES] as const),
  ['matrix', [[/./u, 'ok']]],
  ['traffic', [[/^\.(?:rate|storm-rate|overflow)(?:\[|$)/u, 'rate']]],
  [
    'ledger',
    [
      ...PROBE_RULES,
      [/^\.writes$/u, 'per-second'],
      [/^\.outage\[/u, 'outage'],
      [/^\.lost$/u, 'dated-total'],
      [/^\.(?:acked|lost-span|recovered|duplicated|reordered|stale|linearizable)$/u, 'total'],
    ],
  ],
]);

/**
 * Returns the timing of a signal in a log of an earlier release, which did not declare it.
 * @param name The part of the signal's path after its observer or flow, such as '.loss'.
 */
export function findOldTiming(sourceKind: string, name: string): TimingKind | undefined {
  return RULES_BY_KIND.get(sourceKind)?.find(([pattern]) => pattern.test(name))?.[1];
}
