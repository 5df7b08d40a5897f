import { maxOf, unique } from '../../../base/collections/lists.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import type { PlannedCheck } from '../../../experiment/plan/plan.ts';
import { evaluate } from '../../../input/scenario/expression/evaluate.ts';
import type { SignalValue } from '../../../model/signal/expression.ts';
import { findLastIndexAtOrBefore } from '../../../base/collections/partition-point.ts';
import type { CheckContext } from '../../check/check-context.ts';
import { getSignalValueAt, type SignalHistory } from '../../check/log/signal-history.ts';
import { resolveBoundary } from '../../check/windows.ts';

/**
 * Returns the time at which the signals of a violation went wrong. This can be much earlier than the violation, because
 * violations are clipped to the check's window. For a check of one moment, it is the change that broke the limit, such
 * as the first increment of a counter that must stay 0. Otherwise it is the last change before the violation.
 */
export function findOnsetNs(
  violation: TimeSpan,
  blamedSignals: readonly SignalHistory[],
  planned: PlannedCheck | undefined,
  context: CheckContext,
): number {
  const changedNs =
    (planned?.form === 'that' ? findBreakingChangeNs(violation, blamedSignals, planned, context) : undefined) ??
    maxOf(blamedSignals.map(({ fromNs }) => fromNs[findLastIndexAtOrBefore(fromNs, violation.fromNs)] ?? 0));
  return changedNs > 0 ? changedNs : violation.fromNs;
}

/** Returns the first change since which a check would have failed, or undefined if it would never have passed. */
function findBreakingChangeNs(
  { fromNs, toNs }: TimeSpan,
  blamedSignals: readonly SignalHistory[],
  planned: PlannedCheck,
  context: CheckContext,
): number | undefined {
  if (fromNs !== toNs) return undefined;
  const changesNs = unique([0, ...blamedSignals.flatMap((history) => history.fromNs)])
    .filter((ns) => ns >= 0 && ns <= toNs)
    .sort((a, b) => a - b);
  const lastPass = changesNs.findLastIndex((ns) => evaluateAt(planned, ns, context) === true);
  if (lastPass === -1) return undefined;
  return changesNs.slice(lastPass).find((ns) => evaluateAt(planned, ns, context) === false);
}

/** Evaluates a check as if its moment was `atNs`. A measure of an earlier moment keeps its value. */
function evaluateAt(planned: PlannedCheck, atNs: number, { histories, times }: CheckContext): SignalValue {
  if (!('measures' in planned)) {
    return evaluate(planned.expression, (path) => getSignalValueAt(histories.get(path), atNs));
  }
  return evaluate(planned.expression, (name) => {
    const measure = planned.measures[name];
    if (measure?.form !== 'value') return null;
    const moment = resolveBoundary(measure.window.to, times);
    if (!moment.found) return null;
    return evaluate(measure.expression, (path) => getSignalValueAt(histories.get(path), Math.min(atNs, moment.atNs)));
  });
}
