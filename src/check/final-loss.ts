import type { RunEvent } from '../events/events.ts';
import type { PlannedProbe } from '../plan/plan.ts';

/**
 * Dates the final `lost` count of each ledger early enough that it is certain at the end of the run. The log dates the
 * count from the first lost record. That record can be later than the end, because the clients keep writing until all
 * probes have their results.
 */
export function backdateFinalLoss(
  probes: readonly PlannedProbe[],
  events: readonly RunEvent[],
  endNs: number,
): readonly RunEvent[] {
  const latestNs = new Map(probes.filter(({ kind }) => kind === 'ledger').map(({ id }) => [`${id}.lost`, endNs]));
  if (latestNs.size === 0) return events;
  for (const event of events) {
    if (event.type === 'signal-declared' && latestNs.has(event.signal)) {
      latestNs.set(event.signal, endNs - event.resolutionNs);
    }
  }
  return events.map((event) => {
    if (event.type !== 'signal') return event;
    const since = latestNs.get(event.signal);
    return since !== undefined && since < (event.since ?? event.t) ? { ...event, since } : event;
  });
}
