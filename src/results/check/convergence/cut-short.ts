import type { TimeSpan } from '../../../base/collections/time-span.ts';
import { MIN_SUSTAINED_CONVERGENCE_NS } from './convergence-events.ts';

// docs/reference/protocols.md lists these thresholds under their quoted names.
/** "Oscillation": changes that continue for longer than this without a pause of 5 s do not settle. */
const MAX_SETTLING_NS = 3 * MIN_SUSTAINED_CONVERGENCE_NS;
/**
 * "Late recovery": how long the network must be stable before the next event to count as recovered. Packets that are
 * queued during a fault arrive when it is cleared. They are dated by send time, so they can look like a short recovery
 * before that event.
 */
const MIN_STABLE_BEFORE_EVENT_NS = 2e9;

/**
 * For a window that did not converge, returns whether it merely ended too early: the network had recovered, but had not
 * been stable for long enough yet. Returns false for a network that is still broken or that oscillates.
 * @param changesNs The times of the changes, in order. A problem that lasts to the end of the window counts as a change
 * at its end.
 */
export function isConvergenceCutShort(changesNs: readonly number[], window: TimeSpan, endNs: number): boolean {
  const lastNs = changesNs.at(-1);
  if (lastNs === undefined) return false;
  const settlingSinceNs = changesNs.findLast(
    (ns, i) => ns - (changesNs[i - 1] ?? -Infinity) >= MIN_SUSTAINED_CONVERGENCE_NS,
  );
  if (lastNs - (settlingSinceNs ?? lastNs) > MAX_SETTLING_NS) return false;
  const stableForNs = window.toNs - lastNs;
  return window.toNs >= endNs ? stableForNs > 0 : stableForNs >= MIN_STABLE_BEFORE_EVENT_NS;
}
