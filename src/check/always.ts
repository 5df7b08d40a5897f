import type { PlannedBudget, PlannedCheck } from '../plan/plan.ts';
import {
  inconclusiveFinding,
  getStalenessNs,
  describeUnobservedTime,
  explainMissingData,
  type CheckContext,
  type CheckFinding,
} from './check-context.ts';
import { toConditionSubject, describeConstantCondition } from './condition-subject.ts';
import type { BudgetUse, Margin } from './result.ts';
import {
  expressionAt,
  isWithinResolution,
  longestNs,
  getResolutionNs,
  spansWhere,
  getExpressionIntervals,
  totalNs,
  type Span,
} from './value-intervals.ts';
import { resolveWindow } from './windows.ts';
import { formatCount, formatTooCloseNote, formatNs } from './format.ts';

type AlwaysCheck = Extract<PlannedCheck, { form: 'always' | 'never' }>;

interface LimitResult {
  readonly use: BudgetUse;
  readonly outcome: 'pass' | 'fail' | 'inconclusive';
  readonly note?: string;
}

/**
 * Evaluates `always: EXPR` (with an optional budget) and `never: EXPR`. An unknown value could have been true or false,
 * so the check passes only if it passes in the worst case, and fails only if it fails in the best case.
 */
export function evaluateAlways(check: AlwaysCheck, context: CheckContext): CheckFinding {
  const window = resolveWindow(check.during, context.times);
  if (!window.found) return inconclusiveFinding(window.reason);
  const span = { fromNs: window.fromNs, toNs: window.toNs };
  const observedWindow = { fromNs: span.fromNs, toNs: Math.min(span.toNs, context.times.endNs) };
  const noDataReason = explainMissingData(check.expression, context, observedWindow);
  if (noDataReason !== undefined) return inconclusiveFinding(noDataReason, observedWindow);

  const violatingValue = check.form === 'never';
  const { endNs } = context.times;
  const resolutionNs = getResolutionNs(check.expression, context.histories);
  const before = expressionAt(check.expression, context.histories, span.fromNs - 1);
  const intervals = getExpressionIntervals(check.expression, context.histories, {
    ...span,
    endNs,
  }).map((interval) => {
    // A value sampled before the window counts as unknown until the first sample inside the window.
    const isStale =
      interval.fromNs === span.fromNs &&
      interval.value === before &&
      interval.value === violatingValue &&
      interval.toNs - interval.fromNs < resolutionNs;
    return isStale ? { ...interval, value: null } : interval;
  });
  const violations = spansWhere(intervals, (value) => value === violatingValue);
  const lengthNs = span.toNs - span.fromNs;
  const stalenessNs = getStalenessNs(check.expression, context);
  if (violations.length === 0 && lengthNs < stalenessNs) {
    const reason = `the window (${formatNs(lengthNs)}) is shorter than the signal's resolution (${formatNs(stalenessNs)}), so it may contain no sample`;
    return inconclusiveFinding(reason, observedWindow);
  }
  const worstCase = spansWhere(intervals, (value) => value === violatingValue || value === null);
  const unknown = spansWhere(intervals, (value) => value === null);
  const unknownNs = totalNs(unknown);
  const budget = check.form === 'always' ? check.budget : {};
  const stats: ViolationStats = {
    violations,
    unknown,
    worstCase,
    window: observedWindow,
    resolutionNs,
    unknownNs,
  };
  const results = hasBudget(budget)
    ? evaluateBudget(budget, stats)
    : [evaluateWithoutBudget(stats)];
  const notes = results.flatMap(({ note }) => (note === undefined ? [] : [note]));
  const unobserved = describeUnobservedTime(span, context);
  if (unobserved !== '') notes.push(unobserved);
  const gapsNs = totalNs(
    unknown.map(({ fromNs, toNs }) => ({
      fromNs: Math.min(fromNs, endNs),
      toNs: Math.min(toNs, endNs),
    })),
  );
  return {
    outcome: worstOutcome(results.map(({ outcome }) => outcome)),
    observed: formatObserved(check, violations, gapsNs > resolutionNs),
    margin: hasBudget(budget) ? narrowestMargin(results.map(({ use }) => use)) : null,
    notes,
    window: observedWindow,
    violations,
    unknownNs: Number.isFinite(unknownNs) ? unknownNs : 0,
    budget: results.map(({ use }) => use),
  };
}

interface ViolationStats {
  readonly violations: readonly Span[];
  readonly unknown: readonly Span[];
  /** The violations if all unknown time counts as violated. */
  readonly worstCase: readonly Span[];
  readonly window: Span;
  readonly resolutionNs: number;
  readonly unknownNs: number;
}

function hasBudget(budget: PlannedBudget): boolean {
  return Object.values(budget).some((allowed) => allowed !== undefined);
}

/**
 * Without a budget, any violation fails the check, unless it is so close to a window boundary that it may lie outside.
 */
