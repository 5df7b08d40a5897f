import type { TimeSpan } from '../../../base/collections/time-span.ts';
import { MAX_SETTLING_NS, MIN_STABLE_BEFORE_EVENT_NS, MIN_SUSTAINED_CONVERGENCE_NS } from '../bounds/assumptions.ts';

/**
 * For a window that did not converge, returns whether it merely ended too early: the network had recovered, but had not
 * been stable for long enough yet. Returns false for a network that is still broken or that oscillates.
 * @param changesNs The times of the changes, in order. A problem that lasts to the end of the window counts as a change
 * at its end.
 * @param wasDelivered Whether the packets after the last change are known to have arrived before the window ended.
 */
export function isConvergenceCutShort(
  changesNs: readonly number[],
  window: TimeSpan,
  endNs: number,
  wasDelivered = false,
): boolean {
  const lastNs = changesNs.at(-1);
  if (lastNs === undefined) return false;
  const settlingSinceNs = changesNs.findLast(
    (ns, i) => ns - (changesNs[i - 1] ?? -Infinity) >= MIN_SUSTAINED_CONVERGENCE_NS,
  );
  if (lastNs - (settlingSinceNs ?? lastNs) > MAX_SETTLING_NS) return false;
  const stableForNs = window.toNs - lastNs;
  return window.toNs >= endNs || wasDelivered ? stableForNs > 0 : stableForNs >= MIN_STABLE_BEFORE_EVENT_NS;
}
