import type { PlannedCheck } from '../plan/plan.ts';
import {
  inconclusiveFinding,
  getObservedIntervals,
  getProbeTimeoutNs,
  getStalenessNs,
  describeUnobservedTime,
  explainMissingData,
  type CheckContext,
  type CheckFinding,
} from './check-context.ts';
import { toConditionSubject, describeConstantCondition } from './condition-subject.ts';
import type { BudgetUsage } from './result.ts';
import { findNextFaultBoundary } from './run-times.ts';
import { exceedsToleratedGap } from './tolerated-gap.ts';
import { isWithinResolution, getResolutionNs, spansWhere, totalNs, type TimeSpan } from './value-intervals.ts';
import { resolveBoundary } from './windows.ts';
import { formatTooCloseNote, formatNs } from './format.ts';

type BackCheck = Extract<PlannedCheck, { form: 'back' }>;

/**
 * The observed period of a recovery check. It begins at the check's boundary. It ends when a fault first starts or ends
 * after the deadline, or when the run ends.
 */
interface RecoveryObservation {
  readonly boundaryNs: number;
  readonly toNs: number;
  /** The event that ends the observed period, for example "step 'cut' started". */
  readonly endDescription: string;
  readonly outages: readonly TimeSpan[];
  readonly unknownSpans: readonly TimeSpan[];
  /** Returns whether these unknown periods are too long to ignore in this span. */
  readonly isTooLong: (span: TimeSpan, gaps: readonly TimeSpan[]) => boolean;
  /** How long the condition must stay true to count as recovered. */
  readonly minStableNs: number;
  /**
   * The probe timeout if the observed period ends with the end of a fault, and otherwise 0. Requests that were sent
   * this close to the end may have been answered only because the fault was cleared.
   */
  readonly lateAnswerNs: number;
  /**
   * The probe timeout if the observed period ends with the start of a fault, and otherwise 0. Requests that were sent
   * this close to the end may have been lost only because of that fault.
   */
  readonly inFlightNs: number;
}

/**
 * Evaluates a recovery check, `back: EXPR`. The condition must be true at most `within` after a boundary (such as the
 * start or end of a step), and must stay true until the next fault starts or ends. Its value at the boundary itself is
 * ignored: the recovery time is the end of the last outage.
 */
export function evaluateBack(check: BackCheck, context: CheckContext): CheckFinding {
  const boundary = resolveBoundary(check.of, context.times);
  if (!boundary.found) return inconclusiveFinding(boundary.reason);
  const { endNs } = context.times;
  if (boundary.atNs >= endNs) return inconclusiveFinding('the run ended before this check could start');
  const deadlineNs = boundary.atNs + check.withinNs;
  const nextBoundary = findNextFaultBoundary(context.times, deadlineNs);
  const toNs = Math.min(nextBoundary?.atNs ?? Infinity, endNs);
  const window = { fromNs: boundary.atNs, toNs };
  const noDataReason = explainMissingData(check.expression, context, window);
  if (noDataReason !== undefined) return inconclusiveFinding(noDataReason, window);

  const intervals = getObservedIntervals(check.expression, context, window);
  const timeoutNs = toNs === nextBoundary?.atNs ? getProbeTimeoutNs(check.expression, context) : 0;
  const observation: RecoveryObservation = {
    boundaryNs: boundary.atNs,
    toNs,
    endDescription: toNs === nextBoundary?.atNs ? nextBoundary.text : 'the run ended',
    outages: spansWhere(intervals, (value) => value === false),
    unknownSpans: spansWhere(intervals, (value) => value === null),
    isTooLong: (span, gaps) => exceedsToleratedGap(check.expression, context, span, gaps),
    minStableNs: Math.max(check.holdNs, getStalenessNs(check.expression, context)),
    lateAnswerNs: nextBoundary?.isEnd === true ? timeoutNs : 0,
    inFlightNs: nextBoundary?.isEnd === false ? timeoutNs : 0,
  };
  const lastOutage = observation.outages.at(-1);
  const isStillDown = lastOutage?.toNs === toNs;
  const usage: BudgetUsage = {
    of: 'within',
    unit: 'ns',
    observed: isStillDown ? null : (lastOutage?.toNs ?? boundary.atNs) - boundary.atNs,
    allowed: check.withinNs,
    resolution: getResolutionNs(check.expression, context.histories),
  };
  const conclusion = decideOutcome(check, usage, observation);
  const unobserved = describeUnobservedTime({ fromNs: boundary.atNs, toNs: deadlineNs + check.holdNs }, context);
  const needsNote = conclusion.outcome === 'inconclusive' && unobserved !== '';
  return {
    ...conclusion,
    notes: needsNote ? [...conclusion.notes, unobserved] : conclusion.notes,
    margin: usage.observed === null ? null : { of: 'within', unit: 'ns', value: check.withinNs - usage.observed },
    window,
    violations: conclusion.outcome === 'fail' ? observation.outages : [],
    unknownNs: totalNs(observation.unknownSpans),
    budget: [usage],
  };
}

