import { maxOf } from '../../../base/collections/lists.ts';
import type { PlannedStep, PlannedWindow, WindowBoundary } from '../plan.ts';

/** The name that scenarios use for the latest start and the latest end of the injected faults. */
export const LAST_FAULT_NAME = 'last-fault';

/** The `of` of such a boundary in a plan. It has a space, so it differs from a step whose ID is `last-fault`. */
export const LAST_FAULT = 'last fault';

/** Returns the boundary from which a window lasts until the end of the run, if that boundary follows the last fault. */
export function findQuietStart({ from, to, graceNs }: PlannedWindow): WindowBoundary | undefined {
  if (graceNs !== undefined) return { of: LAST_FAULT, edge: 'end', offsetNs: graceNs };
  const endsWithRun = to.edge === 'end' && (to.of === 'run' || to.of === 'recovery');
  return from.of === LAST_FAULT && endsWithRun ? from : undefined;
}

/**
 * Returns the latest time of the steps with faults, or undefined if none has a time.
 * @param getTimeNs Returns undefined for a step that is not injected.
 */
export function findLastFaultNs(
  steps: readonly PlannedStep[],
  getTimeNs: (step: PlannedStep) => number | undefined,
): number | undefined {
  const times = steps.flatMap((step) => (step.act === undefined ? (getTimeNs(step) ?? []) : []));
  return times.length === 0 ? undefined : maxOf(times);
}
