import type { PlannedProbe } from '../plan/plan.ts';
import type { RunEvent } from '../events/events.ts';
import type { RunTimes } from './run-times.ts';
import type { SignalGap } from './signal-history.ts';

/** A probe collects its results for up to this long before it reports them. */
const REPORT_PERIOD_NS = 1e9;

/**
 * Returns the periods for which probes had not reported yet when a run ended early. A loss shows only after the probe's
 * timeout, so the last value of a signal is not valid for these periods. A run that ends normally waits for these
 * results.
 */
export function findPendingResultGaps(
  probes: readonly PlannedProbe[],
  events: readonly RunEvent[],
  { ready, reason, endNs }: RunTimes,
): readonly SignalGap[] {
  if (!ready || reason === 'completed') return [];
  if (events.some((event) => event.type === 'phase' && event.phase === 'settled')) return [];
  return probes.map(({ id, params }) => {
    const { timeout } = params as { readonly timeout?: unknown };
    const waitNs = REPORT_PERIOD_NS + (typeof timeout === 'number' ? timeout : 0);
    return { source: id, fromNs: endNs - waitNs, toNs: endNs + 1 };
  });
}
