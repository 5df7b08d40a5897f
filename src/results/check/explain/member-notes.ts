import { minOf } from '../../../base/collections/lists.ts';
import type { PlannedCheck } from '../../../experiment/plan/plan.ts';
import { describeAggregates, findAggregates } from '../../../input/scenario/expression/describe-aggregates.ts';
import { getSignalPaths } from '../../../input/scenario/expression/evaluate.ts';
import { withAnonymousViolation } from './anonymous-violation.ts';
import { readSnapshot } from '../bounds/snapshot.ts';
import { readTruth } from '../bounds/truth.ts';
import type { CheckContext, CheckFinding } from '../check-context.ts';
import { getSignalIntervals } from '../log/signal-history.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import { longestNs } from '../time-spans.ts';

/** Says which nodes, or the lack of one, made a check fail or left it without a value. */
export function withMemberNotes(check: PlannedCheck, finding: CheckFinding, context: CheckContext): CheckFinding {
  return withAggregateNotes(check, withAnonymousViolation(check, finding, context), context);
}

/** Adds notes that name the nodes behind the aggregates of a check that failed or had no value. */
function withAggregateNotes(check: PlannedCheck, finding: CheckFinding, context: CheckContext): CheckFinding {
  if (finding.outcome === 'pass' || findAggregates(check.expression).length === 0) return finding;
  const moment = findMoment(check, finding, context);
  if (moment === undefined) return finding;
  const { expression, lookUp } = readSnapshot(check.expression, moment.atNs, context, finding.window?.fromNs);
  const texts = describeAggregates(expression, lookUp);
  return { ...finding, notes: [...finding.notes, ...texts.map((text) => `${moment.label}, ${text}`)] };
}

function findMoment(
  check: PlannedCheck,
  { outcome, violations, window, periods }: CheckFinding,
  context: CheckContext,
): { readonly atNs: number; readonly label: string } | undefined {
  // A `that` check already names the members in its observation.
  if (window === null || check.form === 'that') return undefined;
  const [first] = violations;
  const last = violations.at(-1);
  if (outcome === 'fail' && first !== undefined && last !== undefined) {
    return check.form === 'always' || check.form === 'never'
      ? { atNs: first.fromNs, label: 'at the first violation' }
      : { atNs: last.toNs - 1, label: 'at the end of the violation' };
  }
  const unknown = (periods ?? [window]).flatMap((period) => readTruth(check.expression, true, period, context).unknown);
  const lengthNs = longestNs(unknown);
  const longest = unknown.find(({ fromNs, toNs }) => toNs - fromNs === lengthNs);
  if (longest === undefined) return undefined;
  return { atNs: findMissingMemberNs(check, longest, context), label: 'in the longest period without data' };
}

/** Returns the first time in a gap at which a member of an aggregate is unknown. Another signal may have begun the gap. */
function findMissingMemberNs({ expression }: PlannedCheck, gap: TimeSpan, { histories }: CheckContext): number {
  const starts = findAggregates(expression)
    .flatMap((aggregate) => getSignalPaths(aggregate))
    .flatMap((path) => getSignalIntervals(path, histories, gap).find(({ value }) => value === null)?.fromNs ?? []);
  return starts.length === 0 ? gap.fromNs : minOf(starts);
}
