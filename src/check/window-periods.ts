import { maxOf } from '../collections/lists.ts';
import type { PlannedWindow } from '../plan/plan.ts';
import type { Expression } from '../scenario/expression/ast.ts';
import { getSignalPaths } from '../scenario/expression/evaluate.ts';
import {
  describeRunEnd,
  explainMissingData,
  getProbeTimeoutNs,
  getStalenessNs,
  type CheckContext,
} from './check-context.ts';
import type { RunTimes } from './run-times.ts';
import { getSignalOwner, getSignalResolutionNs } from './signal-history.ts';
import { getResolutionNs, type TimeSpan } from './value-intervals.ts';
import { resolveWindow } from './windows.ts';

/** A part of a window in which an expression is evaluated. */
export interface WindowPeriod extends TimeSpan {
  /** The period with its margins, in which the signals may still or already show the effect of a fault. */
  readonly outer: TimeSpan;
}

export type WindowPeriods =
  | {
      readonly found: true;
      /** The whole window, including the time between the periods. */
      readonly span: TimeSpan;
      /** Sorted, disjoint and never empty. */
      readonly periods: readonly WindowPeriod[];
      /** Set if the periods lack the time after the last fault, so they cannot prove that a state never occurs. */
      readonly incompleteReason?: string | undefined;
    }
  | { readonly found: false; readonly reason: string };

/** Resolves a window to its periods. Only `while no fault is active` can have more than one. */
export function resolvePeriods(window: PlannedWindow, expression: Expression, context: CheckContext): WindowPeriods {
  const resolved = resolveWindow(window, context.times);
  if (!resolved.found) return resolved;
  const span = { fromNs: resolved.fromNs, toNs: resolved.toNs };
  if (window.graceNs === undefined) return { found: true, span, periods: [{ ...span, outer: span }] };

  const { graceNs } = window;
  const resolutionNs = getResolutionNs(expression, context.histories);
  const afterFaultNs = Math.max(graceNs + resolutionNs, getAftereffectNs(expression, context));
  // A probe's signals refer to the send time, so a fault can drop a request that was sent up to one timeout earlier.
  const beforeFaultNs = getProbeTimeoutNs(expression, context) + resolutionNs;
  const stalenessNs = getStalenessNs(expression, context);
  const periods = listFaultFreeSpans(context.times).flatMap(({ fromNs, toNs }): WindowPeriod[] => {
    const [followsFault, precedesFault] = [fromNs > span.fromNs, toNs < span.toNs];
    const period = {
      fromNs: followsFault ? fromNs + afterFaultNs : fromNs,
      toNs: precedesFault ? toNs - beforeFaultNs : toNs,
      outer: { fromNs: followsFault ? fromNs + graceNs : fromNs, toNs },
    };
    return period.toNs > period.fromNs && toNs - fromNs >= stalenessNs ? [period] : [];
  });
  const last = periods.at(-1);
  if (last === undefined) return { found: false, reason: 'no period without a fault was long enough to evaluate' };
  return { found: true, span, periods, incompleteReason: explainUnobservedEnd(last, expression, context) };
}

/** Returns whether the value at the start of a period may have been sampled before it. A margin rules that out. */
export function mayStartStale({ fromNs, outer }: WindowPeriod): boolean {
  return fromNs === outer.fromNs;
}

/** Returns the periods from t = 0 to the end of the run in which no fault was active. */
function listFaultFreeSpans({ steps, endNs }: RunTimes): readonly TimeSpan[] {
  const active = [...steps.values()].flatMap((step) => (step.isFault ? step.active : []));
  const spans: TimeSpan[] = [];
  let fromNs = 0;
  for (const fault of active.sort((a, b) => a.fromNs - b.fromNs)) {
    spans.push({ fromNs, toNs: Math.min(fault.fromNs, endNs) });
    fromNs = Math.max(fromNs, fault.toNs);
  }
  return [...spans, { fromNs, toNs: endNs }].filter((span) => span.toNs > span.fromNs);
}

/** The sampling intervals of a signal vary slightly. */
const INTERVAL_TOLERANCE_FACTOR = 1.01;

/** The probe signals that summarize a whole sampling interval, and keep that value for the next interval. */
const AVERAGED_PROBE_SIGNAL = /\.(?:loss|rtt|delay|latency)\b/u;

/** Returns how long after the end of a fault an expression may still show data from the time of the fault. */
function getAftereffectNs(expression: Expression, { histories, lags }: CheckContext): number {
  const times = getSignalPaths(expression).map((path) => {
    const intervalNs = getSignalResolutionNs(histories.get(path));
    const isAveraged = lags.has(`${getSignalOwner(path)}.ok`) && AVERAGED_PROBE_SIGNAL.test(path);
    return Math.round(intervalNs * INTERVAL_TOLERANCE_FACTOR) + (lags.get(path) ?? (isAveraged ? intervalNs : 0));
  });
  return Math.max(0, maxOf(times));
}

/** Explains why the time after the last fault and its grace period was not observed. Returns undefined if it was. */
function explainUnobservedEnd(last: WindowPeriod, expression: Expression, context: CheckContext): string | undefined {
  const { times, histories } = context;
  if (times.recoveryFromNs === null) return `${describeRunEnd(times)} before the end of the timeline`;
  if (last.toNs < times.endNs || last.toNs - last.fromNs < getResolutionNs(expression, histories)) {
    return `${describeRunEnd(times)} too soon after the last fault and its grace period`;
  }
  const missing = explainMissingData(expression, context, last);
  return missing && `after the last fault, ${missing}`;
}
