import type { PlannedCheck } from '../plan/plan.ts';
import {
  cannotSay,
  leftoverNsOf,
  unwatchedNote,
  whyNeverKnown,
  type CheckContext,
  type Finding,
} from './check-context.ts';
import { conditionSubject, constantText } from './condition-subject.ts';
import type { BudgetUse } from './result.ts';
import { nextFaultEdge } from './run-times.ts';
import { isInDoubt, resolutionOf, spansWhere, stretchesOf, totalNs, type Span } from './truth.ts';
import { resolveEdge } from './windows.ts';
import { marginInDoubtText, textOfNs } from './words.ts';

type Back = Extract<PlannedCheck, { form: 'back' }>;

/** What was seen between the edge and the next edge of a fault that comes after the time allowed. */
interface Seen {
  readonly edgeNs: number;
  readonly toNs: number;
  /** what the stretch after the deadline ends with: "'healed' began" */
  readonly until: string;
  readonly bad: readonly Span[];
  readonly unknown: readonly Span[];
  /** it has to be well for so long before that counts */
  readonly leastNs: number;
}

/**
 * `back: EXPR` holds `within` after an edge at the latest, and from then on without a break until the next fault begins
 * or ends. How it was at the edge itself says nothing: it is the end of the last outage that counts.
 */
export function judgeBack(check: Back, context: CheckContext): Finding {
  const edge = resolveEdge(check.of, context.times);
  if (!edge.found) return cannotSay(edge.why);
  const { endNs } = context.times;
  if (edge.atNs >= endNs) return cannotSay('the run ended before this check could start');
  const dueNs = edge.atNs + check.withinNs;
  const next = nextFaultEdge(context.times, dueNs);
  const toNs = Math.min(next?.atNs ?? Infinity, endNs);
  const window = { fromNs: edge.atNs, toNs };
  const unknown = whyNeverKnown(check.expression, context, window);
  if (unknown !== undefined) return cannotSay(unknown, window);

  const stretches = stretchesOf(check.expression, context.histories, { ...window, endNs });
  const seen: Seen = {
    edgeNs: edge.atNs,
    toNs,
    until: toNs === next?.atNs ? next.text : 'the run ended',
    bad: spansWhere(stretches, (value) => value === false),
    unknown: spansWhere(stretches, (value) => value === null),
    leastNs: Math.max(check.holdNs, leftoverNsOf(check.expression, context)),
  };
  const last = seen.bad.at(-1);
  const isAway = last?.toNs === toNs;
  const use: BudgetUse = {
    of: 'within',
    unit: 'ns',
    observed: isAway ? null : (last?.toNs ?? edge.atNs) - edge.atNs,
    allowed: check.withinNs,
    resolution: resolutionOf(check.expression, context.histories),
  };
  const concluded = conclude(check, use, seen);
  const unwatched = unwatchedNote({ fromNs: edge.atNs, toNs: dueNs + check.holdNs }, context);
  const isOpen = concluded.outcome === 'inconclusive' && unwatched !== '';
  return {
    ...concluded,
    notes: isOpen ? [...concluded.notes, unwatched] : concluded.notes,
    margin:
      use.observed === null
        ? null
        : { of: 'within', unit: 'ns', value: check.withinNs - use.observed },
    window,
    violations: concluded.outcome === 'fail' ? seen.bad : [],
    unknownNs: totalNs(seen.unknown),
    budget: [use],
  };
}

function conclude(
  check: Back,
  { observed, resolution }: BudgetUse,
  { edgeNs, toNs, until, bad, unknown, leastNs }: Seen,
): Pick<Finding, 'outcome' | 'observed' | 'notes'> {
  const { text, met, unmet } = conditionSubject(check);
  const dueNs = edgeNs + check.withinNs;
  const last = bad.at(-1);
  if (last !== undefined && observed === null) {
    const away = `${text} had been ${unmet} for ${textOfNs(toNs - last.fromNs)} when ${until}`;
    // away before the deadline, and nobody saw what came after it
    if (toNs <= dueNs) {
      return {
        outcome: 'inconclusive',
        observed: away,
        notes: ['the run ended before the time limit, so recovery was not observed'],
      };
    }
    return { outcome: 'fail', observed: `did not recover: ${away}`, notes: [] };
  }
  const backNs = last?.toNs ?? edgeNs;
  const said =
    last === undefined
      ? constantText(text, met, totalNs(unknown) > resolution)
      : `recovered after ${textOfNs(backNs - edgeNs)}`;
  const inconclusive = (note: string) =>
    ({ outcome: 'inconclusive', observed: said, notes: [note] }) as const;
  const margin = dueNs - backNs;
  if (last !== undefined && isInDoubt(margin, resolution)) {
    return inconclusive(marginInDoubtText(margin, resolution));
  }
  if (margin < 0) return { outcome: 'fail', observed: said, notes: [] };
  const unknownNs = totalNs(unknown.filter((span) => span.toNs > dueNs));
  if (unknownNs > resolution)
    return inconclusive(`no data for ${textOfNs(unknownNs)} after the time limit`);
  const heldNs = toNs - backNs;
  if (toNs < dueNs || heldNs < leastNs) {
    const needed =
      heldNs < leastNs
        ? `it must last at least ${textOfNs(leastNs)}`
        : 'it must last until the time limit';
    return inconclusive(
      `the recovery was observed for only ${textOfNs(heldNs)} before ${until}, but ${needed}`,
    );
  }
  return { outcome: 'pass', observed: said, notes: [] };
}
