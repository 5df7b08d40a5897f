import type { PlannedCheck } from '../plan/plan.ts';
import {
  inconclusiveFinding,
  getObservedIntervals,
  getStalenessNs,
  describeUnobservedTime,
  explainMissingData,
  type CheckContext,
  type CheckFinding,
} from './check-context.ts';
import { toConditionSubject } from './condition-subject.ts';
import type { BudgetUsage } from './result.ts';
import { findNextFaultBoundary } from './run-times.ts';
import { mayBeSamplingArtifact } from './sampling-artifact.ts';
import { isWithinResolution, getResolutionNs, spansWhere, type TimeSpan } from './value-intervals.ts';
import { resolveBoundary } from './windows.ts';
import { formatTooCloseNote, formatNs } from './format.ts';

type EventuallyCheck = Extract<PlannedCheck, { form: 'eventually' }>;

/**
 * A condition that was already true before the check's window and ended too soon to count. Such a value may be
 * left over from the earlier state, so it proves nothing.
 */
interface StaleValue {
  readonly lastedNs: number;
  /** Whether the condition became unknown instead of false. */
  readonly becameUnknown: boolean;
  /**
   * Why the value may have been valid anyway, which makes the check inconclusive. Undefined if it certainly was stale.
   */
  readonly inconclusiveReason: string | undefined;
}

/**
 * Evaluates `eventually: EXPR`. The condition must become true at most `within` after a boundary (such as the start or
 * end of a step), and stay true for `hold`. A value that was already true before the boundary counts only if it stays
 * true for both `within` and `hold`. A period without data can make a failure inconclusive, but cannot cause a pass.
 */
export function evaluateEventually(check: EventuallyCheck, context: CheckContext): CheckFinding {
  const boundary = resolveBoundary(check.of, context.times);
  if (!boundary.found) return inconclusiveFinding(boundary.reason);
  const { endNs } = context.times;
  const fromNs = boundary.atNs;
  if (fromNs >= endNs) return inconclusiveFinding('the run ended before this check could start');
  const deadlineNs = fromNs + check.withinNs;
  const holdEndNs = deadlineNs + check.holdNs;
  const observedWindow = { fromNs, toNs: Math.min(holdEndNs, endNs) };
  const noDataReason = explainMissingData(check.expression, context, observedWindow);
  if (noDataReason !== undefined) return inconclusiveFinding(noDataReason, observedWindow);

  const toNs = Math.max(endNs, holdEndNs);
  const resolutionNs = getResolutionNs(check.expression, context.histories);
  // Start one sample before the boundary, to distinguish a new value from one that carried over.
  const previousSampleNs = fromNs - resolutionNs - 1;
  const intervals = getObservedIntervals(check.expression, context, { fromNs: previousSampleNs, toNs });
  const trueSpans = spansWhere(intervals, (value) => value === true);
  const carriedOverSpan = trueSpans.find((span) => span.fromNs === previousSampleNs && span.toNs > fromNs);
  const stalenessNs = getStalenessNs(check.expression, context);
  const neededNs = Math.max(check.withinNs, check.holdNs, stalenessNs);
  const isStale = carriedOverSpan !== undefined && carriedOverSpan.toNs - fromNs < neededNs;
  const afterNs = isStale ? carriedOverSpan.toNs : fromNs;
  const certainSpans = trueSpans.filter((span) => !mayBeSamplingArtifact(span, check.expression, context));
  const becameTrueNs = findFirstLongSpan(certainSpans, afterNs, check.holdNs);
  const appearedTrueNs = findFirstLongSpan(trueSpans, afterNs, check.holdNs);
  const possiblyTrueSpans = spansWhere(intervals, (value) => value === true || value === null);
  const possibleAtNs = findFirstLongSpan(possiblyTrueSpans, afterNs, check.holdNs);
  const usage: BudgetUsage = {
    of: 'within',
    unit: 'ns',
    observed: becameTrueNs === null ? null : becameTrueNs - fromNs,
    allowed: check.withinNs,
    resolution: resolutionNs,
  };
  const stale = isStale
    ? {
        ...toStaleValue(carriedOverSpan, check, context, fromNs),
        becameUnknown: intervals.some((interval) => interval.fromNs === afterNs && interval.value === null),
      }
    : undefined;
  const mayHaveStayedTrue = possiblyTrueSpans.some((span) => span.fromNs <= fromNs && span.toNs >= fromNs + neededNs);
  const hasGaps = (isStale && mayHaveStayedTrue) || (possibleAtNs !== null && possibleAtNs <= deadlineNs);
  const isOnlyArtifact = (appearedTrueNs ?? Infinity) <= deadlineNs && (becameTrueNs ?? Infinity) > deadlineNs;
  if (isOnlyArtifact) {
    return inconclusiveFinding(
      'the condition was met only between the changes of two signals, which were too close together to know their order',
      observedWindow,
    );
  }
  const finding = decideOutcome(check, usage, hasGaps, stale);
  const unobserved = describeUnobservedTime({ fromNs, toNs: holdEndNs }, context);
  const violationSpan = { fromNs: afterNs, toNs: Math.min(becameTrueNs ?? deadlineNs, endNs) };
  return {
    ...finding,
    notes: finding.outcome === 'inconclusive' && unobserved !== '' ? [...finding.notes, unobserved] : finding.notes,
    window: observedWindow,
    violations: finding.outcome === 'fail' ? [violationSpan] : [],
    unknownNs: 0,
    budget: [usage],
  };
}

