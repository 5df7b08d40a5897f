import type { PlannedCheck } from '../plan/plan.ts';
import { formatRequestFailure, isInconclusiveProblem } from '../probe/requests/failure.ts';
import type { RequestFailed } from '../events/events.ts';
import type { Expression } from '../scenario/expression/ast.ts';
import { getSignalPaths } from '../scenario/expression/evaluate.ts';
import type { CheckContext, CheckFinding } from './check-context.ts';
import { getSignalOwner, getSignalValueAt } from './signal-history.ts';
import type { TimeSpan } from './value-intervals.ts';

/** Adds the exit codes and output of failed requests to a finding. Turns a pass that lacks results into inconclusive. */
export function withRequestFailures(
  check: PlannedCheck,
  finding: CheckFinding,
  context: CheckContext,
): CheckFinding {
  const { outcome, window, violations, notes } = finding;
  if (window === null) return finding;
  if (outcome === 'pass') {
    const missing = findInconclusiveRequest(check, finding, window, context);
    if (missing === undefined) return finding;
    return { ...finding, outcome: 'inconclusive', notes: [formatFailureNote(missing), ...notes] };
  }
  const spans = outcome === 'fail' && violations.length > 0 ? violations : [window];
  const failures = findNotableFailures(check.expression, spans, context);
  // The first note becomes the reason of an inconclusive run.
  const causedInconclusiveOutcome = ({ problem }: RequestFailed): boolean =>
    outcome === 'inconclusive' && isInconclusiveProblem(problem);
  return {
    ...finding,
    notes: [
      ...failures.filter(causedInconclusiveOutcome).map(formatFailureNote),
      ...notes,
      ...failures.filter((failure) => !causedInconclusiveOutcome(failure)).map(formatFailureNote),
    ],
  };
}

/** Explains why the probes in an expression have no result for part of a window. */
export function getInconclusiveRequestNotes(
  expression: Expression,
  window: TimeSpan,
  context: CheckContext,
): readonly string[] {
  return findNotableFailures(expression, [window], context)
    .filter(({ problem }) => isInconclusiveProblem(problem))
    .map(formatFailureNote);
}

/**
 * Finds a request without a result that a passing check depends on. Checks tolerate an unknown period as short as the
 * signal's resolution, but this request may be the only one that would have failed the check.
 */
function findInconclusiveRequest(
  check: PlannedCheck,
  { unknownNs, budget }: CheckFinding,
  window: TimeSpan,
  context: CheckContext,
): RequestFailed | undefined {
  const fromNs = window.fromNs + (check.form === 'back' ? check.withinNs : 0);
  const hasZeroBudget = check.form === 'back' || budget.some(({ allowed }) => allowed === 0);
  const signals = getSignalPaths(check.expression);
  return getProbeNames(check.expression)
    .flatMap((probe) => findFailures(probe, { ...window, fromNs }, context))
    .findLast(({ probe, problem }) => {
      if (!isInconclusiveProblem(problem)) return false;
      // `problem` stays known, so `never: db.problem == "exit"` would pass although the program never ran.
      const readsProblemSignal =
        check.form !== 'eventually' && signals.includes(`${probe}.problem`);
      return (
        (readsProblemSignal && !check.text.includes(problem)) || (hasZeroBudget && unknownNs > 0)
      );
    });
}

/** Returns each probe's last request without a result, or else its last failure that has details. */
function findNotableFailures(
  expression: Expression,
  spans: readonly TimeSpan[],
  context: CheckContext,
): readonly RequestFailed[] {
  return getProbeNames(expression).flatMap((probe) => {
    const range = { fromNs: spans[0]?.fromNs ?? 0, toNs: spans.at(-1)?.toNs ?? 0 };
    const failures = findFailures(probe, range, context);
    return (
      failures.findLast(({ problem }) => isInconclusiveProblem(problem)) ??
      failures.findLast(({ detail, output }) => detail !== undefined || output !== undefined) ??
      []
    );
  });
}

/** Repeated failures are logged once, so the failure that applies at the start of a span may be older than the span. */
function findFailures(
  probe: string,
  { fromNs, toNs }: TimeSpan,
  { probes, histories }: CheckContext,
): readonly RequestFailed[] {
  const all = probes.failures.get(probe) ?? [];
  const inside = all.filter(({ since }) => since > fromNs && since <= toNs);
  const before = all.findLast(({ since }) => since <= fromNs);
  const isFailing = getSignalValueAt(histories.get(`${probe}.answered`), fromNs) !== true;
  return before !== undefined && isFailing ? [before, ...inside] : inside;
}

function getProbeNames(expression: Expression): readonly string[] {
  return [...new Set(getSignalPaths(expression).map(getSignalOwner))];
}

function formatFailureNote(failure: RequestFailed): string {
  return `a request of probe ${failure.probe} ${formatRequestFailure(failure)}`;
}
