import { sumBy } from '../collections/lists.ts';
import type { PlannedBudget, PlannedCheck } from '../plan/plan.ts';
import {
  inconclusiveFinding,
  getObservedIntervals,
  getStalenessNs,
  describeUnobservedTime,
  explainMissingData,
  type CheckContext,
  type CheckFinding,
} from './check-context.ts';
import { toConditionSubject, describeConstantCondition } from './condition-subject.ts';
import type { BudgetUsage, Margin, Verdict } from './result.ts';
import { getToleratedGapNs } from './tolerated-gap.ts';
import {
  evaluateExpressionAt,
  isWithinResolution,
  longestNs,
  getResolutionNs,
  spansWhere,
  totalNs,
  type TimeSpan,
  type ValueInterval,
} from './value-intervals.ts';
import { mayStartStale, resolvePeriods, type WindowPeriod } from './window-periods.ts';
import { formatCount, formatTooCloseNote, formatNs } from './format.ts';

type AlwaysCheck = Extract<PlannedCheck, { form: 'always' | 'never' }>;

interface LimitResult {
  readonly usage: BudgetUsage;
  readonly outcome: Verdict;
  readonly note?: string;
}

/**
 * Evaluates `always: EXPR` and `never: EXPR`. An `always` check may have a budget, which limits the total length,
 * longest length or number of its violations. An unknown value could have been true or false, so the check passes only
 * if it passes in the worst case, and fails only if it fails in the best case.
 */
export function evaluateAlways(check: AlwaysCheck, context: CheckContext): CheckFinding {
  const window = resolvePeriods(check.during, check.expression, context);
  if (!window.found) return inconclusiveFinding(window.reason);
  const { span, periods, incompleteReason } = window;
  const observedWindow = { fromNs: span.fromNs, toNs: Math.min(span.toNs, context.times.endNs) };
  const noDataReason = explainMissingData(check.expression, context, observedWindow);
  if (noDataReason !== undefined) return inconclusiveFinding(noDataReason, observedWindow);

  const violatingValue = check.form === 'never';
  const { endNs } = context.times;
  const resolutionNs = getResolutionNs(check.expression, context.histories);
  const intervals = periods.flatMap((period) => getFreshIntervals(check, period, context));
  const violations = spansWhere(intervals, (value) => value === violatingValue);
  const lengthNs = span.toNs - span.fromNs;
  const stalenessNs = getStalenessNs(check.expression, context);
  if (violations.length === 0 && lengthNs < stalenessNs) {
    const reason = `the window (${formatNs(lengthNs)}) is shorter than the signal's resolution (${formatNs(stalenessNs)}), so it may contain no sample`;
    return inconclusiveFinding(reason, observedWindow);
  }
  // A violation that continues into the margin next to a fault may be that much longer.
  const worstCase = periods.flatMap((period) =>
    spansWhere(
      getObservedIntervals(check.expression, context, period.outer),
      (value) => value === violatingValue || value === null,
    ).filter(({ fromNs, toNs }) => toNs > period.fromNs && fromNs < period.toNs),
  );
  const unknown = spansWhere(intervals, (value) => value === null);
  const unknownNs = totalNs(unknown);
  const budget = check.form === 'always' ? check.budget : {};
  const toleratedGapNs = getToleratedGapNs(check.expression, context, { fromNs: 0, toNs: totalNs(periods) }, unknown);
  const stats: ViolationStats = {
    violations,
    unknown,
    worstCase,
    window: observedWindow,
    resolutionNs,
    unknownNs,
    toleratedGapNs,
  };
  const results = hasBudget(budget) ? evaluateBudget(budget, stats) : [evaluateWithoutBudget(stats)];
  const notes = results.flatMap(({ note }) => (note === undefined ? [] : [note]));
  const unobserved = describeUnobservedTime(span, context);
  if (unobserved !== '') notes.push(unobserved);
  if (incompleteReason !== undefined) notes.push(incompleteReason);
  const gapsNs = sumBy(unknown, ({ fromNs, toNs }) => Math.min(toNs, endNs) - Math.min(fromNs, endNs));
  return {
    outcome: worstOutcome([
      ...results.map(({ outcome }) => outcome),
      incompleteReason === undefined ? 'pass' : 'inconclusive',
    ]),
    observed: formatObserved(check, violations, gapsNs > toleratedGapNs),
    margin: hasBudget(budget) ? narrowestMargin(results.map(({ usage }) => usage)) : null,
    notes,
    window: observedWindow,
    ...(check.during.graceNs !== undefined && { periods: periods.map(({ fromNs, toNs }) => ({ fromNs, toNs })) }),
    violations,
    unknownNs: Number.isFinite(unknownNs) ? unknownNs : 0,
    budget: results.map(({ usage }) => usage),
  };
}