function toStaleValue(
  carriedOverSpan: TimeSpan,
  { withinNs, holdNs }: EventuallyCheck,
  { times }: CheckContext,
  boundaryNs: number,
): Omit<StaleValue, 'becameUnknown'> {
  const lastedNs = carriedOverSpan.toNs - boundaryNs;
  if (lastedNs < holdNs) return { lastedNs, inconclusiveReason: undefined };
  const lasted = `the condition was already true before the window and stayed true for ${formatNs(lastedNs)}`;
  if (lastedNs >= withinNs) {
    return {
      lastedNs,
      inconclusiveReason: `${lasted}, which is less than the signal's resolution`,
    };
  }
  const next = findNextFaultBoundary(times, boundaryNs);
  const hasOtherBoundary = next !== undefined && next.atNs <= carriedOverSpan.toNs;
  return {
    lastedNs,
    inconclusiveReason: hasOtherBoundary ? `${lasted}, but ${next.text} during that time` : undefined,
  };
}

function decideOutcome(
  check: EventuallyCheck,
  usage: BudgetUsage,
  hasGaps: boolean,
  stale: StaleValue | undefined,
): Pick<CheckFinding, 'outcome' | 'observed' | 'margin' | 'notes'> {
  const { observed, allowed, resolution } = usage;
  const margin = observed === null ? null : allowed - observed;
  const result = {
    observed: formatObserved(check, observed, stale, hasGaps),
    margin: margin === null ? null : ({ of: 'within', unit: 'ns', value: margin } as const),
  };
  const inconclusive = (note: string) => ({ ...result, outcome: 'inconclusive', notes: [note] }) as const;
  const isInTime = margin !== null && margin >= 0;
  if (!isInTime && hasGaps) return inconclusive('the condition may have been true while there was no data');
  if (margin !== null && observed !== 0 && isWithinResolution(margin, resolution)) {
    return inconclusive(formatTooCloseNote(margin, resolution));
  }
  if (isInTime) return { ...result, outcome: 'pass', notes: [] };
  if (stale?.inconclusiveReason !== undefined) return inconclusive(stale.inconclusiveReason);
  return { ...result, outcome: 'fail', notes: [] };
}

function formatObserved(
  check: EventuallyCheck,
  observed: number | null,
  stale: StaleValue | undefined,
  hasGaps: boolean,
): string {
  const { text, valueWhenMet, valueWhenUnmet } = toConditionSubject(check);
  const never =
    check.holdNs > 0 ? `never stayed ${valueWhenMet} for ${formatNs(check.holdNs)}` : `never became ${valueWhenMet}`;
  const caveat = hasGaps ? ' while it had a value' : '';
  if (stale !== undefined) {
    const next = stale.becameUnknown ? 'unknown' : valueWhenUnmet;
    const first = `${text} was still ${valueWhenMet} for the first ${formatNs(stale.lastedNs)}, then ${next}, and`;
    return observed === null
      ? `${first} ${never} again${caveat}`
      : `${first} ${valueWhenMet} again after ${formatNs(observed)}`;
  }
  if (observed === null) return `${text} ${never}${caveat}`;
  return observed === 0
    ? `${text} was ${valueWhenMet} from the start`
    : `${text} became ${valueWhenMet} after ${formatNs(observed)}`;
}

/** Returns the start of the first span after `afterNs` that lasts at least `holdNs`. */
function findFirstLongSpan(spans: readonly TimeSpan[], afterNs: number, holdNs: number): number | null {
  for (const span of spans) {
    const fromNs = Math.max(span.fromNs, afterNs);
    if (span.toNs > fromNs && span.toNs - fromNs >= holdNs) return fromNs;
  }
  return null;
}
