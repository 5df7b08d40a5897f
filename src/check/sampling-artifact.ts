import { maxOf, unique } from '../collections/lists.ts';
import type { Expression } from '../scenario/expression/ast.ts';
import { getSignalPaths } from '../scenario/expression/evaluate.ts';
import type { CheckContext } from './check-context.ts';
import { getSignalResolutionNs, getSignalValueAt } from './signal-history.ts';
import { getResolutionNs, isWithinResolution, type TimeSpan } from './value-intervals.ts';

/**
 * Returns whether a span lies between the changes of different signals, and is shorter than their resolution. One event
 * may have caused both changes, and the signals only sampled it at different times.
 */
export function mayBeSamplingArtifact(span: TimeSpan, expression: Expression, { histories }: CheckContext): boolean {
  const findChanged = (atNs: number): readonly string[] =>
    getSignalPaths(expression).filter(
      (path) => getSignalValueAt(histories.get(path), atNs) !== getSignalValueAt(histories.get(path), atNs - 1),
    );
  const lengthNs = span.toNs - span.fromNs;
  if (!isWithinResolution(lengthNs, getResolutionNs(expression, histories))) return false;
  const changed = unique([...findChanged(span.fromNs), ...findChanged(span.toNs)]);
  const resolutions = changed.map((path) => getSignalResolutionNs(histories.get(path)));
  return changed.length > 1 && isWithinResolution(lengthNs, maxOf(resolutions));
}
