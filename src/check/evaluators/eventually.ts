import type { TimeSpan } from '../../collections/time-span.ts';
import type { PlannedCheck } from '../../plan/plan.ts';
import { evaluate } from '../../scenario/expression/evaluate.ts';
import { getLastTimeBeforeNs } from '../bounds/assumptions.ts';
import { atMost, countPossibleStarts, type Bounds } from '../bounds/quantities.ts';
import { getSlowestNs, getStalenessNs } from '../bounds/signal-log.ts';
import { readSnapshot } from '../bounds/snapshot.ts';
import { readMoment, readTruth, type Truth } from '../bounds/truth.ts';
import {
  inconclusiveFinding,
  describeUnobservedTime,
  explainMissingData,
  type CheckContext,
  type CheckFinding,
} from '../check-context.ts';
import { toConditionSubject } from '../explain/condition-subject.ts';
import { explainTiming, explainTooClose } from '../explain/explain-doubt.ts';
import { explainSilence } from '../explain/explain-silence.ts';
import { explainMissingFailover } from './failover.ts';
import { findFaultBoundaryAt, findNextFaultBoundary } from '../log/run-times.ts';
import { resolveBoundary } from '../windows.ts';
import { formatNs } from '../format.ts';

type EventuallyCheck = Extract<PlannedCheck, { form: 'eventually' }>;

/**
 * Evaluates `eventually: EXPR`. The condition must become true at most `within` after a boundary (such as the start or
 * end of a step), and stay true for `hold`. A value that was already true before the boundary counts only if it stays
 * true for both `within` and `hold`.
 */
export function evaluateEventually(check: EventuallyCheck, context: CheckContext): CheckFinding {
  const { expression, withinNs, holdNs } = check;
  const boundary = resolveBoundary(check.of, context.times);
  if (!boundary.found) return inconclusiveFinding(boundary.reason);
  const { endNs } = context.times;
  const fromNs = boundary.atNs;
  if (fromNs >= endNs) return inconclusiveFinding('the run ended before this check could start');
  const deadlineNs = fromNs + withinNs;
  const window = { fromNs, toNs: Math.min(deadlineNs + holdNs, endNs) };
  const noDataReason = explainMissingData(expression, context, window);
  if (noDataReason !== undefined) return inconclusiveFinding(noDataReason, window);

  const keptNs = Math.max(withinNs, holdNs, getStalenessNs(expression, context));
  const toNs = Math.max(endNs, deadlineNs + holdNs, fromNs + keptNs);
  const truth = readTruth(expression, true, { fromNs, toNs }, context);
  const wasTrue = readEarlierValue(check, fromNs, context);
  const firstHeld = getFirstHeld(truth, { fromNs, holdNs, keptNs, wasTrue });
  const [first] = truth.seen;
  const stale = wasTrue === true && firstHeld.seen > 0 && first?.fromNs === fromNs ? first : undefined;
  const resolutionNs = getSlowestNs(expression, context);
  const doubts = truth.doubts.filter((doubt) => doubt.fromNs <= fromNs + Math.max(keptNs, withinNs + holdNs));
  const hasGaps = doubts.some(({ cause }) => cause !== 'timing');

  const explainDoubt = (): string => {
    if (hasGaps)
      return `the condition may have been true while there was no data${explainSilence(expression, doubts, context)}`;
    const unordered = doubts.find(({ signals }) => signals.length > 1);
    if (unordered !== undefined) return explainTiming(unordered, expression, context);
    if (firstHeld.high - firstHeld.low <= 2 * resolutionNs) return explainTooClose(firstHeld, withinNs, resolutionNs);
    return wasTrue === false
      ? `the condition stayed true for about as long as 'hold', within the signal's resolution (${formatNs(resolutionNs)})`
      : `the condition may already have been true before the window, and did not certainly stay true for ${formatNs(keptNs)}`;
  };
  const verdict = atMost(firstHeld, withinNs);
  const recovery = { fromNs, recoveredNs: fromNs + firstHeld.high, minStableNs: 0 };
  const doubt = {
    pass: () => (firstHeld.high > 0 ? explainMissingFailover(check, recovery, context) : undefined),
    fail: () => (wasTrue === true ? explainEndedOldValue(check, truth.may[0], fromNs, context) : undefined),
    inconclusive: explainDoubt,
  }[verdict]();
  const outcome = doubt === undefined ? verdict : 'inconclusive';
  const observed = Number.isFinite(firstHeld.seen) ? firstHeld.seen : null;
  const unobserved = describeUnobservedTime({ fromNs, toNs: deadlineNs + holdNs }, context);
  const violation = { fromNs: stale?.toNs ?? fromNs, toNs: Math.min(fromNs + (observed ?? withinNs), endNs) };
  return {
    outcome,
    observed: formatObserved(check, observed, stale, truth, hasGaps && verdict === 'inconclusive'),
    margin: observed === null ? null : { of: 'within', unit: 'ns', value: withinNs - observed },
    notes: doubt === undefined ? [] : [doubt, unobserved].filter((note) => note !== ''),
    window,
    violations: outcome === 'fail' ? [violation] : [],
    unknownNs: 0,
    budget: [{ of: 'within', unit: 'ns', observed, allowed: withinNs, resolution: resolutionNs }],
  };
}