/** Returns the values in a period. A violating value that was sampled before it is unknown until the next sample. */
function getFreshIntervals(
  { form, expression }: AlwaysCheck,
  period: WindowPeriod,
  context: CheckContext,
): readonly ValueInterval[] {
  const intervals = getObservedIntervals(expression, context, period);
  const [first] = intervals;
  const isStale =
    mayStartStale(period) &&
    first?.value === (form === 'never') &&
    first.value === evaluateExpressionAt(expression, context.histories, period.fromNs - 1) &&
    first.toNs - first.fromNs < getResolutionNs(expression, context.histories);
  return isStale ? intervals.with(0, { ...first, value: null }) : intervals;
}

interface ViolationStats {
  readonly violations: readonly TimeSpan[];
  /** The periods in which the expression had no value. */
  readonly unknown: readonly TimeSpan[];
  /** The violations if all unknown time counts as violated. */
  readonly worstCase: readonly TimeSpan[];
  readonly window: TimeSpan;
  readonly resolutionNs: number;
  readonly unknownNs: number;
  readonly toleratedGapNs: number;
}

function hasBudget(budget: PlannedBudget): boolean {
  return Object.values(budget).some((allowed) => allowed !== undefined);
}

function toUsage(of: BudgetUsage['of'], observed: number, allowed: number, resolution: number): BudgetUsage {
  return { of, unit: of === 'episodes' ? 'episodes' : 'ns', observed, allowed, resolution };
}

/**
 * Without a budget, any violation fails the check, unless it is so close to a window boundary that it may lie outside.
 */
function evaluateWithoutBudget(stats: ViolationStats): LimitResult {
  const { violations, window, resolutionNs, unknownNs, toleratedGapNs } = stats;
  const usage = toUsage('total', totalNs(violations), 0, resolutionNs);
  const certainViolations = violations.filter(
    (v) => v.toNs - window.fromNs >= resolutionNs && window.toNs - v.fromNs >= resolutionNs,
  );
  if (certainViolations.length > 0) return { usage, outcome: 'fail' };
  if (violations.length > 0) {
    const note = `the violation may lie outside the window: it is within the signal's resolution (${formatNs(resolutionNs)}) of the window's start or end`;
    return { usage, outcome: 'inconclusive', note };
  }
  if (unknownNs > toleratedGapNs) return { usage, outcome: 'inconclusive', note: unknownNote(stats) };
  return { usage, outcome: 'pass' };
}

function evaluateBudget(budget: PlannedBudget, stats: ViolationStats): readonly LimitResult[] {
  const { violations, worstCase, resolutionNs } = stats;
  const results: LimitResult[] = [];
  if (budget.longestNs !== undefined) {
    const usage = toUsage('longest', longestNs(violations), budget.longestNs, resolutionNs);
    results.push(evaluateLimit(usage, longestNs(worstCase), stats));
  }
  if (budget.totalNs !== undefined) {
    // An episode is one continuous violation. The timing errors of the episodes are independent, so their total grows
    // with the square root of their number.
    const resolution = resolutionNs * Math.sqrt(Math.max(1, violations.length));
    const usage = toUsage('total', totalNs(violations), budget.totalNs, resolution);
    results.push(evaluateLimit(usage, totalNs(worstCase), stats));
  }
  if (budget.episodes !== undefined) {
    const usage = toUsage('episodes', violations.length, budget.episodes, 0);
    results.push(evaluateLimit(usage, violations.length + maxHiddenEpisodes(stats), stats));
  }
  return results;
}

