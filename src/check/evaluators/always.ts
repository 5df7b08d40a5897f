import type { TimeSpan } from '../../collections/time-span.ts';
import type { PlannedBudget, PlannedCheck } from '../../plan/plan.ts';
import { atMost, getEpisodes, getLongest, getTotal, joinTruths } from '../bounds/quantities.ts';
import { getSlowestNs } from '../bounds/signal-log.ts';
import { getCoreSpan, readTruth, type Truth } from '../bounds/truth.ts';
import { mayOutlastRun } from '../bounds/unfinished.ts';
import {
  inconclusiveFinding,
  describeUnobservedTime,
  explainMissingData,
  type CheckContext,
  type CheckFinding,
} from '../check-context.ts';
import { toConditionSubject, describeConstantCondition } from '../explain/condition-subject.ts';
import { explainMissingTime, explainTiming, explainTooClose, LONGER_RUN_ADVICE } from '../explain/explain-doubt.ts';
import type { BudgetUsage, Margin } from '../result.ts';
import { longestNs, overlapsAny, totalNs } from '../time-spans.ts';
import { resolvePeriods } from '../window-periods.ts';
import { formatCount, formatNs } from '../format.ts';

type AlwaysCheck = Extract<PlannedCheck, { form: 'always' | 'never' }>;

const BUDGET_LIMITS = [
  { of: 'longest', key: 'longestNs', getBounds: getLongest },
  { of: 'total', key: 'totalNs', getBounds: getTotal },
  { of: 'episodes', key: 'episodes', getBounds: getEpisodes },
] as const;

/**
 * Evaluates `always: EXPR` and `never: EXPR`. A budget limits the total length, longest length or number of the
 * violations. Without a budget, their total length is limited to zero.
 */
export function evaluateAlways(check: AlwaysCheck, context: CheckContext): CheckFinding {
  const { expression } = check;
  const window = resolvePeriods(check.during, expression, context);
  if (!window.found) return inconclusiveFinding(window.reason);
  const { span, periods } = window;
  const observedWindow = { fromNs: span.fromNs, toNs: Math.min(span.toNs, context.times.endNs) };
  const noDataReason = explainMissingData(expression, context, observedWindow);
  if (noDataReason !== undefined) return inconclusiveFinding(noDataReason, observedWindow);

  const truth = joinTruths(periods.map((period) => readTruth(expression, check.form === 'never', period, context)));
  const hasBudget = check.form === 'always' && BUDGET_LIMITS.some(({ key }) => check.budget[key] !== undefined);
  const budget: PlannedBudget = hasBudget ? check.budget : { totalNs: 0 };
  const resolutionNs = getSlowestNs(expression, context);
  const limits = BUDGET_LIMITS.flatMap(({ of, key, getBounds }) => {
    const allowed = budget[key];
    if (allowed === undefined) return [];
    const bounds = getBounds(truth);
    const resolution = of === 'episodes' ? 0 : resolutionNs;
    const unit = of === 'episodes' ? 'episodes' : 'ns';
    const usage: BudgetUsage = { of, unit, observed: bounds.seen, allowed, resolution };
    return [{ usage, bounds, verdict: atMost(bounds, allowed) }];
  });
  const explainLimit = ({ usage, bounds }: (typeof limits)[number]): string => {
    const missing = explainMissingTime(truth.doubts, truth, expression, context);
    if (missing !== undefined) return missing;
    const hidden = truth.doubts.find(
      ({ fromNs, toNs }) => !overlapsAny(truth.must, { fromNs: fromNs - 1, toNs: toNs + 1 }),
    );
    if (hidden !== undefined && (!hasBudget || usage.of === 'episodes'))
      return explainTiming(hidden, expression, context);
    return usage.of === 'episodes'
      ? `the samples fit ${bounds.low} to ${formatCount(bounds.high, 'episode')}`
      : `${usage.of}: ${explainTooClose(bounds, usage.allowed, resolutionNs)}`;
  };
  const incompleteReason =
    window.incompleteReason ?? explainUnreachableBudget(budget, periods, truth, resolutionNs, context);
  const notes = [
    ...limits.filter(({ verdict }) => verdict === 'inconclusive').map(explainLimit),
    describeUnobservedTime(span, context),
    incompleteReason ?? '',
  ].filter((note) => note !== '');
  const isPassed = incompleteReason === undefined && limits.every(({ verdict }) => verdict === 'pass');
  const usages = limits.map(({ usage }) => usage);
  const unknownNs = totalNs(truth.unknown);
  const hasGaps = truth.unknown.some(({ fromNs }) => fromNs < context.times.endNs);
  return {
    outcome: limits.some(({ verdict }) => verdict === 'fail') ? 'fail' : isPassed ? 'pass' : 'inconclusive',
    observed: formatObserved(check, truth.seen, hasGaps),
    margin: hasBudget ? narrowestMargin(usages) : null,
    notes,
    window: observedWindow,
    ...(check.during.graceNs !== undefined && {
      periods: periods.map((period) => getCoreSpan(expression, period, context)),
    }),
    violations: truth.seen,
    unknownNs: Number.isFinite(unknownNs) ? unknownNs : 0,
    budget: usages,
  };
}

/**
 * A time budget that is as long as the window cannot be exceeded, so a pass needs a violation that ended by itself. If
 * the budget has only `episodes`, a pass needs a violation that ended at all. A violation that outlasts the run can
 * have any length.
 */
function explainUnreachableBudget(
  budget: PlannedBudget,
  periods: readonly TimeSpan[],
  truth: Truth,
  resolutionNs: number,
  { times }: CheckContext,
): string | undefined {
  const limitNs = Math.min(budget.longestNs ?? Infinity, budget.totalNs ?? Infinity);
  const lengthNs = totalNs(periods);
  const mayLastToEnd = ({ toNs }: TimeSpan): boolean => overlapsAny(truth.may, { fromNs: toNs - 1, toNs });
  if (limitNs === Infinity) {
    if (budget.episodes === 0 || !periods.some(mayLastToEnd)) return undefined;
    return "the condition had not recovered at the end of the window, and the budget has no time limit. Make the window longer, or add 'longest' to the budget";
  }
  if (limitNs === 0) return undefined;
  if (limitNs + resolutionNs < lengthNs) {
    return mayOutlastRun(truth, times)
      ? `the condition had not recovered when the run ended, so the violation can exceed the budget. ${LONGER_RUN_ADVICE}`
      : undefined;
  }
  const ends = [...periods, ...[...times.steps.values()].flatMap(({ active }) => active)];
  if (!ends.some(mayLastToEnd)) return undefined;
  return `the condition did not recover by itself, but the window (${formatNs(lengthNs)}) is too short to exceed the budget (${formatNs(limitNs)}). Make the window longer than the budget`;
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
