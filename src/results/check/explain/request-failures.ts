import { unique } from '../../../base/collections/lists.ts';
import type { PlannedCheck } from '../../../experiment/plan/plan.ts';
import { formatRequestFailure, isInconclusiveProblem } from '../../../plugins/probe/requests/failure.ts';
import type { Expression } from '../../../model/signal/expression.ts';
import { getSignalPaths } from '../../../input/scenario/expression/evaluate.ts';
import { getSignalTiming } from '../bounds/signal-log.ts';
import type { CheckContext, CheckFinding } from '../check-context.ts';
import { getSignalFlow, getSignalValueAt } from '../log/signal-history.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import { findDecisiveViolation } from './decisive-violation.ts';
import type { RequestFailed } from '../../../model/events/wire-events.ts';

/** Adds the exit codes and output of failed probe requests to the notes of a check that did not pass. */
export function withRequestFailures(check: PlannedCheck, finding: CheckFinding, context: CheckContext): CheckFinding {
  const { outcome, window, notes } = finding;
  if (window === null || outcome === 'pass') return finding;
  // The note must describe the same violation as the events under the check.
  const violation = outcome === 'fail' ? findDecisiveViolation({ ...finding, form: check.form }, check) : undefined;
  const failures = findNotableFailures(check.expression, violation ?? window, context);
  // Put the causes first, because the first note becomes the reason of an inconclusive run.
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

/** Returns a note for each probe in the expression that had an inconclusive request in the window. */
export function getInconclusiveRequestNotes(
  expression: Expression,
  window: TimeSpan,
  context: CheckContext,
): readonly string[] {
  return findNotableFailures(expression, window, context)
    .filter(({ problem }) => isInconclusiveProblem(problem))
    .map(formatFailureNote);
}

/** Returns each probe's last inconclusive request, or else its last failure that has details. */
function findNotableFailures(expression: Expression, span: TimeSpan, context: CheckContext): readonly RequestFailed[] {
  return getProbeNames(expression).flatMap((probe) => {
    const failures = findFailures(probe, span, context);
    return (
      failures.findLast(({ problem }) => isInconclusiveProblem(problem)) ??
      failures.findLast(({ detail, output }) => detail !== undefined || output !== undefined) ??
      []
    );
  });
}

/**
 * Returns a probe's failures in a span. Repeated failures are logged only once, so this includes the last earlier
 * failure if the probe was still failing at the start of the span.
 */
function findFailures(probe: string, { fromNs, toNs }: TimeSpan, context: CheckContext): readonly RequestFailed[] {
  const all = context.probes.failures.get(probe) ?? [];
  const inside = all.filter(({ since }) => since > fromNs && since <= toNs);
  const before = all.findLast(({ since }) => since <= fromNs);
  const isFailing = getSignalValueAt(getSignalTiming(`${probe}.answered`, context).probe?.succeeded, fromNs) !== true;
  return before !== undefined && isFailing ? [before, ...inside] : inside;
}

function getProbeNames(expression: Expression): readonly string[] {
  return unique(getSignalPaths(expression).map(getSignalFlow));
}

function formatFailureNote(failure: RequestFailed): string {
  return `a request of probe ${failure.probe} ${formatRequestFailure(failure)}`;
}