/**
 * Returns the maximum number of episodes that fit into the unknown time. An episode takes two value changes, and a
 * signal changes at most once per sampling interval.
 */
function maxHiddenEpisodes({ unknown, unknownNs, toleratedGapNs }: ViolationStats): number {
  if (unknownNs <= toleratedGapNs) return 0;
  return sumBy(unknown, ({ fromNs, toNs }) => Math.ceil((toNs - fromNs) / (2 * toleratedGapNs)));
}

/**
 * Evaluates one limit of a budget.
 * @param worstCaseValue The observed value if all unknown time counts as violated.
 */
function evaluateLimit(usage: BudgetUsage, worstCaseValue: number, stats: ViolationStats): LimitResult {
  const observed = usage.observed ?? 0;
  const margin = usage.allowed - observed;
  const isTooClose = observed > 0 && isWithinResolution(margin, usage.resolution);
  if (isTooClose) {
    const note = `${usage.of}: ${formatTooCloseNote(margin, usage.resolution)}`;
    return { usage, outcome: 'inconclusive', note };
  }
  if (margin < 0) return { usage, outcome: 'fail' };
  const hasFinerGap = stats.toleratedGapNs < stats.resolutionNs;
  const tolerance = hasFinerGap ? Math.min(usage.resolution, stats.toleratedGapNs) : usage.resolution;
  if (worstCaseValue > usage.allowed + tolerance) {
    return { usage, outcome: 'inconclusive', note: unknownNote(stats) };
  }
  return { usage, outcome: 'pass' };
}

function unknownNote({ unknown, unknownNs }: ViolationStats): string {
  if (unknownNs === 0) return 'a violation may have lasted longer: it continued too close to a fault to be measured';
  const amount = Number.isFinite(unknownNs) ? formatNs(unknownNs) : 'the rest';
  const isUnknownAtStart = unknown[0]?.fromNs === 0;
  const advice = isUnknownAtStart ? "; to start the timeline after the first value, add a condition under 'ready'" : '';
  return `no data for ${amount} of the window${advice}`;
}

/**
 * Returns the margin of the budget component that was closest to its limit, or furthest beyond it, relative to the
 * limit.
 */
function narrowestMargin(usages: readonly BudgetUsage[]): Margin | null {
  let nearest: { readonly margin: Margin; readonly ratio: number } | null = null;
  for (const usage of usages) {
    const value = usage.allowed - (usage.observed ?? 0);
    const ratio = usage.allowed === 0 ? Math.sign(value) : value / usage.allowed;
    if (nearest === null || ratio < nearest.ratio) {
      nearest = { margin: { of: usage.of, unit: usage.unit, value }, ratio };
    }
  }
  return nearest?.margin ?? null;
}

/** Formats the observation, for example 'gw.masters <= 1 was false for 5.74 s in 7 episodes, longest 2.39 s'. */
function formatObserved(check: AlwaysCheck, violations: readonly TimeSpan[], hasGaps: boolean): string {
  const { text, valueWhenMet, valueWhenUnmet } = toConditionSubject(check);
  const [good, bad] = check.form === 'always' ? [valueWhenMet, valueWhenUnmet] : [valueWhenUnmet, valueWhenMet];
  if (violations.length === 0) {
    return check.form === 'never' && !hasGaps
      ? `${text} was never ${bad}`
      : describeConstantCondition(text, good, hasGaps);
  }
  const prefix = `${text} was ${bad}`;
  const total = formatNs(totalNs(violations));
  if (violations.length === 1) return `${prefix} for ${total} in 1 episode`;
  const longest = formatNs(longestNs(violations));
  return `${prefix} for ${total} in ${formatCount(violations.length, 'episode')}, longest ${longest}`;
}

function worstOutcome(outcomes: readonly Verdict[]): Verdict {
  if (outcomes.includes('fail')) return 'fail';
  return outcomes.includes('inconclusive') ? 'inconclusive' : 'pass';
}
