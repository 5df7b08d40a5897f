import { sumBy } from '../collections/lists.ts';
import type { Expression } from '../scenario/expression/ast.ts';
import { getSignalPaths } from '../scenario/expression/evaluate.ts';
import { getObservedIntervals, type CheckContext } from './check-context.ts';
import { getSignalResolutionNs } from './signal-history.ts';
import { getResolutionNs, spansWhere, totalNs, type TimeSpan } from './value-intervals.ts';

/**
 * Returns how long an expression may be unknown without affecting a result. Each signal may be unknown for its own
 * resolution, so a slow signal does not excuse a gap in a fast one. The window must keep one full sampling interval of
 * data.
 * @param gaps The periods of the window in which the expression has no value.
 */
export function getToleratedGapNs(
  expression: Expression,
  context: CheckContext,
  window: TimeSpan,
  gaps: readonly TimeSpan[],
): number {
  const coarsestNs = getResolutionNs(expression, context.histories);
  let toleratedNs = Math.min(coarsestNs, Math.max(0, window.toNs - window.fromNs - coarsestNs));
  for (const path of getSignalPaths(expression)) {
    const resolutionNs = getSignalResolutionNs(context.histories.get(path));
    if (resolutionNs >= toleratedNs) continue;
    const signal: Expression = { type: 'signal', path, offset: 0, length: 0 };
    const getUnknownNs = (gap: TimeSpan): number =>
      totalNs(spansWhere(getObservedIntervals(signal, context, gap), (value) => value === null));
    if (sumBy(gaps, getUnknownNs) > resolutionNs) toleratedNs = resolutionNs;
  }
  return toleratedNs;
}

/** Returns whether the periods in which an expression has no value are too long to ignore. */
export function exceedsToleratedGap(
  expression: Expression,
  context: CheckContext,
  window: TimeSpan,
  gaps: readonly TimeSpan[],
): boolean {
  return totalNs(gaps) > getToleratedGapNs(expression, context, window, gaps);
}
