import { joinFirst, unique } from '../../../base/collections/lists.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import type { PlannedCheck } from '../../../experiment/plan/plan.ts';
import { isAnonymous } from '../../../input/scenario/expression/anonymous.ts';
import type { Expression, SignalValue } from '../../../model/signal/expression.ts';
import { findNotableSignals } from '../../../input/scenario/expression/describe-aggregates.ts';
import { evaluate, getSignalPaths } from '../../../input/scenario/expression/evaluate.ts';
import { findEarlierValues, getOperands } from '../../../input/scenario/expression/operands.ts';
import { toSignalValue } from '../../../input/scenario/expression/partial-value.ts';
import { printExpression } from '../../../input/scenario/expression/print.ts';
import { formatSignalValue } from '../../../model/signal/format-signal-value.ts';
import { splitEarlierTerms, type EarlierTerm } from '../bounds/earlier-terms.ts';
import { readValueAt } from '../bounds/earlier-values.ts';
import { readSnapshot } from '../bounds/snapshot.ts';
import { readMoment, readSegments } from '../bounds/truth.ts';
import type { CheckContext, CheckFinding } from '../check-context.ts';
import { getExpressionUnit } from '../measures/display-unit.ts';
import { formatNs } from '../../../base/text/format.ts';
import { getSignalIntervals } from '../log/signal-history.ts';
import { resolveBoundary } from '../windows.ts';

const MAX_LISTED_VALUES = 5;

/** Adds the earlier values to the observation of a check, and explains those that left it inconclusive. */
export function withEarlierValues(check: PlannedCheck, finding: CheckFinding, context: CheckContext): CheckFinding {
  const { window, outcome, violations } = finding;
  if (window === null || findEarlierValues(check.expression).length === 0) return finding;
  const atNs = violations[0]?.fromNs ?? window.fromNs;
  const { expression, terms, lookUp } = readSnapshot(check.expression, atNs, context, window.fromNs);
  const notable = getOperands(expression).flatMap((operand) => findNotableSignals(operand, lookUp));
  const values = notable.flatMap((path) => {
    const term = terms.get(path);
    if (term === undefined) return [];
    const [name, format] = [printExpression(term.of), createFormatter(term, context)];
    if (term.at !== undefined) {
      const { seen } = readValueAt(term.of, term.at, context);
      const now = check.form === 'that' || violations.length === 0 ? seen : evaluate(term.of, lookUp);
      const change = now === seen || now === null ? '' : `, but ${format(now)} at ${formatNs(atNs)}`;
      return `${name} was ${format(seen)} at ${term.at.text}${change}`;
    }
    const [before, now] = [toSignalValue(lookUp(path)), evaluate(term.of, lookUp)];
    if (before === null || before === now || violations.length === 0) return [];
    return `${name} changed from ${format(before)} to ${format(now)} at ${formatNs(atNs)}`;
  });
  const isListed = values.length > 0 && finding.observed !== 'not known';
  const listed = joinFirst(unique(values), MAX_LISTED_VALUES);
  const withValues = finding.observed === '' ? listed : `${finding.observed} (${listed})`;
  const observed = isListed ? withValues : finding.observed;
  if (outcome === 'pass') return { ...finding, observed };
  const span = outcome === 'fail' ? (violations[0] ?? window) : window;
  const anonymous = explainAnonymousValues(check.expression, span, context);
  if (outcome === 'fail') return { ...finding, observed, notes: [...finding.notes, ...anonymous] };
  const reasons = explainEarlierValues(check.expression, context);
  const notes = reasons.length > 0 ? reasons : withGapNotes(finding.notes, check.expression, window, context);
  return { ...finding, observed, notes: [...notes, ...anonymous] };
}

/** Explains the earlier values of an expression that are not known well enough. */
export function explainEarlierValues(expression: Expression, context: CheckContext): readonly string[] {
  const reasons = [...splitEarlierTerms(expression).terms.values()].flatMap((term) => {
    if (term.at === undefined) return [];
    const name = printExpression(term);
    const boundary = resolveBoundary(term.at, context.times);
    if (!boundary.found) return `${name} is not known: ${boundary.reason}`;
    const { seen, possible } = readValueAt(term.of, term.at, context);
    if (possible.includes(null)) return `${name} is not known: there was no data at that time`;
    if (possible.length === 1) return term.isMatched && isAnonymous(seen) ? explainAnonymous(name, seen) : [];
    return `${name} could be ${possible.map(createFormatter(term, context)).join(' or ')}: it changed too close to that time. Poll more often, or use another moment`;
  });
  return unique(reasons).slice(0, MAX_LISTED_VALUES);
}

/** Explains the first `none` or `several` in a span that is compared with an earlier value. */
export function explainAnonymousValues(
  expression: Expression,
  span: TimeSpan,
  context: CheckContext,
): readonly string[] {
  const matched = [...splitEarlierTerms(expression).terms.values()].filter(({ isMatched }) => isMatched);
  for (const term of matched) {
    const segments =
      span.toNs > span.fromNs ? readSegments(term.of, span, context) : [readMoment(term.of, span.fromNs, context)];
    const later = segments.find(({ seen }) => isAnonymous(seen));
    if (later !== undefined) return [explainAnonymous(printExpression(term.of), later.seen)];
  }
  return [];
}

export function explainAnonymous(name: string, value: SignalValue): string {
  return `${name} was '${String(value)}', which does not identify a node or value to compare with`;
}

/** The first note is the reason for the result, so a cause goes before the other notes, and advice goes after them. */
function withGapNotes(
  notes: readonly string[],
  expression: Expression,
  window: TimeSpan,
  context: CheckContext,
): readonly string[] {
  for (const { of, at } of splitEarlierTerms(expression).terms.values()) {
    const values = at === undefined ? readSegments(of, window, context).map(({ seen }) => seen) : [];
    if (!values.includes(null)) continue;
    const responds = getSignalPaths(of)[0]?.replace(/[^.]+$/u, 'responds') ?? '';
    const isAllowed = getSignalPaths(expression).includes(responds);
    if (values[0] === null && isAllowed) {
      const cause = `${printExpression(of)} had no value when the window started, so its change across that gap may lie before the window`;
      return [`${cause}. Start the window before the gap`];
    }
    if (!isAllowed && getSignalIntervals(responds, context.histories, window).some(({ value }) => value === false)) {
      return [
        ...notes,
        `to compare only the values before and after the gap, start the condition with 'not ${responds} or'`,
      ];
    }
  }
  return notes;
}

function createFormatter({ of }: EarlierTerm, { histories }: CheckContext): (value: SignalValue) => string {
  const { factor, unit } = getExpressionUnit(of, histories);
  const suffix = factor === 1 ? '' : ` ${unit}`;
  return (value) =>
    typeof value === 'number'
      ? formatSignalValue(value * factor, undefined) + suffix
      : formatSignalValue(value, undefined);
}
