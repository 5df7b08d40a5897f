import type { PlannedCheck } from '../plan/plan.ts';
import {
  inconclusiveFinding,
  getStalenessNs,
  describeUnobservedTime,
  explainMissingData,
  type CheckContext,
  type CheckFinding,
} from './check-context.ts';
import { toConditionSubject, describeConstantCondition } from './condition-subject.ts';
import type { BudgetUse } from './result.ts';
import { findNextFaultBoundary } from './run-times.ts';
import {
  isWithinResolution,
  getResolutionNs,
  spansWhere,
  getExpressionIntervals,
  totalNs,
  type Span,
} from './value-intervals.ts';
import { resolveBoundary } from './windows.ts';
import { formatTooCloseNote, formatNs } from './format.ts';

type BackCheck = Extract<PlannedCheck, { form: 'back' }>;

/** The observations from the check's boundary to the first fault start or end after the deadline. */
interface RecoveryObservation {
  readonly boundaryNs: number;
  readonly toNs: number;
  /** The event that ends the observed period, for example "step 'cut' started". */
  readonly until: string;
  readonly bad: readonly Span[];
  readonly unknown: readonly Span[];
  /** How long the condition must stay true to count as recovered. */
  readonly minStableNs: number;
}

/**
 * Evaluates `back: EXPR`. The condition must be true at most `within` after a boundary, and must stay true until the
 * next fault starts or ends. Its value at the boundary itself is ignored: the recovery time is the end of the last
 * outage.
 */
export function evaluateBack(check: BackCheck, context: CheckContext): CheckFinding {
  const boundary = resolveBoundary(check.of, context.times);
  if (!boundary.found) return inconclusiveFinding(boundary.reason);
  const { endNs } = context.times;
  if (boundary.atNs >= endNs)
    return inconclusiveFinding('the run ended before this check could start');
  const deadlineNs = boundary.atNs + check.withinNs;
  const next = findNextFaultBoundary(context.times, deadlineNs);
  const toNs = Math.min(next?.atNs ?? Infinity, endNs);
  const window = { fromNs: boundary.atNs, toNs };
  const noDataReason = explainMissingData(check.expression, context, window);
  if (noDataReason !== undefined) return inconclusiveFinding(noDataReason, window);

  const intervals = getExpressionIntervals(check.expression, context.histories, {
    ...window,
    endNs,
  });
  const observation: RecoveryObservation = {
    boundaryNs: boundary.atNs,
    toNs,
    until: toNs === next?.atNs ? next.text : 'the run ended',
    bad: spansWhere(intervals, (value) => value === false),
    unknown: spansWhere(intervals, (value) => value === null),
    minStableNs: Math.max(check.holdNs, getStalenessNs(check.expression, context)),
  };
  const last = observation.bad.at(-1);
  const isStillDown = last?.toNs === toNs;
  const use: BudgetUse = {
    of: 'within',
    unit: 'ns',
    observed: isStillDown ? null : (last?.toNs ?? boundary.atNs) - boundary.atNs,
    allowed: check.withinNs,
    resolution: getResolutionNs(check.expression, context.histories),
  };
  const conclusion = conclude(check, use, observation);
  const unobserved = describeUnobservedTime(
    { fromNs: boundary.atNs, toNs: deadlineNs + check.holdNs },
    context,
  );
  const needsNote = conclusion.outcome === 'inconclusive' && unobserved !== '';
  return {
    ...conclusion,
    notes: needsNote ? [...conclusion.notes, unobserved] : conclusion.notes,
    margin:
      use.observed === null
        ? null
        : { of: 'within', unit: 'ns', value: check.withinNs - use.observed },
    window,
    violations: conclusion.outcome === 'fail' ? observation.bad : [],
    unknownNs: totalNs(observation.unknown),
    budget: [use],
  };
}

function conclude(
  check: BackCheck,
  { observed, resolution }: BudgetUse,
  { boundaryNs, toNs, until, bad, unknown, minStableNs }: RecoveryObservation,
): Pick<CheckFinding, 'outcome' | 'observed' | 'notes'> {
  const { text, met, unmet } = toConditionSubject(check);
  const deadlineNs = boundaryNs + check.withinNs;
  const last = bad.at(-1);
  if (last !== undefined && observed === null) {
    const outage = `${text} had been ${unmet} for ${formatNs(toNs - last.fromNs)} when ${until}`;
    // The outage was still open when the observation ended, but the deadline had not passed yet.
    if (toNs <= deadlineNs) {
      return {
        outcome: 'inconclusive',
        observed: outage,
        notes: ['the run ended before the time limit, so recovery was not observed'],
      };
    }
    return { outcome: 'fail', observed: `did not recover: ${outage}`, notes: [] };
  }
  const recoveredNs = last?.toNs ?? boundaryNs;
  const description =
    last === undefined
      ? describeConstantCondition(text, met, totalNs(unknown) > resolution)
      : `recovered after ${formatNs(recoveredNs - boundaryNs)}`;
  const inconclusive = (note: string) =>
    ({ outcome: 'inconclusive', observed: description, notes: [note] }) as const;
  const margin = deadlineNs - recoveredNs;
  if (last !== undefined && isWithinResolution(margin, resolution)) {
    return inconclusive(formatTooCloseNote(margin, resolution));
  }
  if (margin < 0) return { outcome: 'fail', observed: description, notes: [] };
  const unknownNs = totalNs(unknown.filter((span) => span.toNs > deadlineNs));
  if (unknownNs > resolution)
    return inconclusive(`no data for ${formatNs(unknownNs)} after the time limit`);
  const stableNs = toNs - recoveredNs;
  if (toNs < deadlineNs || stableNs < minStableNs) {
    const needed =
      stableNs < minStableNs
        ? `it must last at least ${formatNs(minStableNs)}`
        : 'it must last until the time limit';
    return inconclusive(
      `the recovery was observed for only ${formatNs(stableNs)} before ${until}, but ${needed}`,
    );
  }
  return { outcome: 'pass', observed: description, notes: [] };
}