/** Returns whether the condition was true just before the boundary, or null if that is not known. */
function readEarlierValue({ expression }: EventuallyCheck, atNs: number, context: CheckContext): boolean | null {
  const boundary = findFaultBoundaryAt(context.times, atNs);
  const before = boundary && readSnapshot(expression, getLastTimeBeforeNs(boundary), context);
  const [value, ...others] =
    before === undefined
      ? readMoment(expression, atNs - 1, context).possible
      : [evaluate(before.expression, before.lookUp)];
  return others.length === 0 && typeof value === 'boolean' ? value : null;
}

interface HoldRule {
  readonly fromNs: number;
  readonly holdNs: number;
  /** How long a value from before the boundary must last. */
  readonly keptNs: number;
  readonly wasTrue: boolean | null;
}

/** Returns the time until the first true period that counts. It is infinite if there is none. */
function getFirstHeld({ may, extent, seen, doubts }: Truth, rule: HoldRule): Bounds {
  const { fromNs, holdNs, keptNs, wasTrue } = rule;
  /** @param newFromNs The periods that start earlier are the old value. */
  const findFirst = (spans: readonly TimeSpan[], newFromNs: number): number => {
    for (const span of spans) {
      const startNs = span.toNs >= fromNs + keptNs ? span.fromNs : Math.max(span.fromNs, newFromNs);
      if (span.toNs - startNs >= Math.max(1, holdNs)) return startNs - fromNs;
    }
    return Infinity;
  };
  const getOldValueEndNs = ([first]: readonly TimeSpan[]): number => (first?.fromNs === fromNs ? first.toNs : fromNs);
  const oldEndNs = getOldValueEndNs(may);
  // Within the possible extent of the old value, a new period needs two changes.
  const restart = doubts.find(
    (doubt) => doubt.toNs <= oldEndNs && countPossibleStarts(doubt, true, doubt.toNs < oldEndNs) > 0,
  );
  return {
    low: findFirst(wasTrue === true ? may : extent.may, wasTrue === true ? (restart?.fromNs ?? oldEndNs) : fromNs),
    high: findFirst(extent.must, wasTrue === false ? fromNs : oldEndNs),
    seen: findFirst(seen, wasTrue === true ? getOldValueEndNs(seen) : fromNs),
  };
}

/** Explains why an old value that ended too soon does not fail the check. */
function explainEndedOldValue(
  { withinNs, holdNs }: EventuallyCheck,
  old: TimeSpan | undefined,
  fromNs: number,
  { times }: CheckContext,
): string | undefined {
  if (old?.fromNs !== fromNs || old.toNs - fromNs < holdNs) return undefined;
  const lasted = `the condition was already true before the window and stayed true for ${formatNs(old.toNs - fromNs)}`;
  if (old.toNs - fromNs >= withinNs) return `${lasted}, which is less than the signal's resolution`;
  const next = findNextFaultBoundary(times, fromNs);
  return next !== undefined && next.atNs <= old.toNs ? `${lasted}, but ${next.text} during that time` : undefined;
}

function formatObserved(
  check: EventuallyCheck,
  observed: number | null,
  stale: TimeSpan | undefined,
  { unknown, seen }: Truth,
  hasGaps: boolean,
): string {
  const { text, valueWhenMet, valueWhenUnmet } = toConditionSubject(check);
  const never =
    check.holdNs > 0 ? `never stayed ${valueWhenMet} for ${formatNs(check.holdNs)}` : `never became ${valueWhenMet}`;
  const caveat = hasGaps ? ' while it had a value' : '';
  if (stale !== undefined) {
    const next = unknown.some(({ fromNs }) => fromNs === stale.toNs) ? 'unknown' : valueWhenUnmet;
    const first = `${text} was still ${valueWhenMet} for the first ${formatNs(stale.toNs - stale.fromNs)}, then ${next}, and`;
    return observed === null
      ? `${first} ${never} again${caveat}`
      : `${first} ${valueWhenMet} again after ${formatNs(observed)}`;
  }
  if (observed === null) return `${text} ${never}${caveat}`;
  if (check.holdNs > 0 && (seen[0]?.toNs ?? 0) - (seen[0]?.fromNs ?? 0) < check.holdNs) {
    return `${text} first stayed ${valueWhenMet} for ${formatNs(check.holdNs)} after ${formatNs(observed)}`;
  }
  return observed === 0
    ? `${text} was ${valueWhenMet} from the start`
    : `${text} became ${valueWhenMet} after ${formatNs(observed)}`;
}
