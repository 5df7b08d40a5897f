import { getSignalValueAt, type SignalHistory } from '../../../results/check/log/signal-history.ts';
import { unique } from '../../../base/collections/lists.ts';
import type { Topology, TopologyLink } from '../../../model/topology/topology.ts';
import { NS_PER_MS } from '../../../input/scenario/units.ts';
import { listLinksBetween } from '../lab/cabling.ts';
import { STATE_OBSERVER } from '../lab/survey.ts';
import type { ReviewRunner } from '../review-runner.ts';
import { toDuration } from '../sampling/lab-experiment.ts';
import { toProbeSettings, type Ping } from './candidate-pings.ts';

export interface TracedPing extends Ping {
  readonly isAnswered: boolean;
  /** True if packets are lost without any failure. */
  readonly isLossy: boolean;
  /** The links that its requests or replies cross. */
  readonly links: readonly TopologyLink[];
}

const MAX_LINKS = 40;
const RATE = '10/s';
const BASELINE_MS = 12_000;
/** A probe gives one round-trip time for each whole second, and a delay of this length contains one of those. */
const DELAYED_MS = 2000;
const STEP_MS = DELAYED_MS + 250;
/** Too short for a routing protocol to react. */
const DELAY_MS = 30;

/**
 * Finds the path of each ping by delaying one link after the other. Unlike routing tables, the round-trip time also shows
 * the path through bridges, tunnels, VRFs and equal-cost routes.
 */
export function tracePings(
  runner: ReviewRunner,
  topology: Topology,
  pings: readonly Ping[],
  warmupMs: number,
): Promise<readonly TracedPing[]> {
  const likely = pings.flatMap(({ from, target }) => listLinksBetween(topology, from, target));
  const links = unique([...likely, ...topology.links]).slice(0, MAX_LINKS);
  const getStartMs = (step: number): number => BASELINE_MS + step * STEP_MS;
  const draft = {
    name: 'paths',
    observe: STATE_OBSERVER,
    probes: Object.fromEntries(pings.map((ping, i) => [`ping${i}`, { icmp: toProbeSettings(ping, RATE) }])),
    ready: { that: ['state.known'], hold: toDuration(warmupMs), within: toDuration(2 * warmupMs) },
    timeline: links.map(({ id }, step) => ({
      id: `delay${step}`,
      at: toDuration(getStartMs(step)),
      for: toDuration(DELAYED_MS),
      impair: { link: id, delay: toDuration(DELAY_MS) },
    })),
    recovery: '2s',
  };
  return runner.run('new', draft, ({ signals: { histories } }) =>
    pings.map((ping, i) => {
      const [answered, rtt] = ['answered', 'rtt'].map((signal) => histories.get(`ping${i}.${signal}`));
      const usual = listValues(rtt, 0, BASELINE_MS).filter((value) => typeof value === 'number');
      const medianNs = usual.sort((a, b) => a - b)[Math.floor(usual.length / 2)] ?? Infinity;
      const isDelayed = (step: number): boolean =>
        Number(getSignalValueAt(rtt, (getStartMs(step) + DELAYED_MS) * NS_PER_MS)) >
        medianNs + 0.75 * DELAY_MS * NS_PER_MS;
      const answers = listValues(answered, 0, BASELINE_MS);
      const isAnswered = answers.includes(true);
      return {
        ...ping,
        isAnswered,
        isLossy: isAnswered && answers.includes(false),
        links: links.filter((_, step) => isDelayed(step)),
      };
    }),
  );
}

/** Lists the values that a signal had in a period. */
function listValues(history: SignalHistory | undefined, fromMs: number, toMs: number): SignalHistory['values'] {
  const { values = [], fromNs = [] } = history ?? {};
  return values.filter((_, i) => fromNs[i]! < toMs * NS_PER_MS && (fromNs[i + 1] ?? Infinity) > fromMs * NS_PER_MS);
}
