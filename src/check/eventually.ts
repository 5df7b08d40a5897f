import type { PlannedCheck } from '../plan/plan.ts';
import {
  cannotSay,
  leftoverNsOf,
  unwatchedNote,
  whyNeverKnown,
  type CheckContext,
  type Finding,
} from './check-context.ts';
import { conditionSubject } from './condition-subject.ts';
import type { BudgetUse } from './result.ts';
import { nextFaultEdge } from './run-times.ts';
import { isInDoubt, resolutionOf, spansWhere, stretchesOf, type Span } from './truth.ts';
import { resolveEdge } from './windows.ts';
import { marginInDoubtText, textOfNs } from './words.ts';

type Eventually = Extract<PlannedCheck, { form: 'eventually' }>;

/** What held at the edge already, as before it, and not for as long as was allowed: it says nothing of what came after. */
interface Leftover {
  readonly lastedNs: number;
  /** why it may have been an answer all the same; undefined: it was none */
  readonly doubt: string | undefined;
}

/**
 * `eventually: EXPR` begins to hold within `within` of an edge, and then holds for `hold`. What held before the edge
 * answers only if it holds on for all of that time. A stretch of which it is not known whether it held can make a fail
 * uncertain, never a pass certain.
 */
export function judgeEventually(check: Eventually, context: CheckContext): Finding {
  const edge = resolveEdge(check.of, context.times);
  if (!edge.found) return cannotSay(edge.why);
  const { endNs } = context.times;
  const fromNs = edge.atNs;
  if (fromNs >= endNs) return cannotSay('the run ended before this check could start');
  const deadline = { fromNs, toNs: fromNs + check.withinNs };
  const shown = { fromNs, toNs: Math.min(deadline.toNs + check.holdNs, endNs) };
  const unknown = whyNeverKnown(check.expression, context, shown);
  if (unknown !== undefined) return cannotSay(unknown, shown);

  const toNs = Math.max(endNs, deadline.toNs + check.holdNs);
  const resolutionNs = resolutionOf(check.expression, context.histories);
  // from a look before the edge, to tell what began with it from what was so before
  const lookNs = fromNs - resolutionNs - 1;
  const stretches = stretchesOf(check.expression, context.histories, {
    fromNs: lookNs,
    toNs,
    endNs,
  });
  const held = spansWhere(stretches, (value) => value === true);
  const before = held.find((span) => span.fromNs === lookNs && span.toNs > fromNs);
  const leastNs = leftoverNsOf(check.expression, context);
  const neededNs = Math.max(check.withinNs, check.holdNs, leastNs);
  const isLeftover = before !== undefined && before.toNs - fromNs < neededNs;
  const afterNs = isLeftover ? before.toNs : fromNs;
  const sure = firstHeld(held, afterNs, check.holdNs);
  const perhaps = firstHeld(
    spansWhere(stretches, (value) => value === true || value === null),
    afterNs,
    check.holdNs,
  );
  const use: BudgetUse = {
    of: 'within',
    unit: 'ns',
    observed: sure === null ? null : sure - fromNs,
    allowed: check.withinNs,
    resolution: resolutionNs,
  };
  const leftover = isLeftover ? leftoverOf(before, check, context, fromNs) : undefined;
  const finding = conclude(check, use, perhaps === null ? null : perhaps - fromNs, leftover);
  const unwatched = unwatchedNote({ fromNs, toNs: deadline.toNs + check.holdNs }, context);
  const late = { fromNs: afterNs, toNs: Math.min(sure ?? deadline.toNs, endNs) };
  return {
    ...finding,
    notes:
      finding.outcome === 'inconclusive' && unwatched !== ''
        ? [...finding.notes, unwatched]
        : finding.notes,
    window: shown,
    violations: finding.outcome === 'fail' ? [late] : [],
    unknownNs: 0,
    budget: [use],
  };
}

function leftoverOf(
  before: Span,
  { withinNs, holdNs }: Eventually,
  { times }: CheckContext,
  edgeNs: number,
): Leftover {
  const lastedNs = before.toNs - edgeNs;
  if (lastedNs < holdNs) return { lastedNs, doubt: undefined };
  const lasted = `the condition was already true before the window and stayed true for ${textOfNs(lastedNs)}`;
  if (lastedNs >= withinNs) {
    return { lastedNs, doubt: `${lasted}, which is less than the signal's resolution` };
  }
  const next = nextFaultEdge(times, edgeNs);
  const isOther = next !== undefined && next.atNs <= before.toNs;
  return { lastedNs, doubt: isOther ? `${lasted}, but ${next.text} during that time` : undefined };
}

function conclude(
  check: Eventually,
  use: BudgetUse,
  perhapsNs: number | null,
  leftover: Leftover | undefined,
): Pick<Finding, 'outcome' | 'observed' | 'margin' | 'notes'> {
  const { observed, allowed, resolution } = use;
  const margin = observed === null ? null : allowed - observed;
  const hasGaps = perhapsNs !== null && perhapsNs <= allowed;
  const result = {
    observed: saidText(check, observed, leftover, hasGaps),
    margin: margin === null ? null : ({ of: 'within', unit: 'ns', value: margin } as const),
  };
  if (margin !== null && observed !== 0 && isInDoubt(margin, resolution)) {
    const notes = [marginInDoubtText(margin, resolution)];
    return { ...result, outcome: 'inconclusive', notes };
  }
  if (margin !== null && margin >= 0) return { ...result, outcome: 'pass', notes: [] };
  if (hasGaps) {
    return {
      ...result,
      outcome: 'inconclusive',
      notes: ['the condition may have been true while there was no data'],
    };
  }
  if (leftover?.doubt !== undefined) {
    return { ...result, outcome: 'inconclusive', notes: [leftover.doubt] };
  }
  return { ...result, outcome: 'fail', notes: [] };
}

function saidText(
  check: Eventually,
  observed: number | null,
  leftover: Leftover | undefined,
  hasGaps: boolean,
): string {
  const { text, met, unmet } = conditionSubject(check);
  const never =
    check.holdNs > 0 ? `never stayed ${met} for ${textOfNs(check.holdNs)}` : `never became ${met}`;
  const caveat = hasGaps ? ' while it had a value' : '';
  if (leftover !== undefined) {
    const first = `${text} was still ${met} for the first ${textOfNs(leftover.lastedNs)}, then ${unmet}, and`;
    return observed === null
      ? `${first} ${never} again${caveat}`
      : `${first} ${met} again after ${textOfNs(observed)}`;
  }
  if (observed === null) return `${text} ${never}${caveat}`;
  return observed === 0
    ? `${text} was ${met} from the start`
    : `${text} became ${met} after ${textOfNs(observed)}`;
}

/** The start of the first stretch after a moment that is long enough. */
function firstHeld(spans: readonly Span[], afterNs: number, holdNs: number): number | null {
  for (const span of spans) {
    const fromNs = Math.max(span.fromNs, afterNs);
    if (span.toNs > fromNs && span.toNs - fromNs >= holdNs) return fromNs;
  }
  return null;
}
