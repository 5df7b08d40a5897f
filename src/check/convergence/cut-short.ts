import type { TimeSpan } from '../value-intervals.ts';
import { MIN_SUSTAINED_CONVERGENCE_NS } from './convergence-events.ts';

/** Changes that continue for longer than this without a quiet period are an oscillation. */
const MAX_SETTLING_NS = 3 * MIN_SUSTAINED_CONVERGENCE_NS;
/** Packets that wait in a queue during a fault arrive when it heals, which looks like a recovery just before that event. */
const MIN_STABLE_BEFORE_EVENT_NS = 2e9;

/**
 * Returns whether the network had recovered when the window ended, so that only the quiet period is missing. Call it
 * for a window that did not converge. Returns false for a network that is still broken or that oscillates.
 * @param changesNs The times of the changes, in order. A problem that lasts to the end of the window counts as a change
 * at its end.
 */
export function isConvergenceCutShort(
  changesNs: readonly number[],
  window: TimeSpan,
  endNs: number,
): boolean {
  const lastNs = changesNs.at(-1);
  if (lastNs === undefined) return false;
  const settlingSinceNs = changesNs.findLast(
    (ns, i) => ns - (changesNs[i - 1] ?? -Infinity) >= MIN_SUSTAINED_CONVERGENCE_NS,
  );
  if (lastNs - (settlingSinceNs ?? lastNs) > MAX_SETTLING_NS) return false;
  const stableForNs = window.toNs - lastNs;
  return window.toNs >= endNs ? stableForNs > 0 : stableForNs >= MIN_STABLE_BEFORE_EVENT_NS;
}