function evaluateWithoutBudget(stats: ViolationStats): LimitResult {
  const { violations, window, resolutionNs, unknownNs } = stats;
  const use: BudgetUse = {
    of: 'total',
    unit: 'ns',
    observed: totalNs(violations),
    allowed: 0,
    resolution: resolutionNs,
  };
  const certain = violations.filter(
    (v) => v.toNs - window.fromNs >= resolutionNs && window.toNs - v.fromNs >= resolutionNs,
  );
  if (certain.length > 0) return { use, outcome: 'fail' };
  if (violations.length > 0) {
    const note = `the violation may lie outside the window: it is within the signal's resolution (${formatNs(resolutionNs)}) of the window's start or end`;
    return { use, outcome: 'inconclusive', note };
  }
  if (unknownNs > resolutionNs) return { use, outcome: 'inconclusive', note: unknownNote(stats) };
  return { use, outcome: 'pass' };
}

function evaluateBudget(budget: PlannedBudget, stats: ViolationStats): readonly LimitResult[] {
  const { violations, worstCase, resolutionNs } = stats;
  const results: LimitResult[] = [];
  if (budget.longestNs !== undefined) {
    const best = longestNs(violations);
    const use: BudgetUse = {
      of: 'longest',
      unit: 'ns',
      observed: best,
      allowed: budget.longestNs,
      resolution: resolutionNs,
    };
    results.push(evaluateLimit(use, longestNs(worstCase), stats));
  }
  if (budget.totalNs !== undefined) {
    // The timing errors of the episodes are independent, so they add in quadrature.
    const resolution = resolutionNs * Math.sqrt(Math.max(1, violations.length));
    const use: BudgetUse = {
      of: 'total',
      unit: 'ns',
      observed: totalNs(violations),
      allowed: budget.totalNs,
      resolution,
    };
    results.push(evaluateLimit(use, totalNs(worstCase), stats));
  }
  if (budget.episodes !== undefined) {
    const use: BudgetUse = {
      of: 'episodes',
      unit: 'episodes',
      observed: violations.length,
      allowed: budget.episodes,
      resolution: 0,
    };
    results.push(evaluateLimit(use, violations.length + maxHiddenEpisodes(stats), stats));
  }
  return results;
}

/**
 * Returns the maximum number of episodes that fit into the unknown time. An episode takes two changes, and a signal
 * shows at most one change per resolution.
 */
function maxHiddenEpisodes({ unknown, unknownNs, resolutionNs }: ViolationStats): number {
  if (unknownNs <= resolutionNs) return 0;
  return unknown.reduce((sum, span) => sum + Math.ceil(totalNs([span]) / (2 * resolutionNs)), 0);
}

/** @param worst The observed value if all unknown time counts as violated. */
function evaluateLimit(use: BudgetUse, worst: number, stats: ViolationStats): LimitResult {
  const observed = use.observed ?? 0;
  const margin = use.allowed - observed;
  const isTooClose = observed > 0 && isWithinResolution(margin, use.resolution);
  if (isTooClose) {
    const note = `${use.of}: ${formatTooCloseNote(margin, use.resolution)}`;
    return { use, outcome: 'inconclusive', note };
  }
  if (margin < 0) return { use, outcome: 'fail' };
  if (worst > use.allowed + use.resolution) {
    return { use, outcome: 'inconclusive', note: unknownNote(stats) };
  }
  return { use, outcome: 'pass' };
}

function unknownNote({ unknownNs }: ViolationStats): string {
  const amount = Number.isFinite(unknownNs) ? formatNs(unknownNs) : 'the rest';
  return `no data for ${amount} of the window`;
}

/**
 * Returns the margin of the budget component that was closest to its limit, or furthest beyond it, relative to the
 * limit.
 */
function narrowestMargin(uses: readonly BudgetUse[]): Margin | null {
  let nearest: { readonly margin: Margin; readonly ratio: number } | null = null;
  for (const use of uses) {
    const value = use.allowed - (use.observed ?? 0);
    const ratio = use.allowed === 0 ? Math.sign(value) : value / use.allowed;
    if (nearest === null || ratio < nearest.ratio) {
      nearest = { margin: { of: use.of, unit: use.unit, value }, ratio };
    }
  }
  return nearest?.margin ?? null;
}

/** Formats the observation, for example 'gw.masters <= 1 was false for 5.74 s in 7 episodes, longest 2.39 s'. */
function formatObserved(check: AlwaysCheck, violations: readonly Span[], hasGaps: boolean): string {
  const { text, met, unmet } = toConditionSubject(check);
  const [good, bad] = check.form === 'always' ? [met, unmet] : [unmet, met];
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

function worstOutcome(outcomes: readonly LimitResult['outcome'][]): LimitResult['outcome'] {
  if (outcomes.includes('fail')) return 'fail';
  return outcomes.includes('inconclusive') ? 'inconclusive' : 'pass';
}
