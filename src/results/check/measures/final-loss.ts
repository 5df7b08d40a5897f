import type { RunEvent } from '../../../model/events/events.ts';
import type { PlannedProbe } from '../../../experiment/plan/plan.ts';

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
  const paths = new Set(probes.filter(({ kind }) => kind === 'ledger').map(({ id }) => `${id}.lost`));
  if (paths.size === 0) return events;
  return events.map((event) =>
    event.type === 'signal' && paths.has(event.signal) && (event.since ?? event.t) >= endNs
      ? { ...event, since: endNs - 1 }
      : event,
  );
}
