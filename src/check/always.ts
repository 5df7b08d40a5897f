import type { PlannedBudget, PlannedCheck } from '../plan/plan.ts';
import {
  cannotSay,
  leftoverNsOf,
  unwatchedNote,
  whyNeverKnown,
  type CheckContext,
  type Finding,
} from './check-context.ts';
import { conditionSubject, constantText } from './condition-subject.ts';
import type { BudgetUse, Margin } from './result.ts';
import {
  expressionAt,
  isInDoubt,
  longestNs,
  resolutionOf,
  spansWhere,
  stretchesOf,
  totalNs,
  type Span,
} from './truth.ts';
import { resolveWindow } from './windows.ts';
import { countText, marginInDoubtText, textOfNs } from './words.ts';

type Always = Extract<PlannedCheck, { form: 'always' | 'never' }>;

interface Judged {
  readonly use: BudgetUse;
  readonly verdict: 'pass' | 'fail' | 'inconclusive';
  readonly note?: string;
}

/**
 * `always: EXPR` (with what may be spent of being false) and `never: EXPR`. What is not known may have been either:
 * the check passes only if it would pass at the worst, and fails only if it would fail at the best.
 */
export function judgeAlways(check: Always, context: CheckContext): Finding {
  const window = resolveWindow(check.during, context.times);
  if (!window.found) return cannotSay(window.why);
  const span = { fromNs: window.fromNs, toNs: window.toNs };
  const shown = { fromNs: span.fromNs, toNs: Math.min(span.toNs, context.times.endNs) };
  const never = whyNeverKnown(check.expression, context, shown);
  if (never !== undefined) return cannotSay(never, shown);

  const bad = check.form === 'never';
  const { endNs } = context.times;
  const resolutionNs = resolutionOf(check.expression, context.histories);
  const before = expressionAt(check.expression, context.histories, span.fromNs - 1);
  const stretches = stretchesOf(check.expression, context.histories, { ...span, endNs }).map(
    (stretch) => {
      // what the last look before the window said, until the first one in it, is not known
      const isLeftover =
        stretch.fromNs === span.fromNs &&
        stretch.value === before &&
        stretch.value === bad &&
        stretch.toNs - stretch.fromNs < resolutionNs;
      return isLeftover ? { ...stretch, value: null } : stretch;
    },
  );
  const violations = spansWhere(stretches, (value) => value === bad);
  const lengthNs = span.toNs - span.fromNs;
  const leftoverNs = leftoverNsOf(check.expression, context);
  if (violations.length === 0 && lengthNs < leftoverNs) {
    const why = `the window (${textOfNs(lengthNs)}) is shorter than the signal's resolution (${textOfNs(leftoverNs)}), so it may contain no sample`;
    return cannotSay(why, shown);
  }
  const atWorst = spansWhere(stretches, (value) => value === bad || value === null);
  const unknown = spansWhere(stretches, (value) => value === null);
  const unknownNs = totalNs(unknown);
  const budget = check.form === 'always' ? check.budget : {};
  const spent: Spent = { violations, unknown, atWorst, window: shown, resolutionNs, unknownNs };
  const judged = hasBudget(budget) ? judgeBudget(budget, spent) : [judgeNone(spent)];
  const notes = judged.flatMap(({ note }) => (note === undefined ? [] : [note]));
  const unwatched = unwatchedNote(span, context);
  if (unwatched !== '') notes.push(unwatched);
  const gapsNs = totalNs(
    unknown.map(({ fromNs, toNs }) => ({
      fromNs: Math.min(fromNs, endNs),
      toNs: Math.min(toNs, endNs),
    })),
  );
  return {
    outcome: worstOf(judged.map(({ verdict }) => verdict)),
    observed: observedText(check, violations, gapsNs > resolutionNs),
    margin: hasBudget(budget) ? narrowest(judged.map(({ use }) => use)) : null,
    notes,
    window: shown,
    violations,
    unknownNs: Number.isFinite(unknownNs) ? unknownNs : 0,
    budget: judged.map(({ use }) => use),
  };
}

interface Spent {
  readonly violations: readonly Span[];
  readonly unknown: readonly Span[];
  /** with everything that is not known counted as violated */
  readonly atWorst: readonly Span[];
  readonly window: Span;
  readonly resolutionNs: number;
  readonly unknownNs: number;
}

function hasBudget(budget: PlannedBudget): boolean {
  return Object.values(budget).some((allowed) => allowed !== undefined);
}