function decideOutcome(
  check: BackCheck,
  { observed, resolution }: BudgetUsage,
  {
    boundaryNs,
    toNs,
    endDescription,
    outages,
    unknownSpans,
    isTooLong,
    minStableNs,
    lateAnswerNs,
    inFlightNs,
  }: RecoveryObservation,
): Pick<CheckFinding, 'outcome' | 'observed' | 'notes'> {
  const { text, valueWhenMet, valueWhenUnmet } = toConditionSubject(check);
  const deadlineNs = boundaryNs + check.withinNs;
  const lastOutage = outages.at(-1);
  if (lastOutage !== undefined && observed === null) {
    // The outage may have begun before the observation.
    const length = `${lastOutage.fromNs === boundaryNs ? 'at least ' : ''}${formatNs(toNs - lastOutage.fromNs)}`;
    const outage = `${text} had been ${valueWhenUnmet} for ${length} when ${endDescription}`;
    // The outage was still open when the observation ended, but the deadline had not passed yet.
    if (toNs <= deadlineNs) {
      return {
        outcome: 'inconclusive',
        observed: outage,
        notes: ['the run ended before the time limit, so recovery was not observed'],
      };
    }
    const wasInFlight = lastOutage.fromNs > Math.max(deadlineNs, toNs - inFlightNs);
    if (wasInFlight && (outages.at(-2)?.toNs ?? boundaryNs) <= deadlineNs) {
      const note =
        'the next fault may have dropped requests that were still in flight. Test the two faults in separate runs';
      return { outcome: 'inconclusive', observed: outage, notes: [note] };
    }
    return { outcome: 'fail', observed: `did not recover: ${outage}`, notes: [] };
  }
  const recoveredNs = lastOutage?.toNs ?? boundaryNs;
  const recoveredSpan = { fromNs: recoveredNs, toNs };
  const lateGaps = unknownSpans.filter((span) => span.toNs > deadlineNs);
  // However short such a gap is, the condition was not seen to be true by the deadline.
  const gapOverDeadline = lateGaps.find((span) => span.fromNs === recoveredNs);
  const description =
    lastOutage === undefined
      ? describeConstantCondition(
          text,
          valueWhenMet,
          gapOverDeadline !== undefined || isTooLong(recoveredSpan, unknownSpans),
        )
      : `recovered after ${formatNs(recoveredNs - boundaryNs)}`;
  const inconclusive = (note: string) => ({ outcome: 'inconclusive', observed: description, notes: [note] }) as const;
  const margin = deadlineNs - recoveredNs;
  if (lastOutage !== undefined && isWithinResolution(margin, resolution)) {
    return inconclusive(formatTooCloseNote(margin, resolution));
  }
  if (margin < 0) return { outcome: 'fail', observed: description, notes: [] };
  if (gapOverDeadline !== undefined) {
    return inconclusive(`no data until ${formatNs(gapOverDeadline.toNs - deadlineNs)} after the time limit`);
  }
  if (isTooLong(recoveredSpan, lateGaps))
    return inconclusive(`no data for ${formatNs(totalNs(lateGaps))} after the time limit`);
  const stableNs = toNs - recoveredNs;
  if (toNs < deadlineNs || stableNs < minStableNs) {
    const needed =
      stableNs < minStableNs ? `it must last at least ${formatNs(minStableNs)}` : 'it must last until the time limit';
    return inconclusive(
      `the recovery was observed for only ${formatNs(stableNs)} before ${endDescription}, but ${needed}`,
    );
  }
  if (lateAnswerNs > 0 && stableNs <= lateAnswerNs) {
    return inconclusive(
      `the answers may have arrived only after ${endDescription}, because the probe waits up to ${formatNs(lateAnswerNs)} for each one. Lower the probe's timeout, or make the step longer`,
    );
  }
  return { outcome: 'pass', observed: description, notes: [] };
}
