/** Lists the signals that summarize a period, because stored logs do not mark them. */
import { NS_PER_S } from '../../scenario/units.ts';
import type { SignalPlanContext } from '../plan-context.ts';

/** These patterns match the part of a path after the name of the probe's flow or of the `traffic` observer. */
export const PER_SECOND_SIGNAL = /^\.(?:loss|writes|(?:rtt|delay|latency)(?:-max)?)$/u;
export const TRAFFIC_RATE_SIGNAL = /^\.(?:rate|storm-rate|overflow)(?:\[|$)/u;

/** A per-second signal describes a single request if its probe sends at most one a second. */
export function isSingleRequestSignal(name: string, intervalNs: number): boolean {
  return PER_SECOND_SIGNAL.test(name) && name !== '.writes' && intervalNs >= NS_PER_S;
}

export function isAverage(path: string, { scenario: { data }, signals }: SignalPlanContext): boolean {
  const [owner = ''] = path.split('.', 1);
  if (!Object.hasOwn(data.probes ?? {}, owner)) {
    return 'traffic' in (data.observe?.[owner] ?? {}) && TRAFFIC_RATE_SIGNAL.test(path.slice(owner.length));
  }
  const name = path.slice(path.lastIndexOf('.'));
  const answered = signals.get(`${path.slice(0, -name.length)}.answered`) ?? signals.get(path);
  return (
    answered !== undefined && PER_SECOND_SIGNAL.test(name) && !isSingleRequestSignal(name, answered.resolutionNs ?? 0)
  );
}