/** No budget: any violation is one too many, unless it may as well lie outside the window. */
function judgeNone(spent: Spent): Judged {
  const { violations, window, resolutionNs, unknownNs } = spent;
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
  if (certain.length > 0) return { use, verdict: 'fail' };
  if (violations.length > 0) {
    const note = `the violation may lie outside the window: it is within the signal's resolution (${textOfNs(resolutionNs)}) of the window's start or end`;
    return { use, verdict: 'inconclusive', note };
  }
  if (unknownNs > resolutionNs) return { use, verdict: 'inconclusive', note: unknownNote(spent) };
  return { use, verdict: 'pass' };
}

function judgeBudget(budget: PlannedBudget, spent: Spent): readonly Judged[] {
  const { violations, atWorst, resolutionNs } = spent;
  const judged: Judged[] = [];
  if (budget.longestNs !== undefined) {
    const best = longestNs(violations);
    const use: BudgetUse = {
      of: 'longest',
      unit: 'ns',
      observed: best,
      allowed: budget.longestNs,
      resolution: resolutionNs,
    };
    judged.push(judgeUse(use, longestNs(atWorst), spent));
  }
  if (budget.totalNs !== undefined) {
    // the errors of the episodes are independent of each other
    const resolution = resolutionNs * Math.sqrt(Math.max(1, violations.length));
    const use: BudgetUse = {
      of: 'total',
      unit: 'ns',
      observed: totalNs(violations),
      allowed: budget.totalNs,
      resolution,
    };
    judged.push(judgeUse(use, totalNs(atWorst), spent));
  }
  if (budget.episodes !== undefined) {
    const use: BudgetUse = {
      of: 'episodes',
      unit: 'episodes',
      observed: violations.length,
      allowed: budget.episodes,
      resolution: 0,
    };
    judged.push(judgeUse(use, violations.length + episodesHidden(spent), spent));
  }
  return judged;
}

/** As many as there can have been while nothing was known: one takes two changes, and those are seen by the resolution. */
function episodesHidden({ unknown, unknownNs, resolutionNs }: Spent): number {
  if (unknownNs <= resolutionNs) return 0;
  return unknown.reduce((sum, span) => sum + Math.ceil(totalNs([span]) / (2 * resolutionNs)), 0);
}

/** `worst`: the same figure with everything that is not known counted as violated. */
function judgeUse(use: BudgetUse, worst: number, spent: Spent): Judged {
  const observed = use.observed ?? 0;
  const margin = use.allowed - observed;
  const close = observed > 0 && isInDoubt(margin, use.resolution);
  if (close) {
    const note = `${use.of}: ${marginInDoubtText(margin, use.resolution)}`;
    return { use, verdict: 'inconclusive', note };
  }
  if (margin < 0) return { use, verdict: 'fail' };
  if (worst > use.allowed + use.resolution) {
    return { use, verdict: 'inconclusive', note: unknownNote(spent) };
  }
  return { use, verdict: 'pass' };
}

function unknownNote({ unknownNs }: Spent): string {
  const amount = Number.isFinite(unknownNs) ? textOfNs(unknownNs) : 'the rest';
  return `no data for ${amount} of the window`;
}

/** The component that was nearest to its limit, or furthest beyond it, in proportion to the limit. */
function narrowest(uses: readonly BudgetUse[]): Margin | null {
  let nearest: { readonly margin: Margin; readonly share: number } | null = null;
  for (const use of uses) {
    const value = use.allowed - (use.observed ?? 0);
    const share = use.allowed === 0 ? Math.sign(value) : value / use.allowed;
    if (nearest === null || share < nearest.share) {
      nearest = { margin: { of: use.of, unit: use.unit, value }, share };
    }
  }
  return nearest?.margin ?? null;
}

/** 'gw.masters <= 1 was false for 5.74 s in 7 episodes, longest 2.39 s' */
function observedText(check: Always, violations: readonly Span[], hasGaps: boolean): string {
  const { text, met, unmet } = conditionSubject(check);
  const [good, bad] = check.form === 'always' ? [met, unmet] : [unmet, met];
  if (violations.length === 0) {
    return check.form === 'never' && !hasGaps
      ? `${text} was never ${bad}`
      : constantText(text, good, hasGaps);
  }
  const what = `${text} was ${bad}`;
  const total = textOfNs(totalNs(violations));
  if (violations.length === 1) return `${what} for ${total} in 1 episode`;
  const longest = textOfNs(longestNs(violations));
  return `${what} for ${total} in ${countText(violations.length, 'episode')}, longest ${longest}`;
}

function worstOf(verdicts: readonly Judged['verdict'][]): Judged['verdict'] {
  if (verdicts.includes('fail')) return 'fail';
  return verdicts.includes('inconclusive') ? 'inconclusive' : 'pass';
}
