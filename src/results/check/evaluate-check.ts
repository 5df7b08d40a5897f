import { unique } from '../../base/collections/lists.ts';
import { errorMessage } from '../../base/errors/chaos-error.ts';
import { getCheckedSignals } from '../../experiment/plan/checks/measure-checks.ts';
import type { PlannedCheck } from '../../experiment/plan/plan.ts';
import { getSignalPaths } from '../../input/scenario/expression/evaluate.ts';
import { askAlways } from './evaluators/always.ts';
import { askBack } from './evaluators/back.ts';
import { getUnseenDoubt, withEndlessOutages, withOpenTotals, withUnseenOutages } from './bounds/ledger-totals.ts';
import { listSlowerLogs } from './bounds/slower-requests.ts';
import { withBounds } from './budget-bounds.ts';
import type { CheckContext, CheckFinding } from './check-context.ts';
import { getOutcome, toOpenQuestion, type Question } from './evaluators/question.ts';
import { decideLimit, preventPass, type Widening } from './limit.ts';
import { formatExpected } from './explain/format-expected.ts';
import { withEarlierValues } from './explain/earlier-notes.ts';
import { askEventually } from './evaluators/eventually.ts';
import { askWithoutStrayLosses } from './lossy-paths.ts';
import { findUnreliableSignal, withLedgerProblems } from './validity/ledger-problems.ts';
import { askMeasureCheck } from './evaluators/measure-check.ts';
import { withMemberNotes } from './explain/member-notes.ts';
import { withRequestFailures } from './explain/request-failures.ts';
import type { CheckResult } from './result.ts';
import { askThat } from './evaluators/that.ts';
import { describeUntouched } from './pass-notes.ts';
import { listUnsearchedValues } from './worst-case.ts';

/**
 * Evaluates one check. If the evaluation throws, the check is inconclusive and reports the error. Other checks are not
 * affected.
 */
export function evaluateCheck(check: PlannedCheck, context: CheckContext): CheckResult {
  const { untouched = [], ...finding } = evaluateSafely(check, context);
  const expectedFailureReason = check.known;
  const notes = unique(finding.notes);
  const isUntouched = finding.outcome === 'pass' && untouched.length > 0 && !context.noFaults;
  if (isUntouched)
    notes.push(
      `${describeUntouched(untouched)}. Either the failover lost nothing, or the check does not depend on the fault's target`,
    );
  const failedAsExpected = expectedFailureReason !== null && finding.outcome === 'fail';
  if (failedAsExpected) notes.push(`expected failure: ${expectedFailureReason}`);
  // The expected failure usually needs the faults, so a pass in a control run does not show that it is fixed.
  if (expectedFailureReason !== null && finding.outcome === 'pass' && !context.noFaults) {
    notes.push(
      `this check now passes but is marked as an expected failure ("${expectedFailureReason}"): remove its 'known' key, or add 'only' if the failure depends on a parameter`,
    );
  }
  return {
    name: check.name,
    ...(check.formerly !== undefined && { formerly: check.formerly }),
    form: check.form,
    ...finding,
    outcome: failedAsExpected ? 'known' : finding.outcome,
    expected: formatExpected(check),
    notes,
    ...(isUntouched && { untouched }),
    known: expectedFailureReason,
    signals: getCheckedSignals(check),
  };
}

function evaluateSafely(check: PlannedCheck, context: CheckContext): CheckFinding {
  try {
    const question = askAtAnyMoment(check, context);
    const objections = [...listPassObjections(check, context), ...listMissedComputation(check, question, context)];
    const finding = withEarlierValues(check, answer(question, objections), context);
    const explained = withMemberNotes(check, withRequestFailures(check, finding, context), context);
    return withLedgerProblems(check, explained, context);
  } catch (error) {
    return answer(toOpenQuestion(`internal error in this check: ${errorMessage(error)}`), []);
  }
}

function answer({ estimates, limit, describe }: Question, objections: readonly Widening[]): CheckFinding {
  const widened = [...estimates].map(
    ([name, estimate]) => [name, { ...estimate, widenings: [...estimate.widenings, ...objections] }] as const,
  );
  const decision = decideLimit(new Map(widened), limit);
  const [, doubt] = decision.doubts[0] ?? [];
  const { budget = [], ...description } = describe(decision);
  return {
    outcome: decision.outcome,
    ...(doubt && { cause: doubt.type }),
    margin: null,
    violations: [],
    unknownNs: 0,
    ...description,
    budget: withBounds(budget, new Map(widened), decision),
  };
}

/**
 * Lists the reasons against a pass that do not depend on the form of the check. Some signals are logged with their final
 * value, which is enough for a failure. A pass must also hold for the values that they may have had, or may still reach.
 */
function listPassObjections(check: PlannedCheck, context: CheckContext): readonly Widening[] {
  if (check.vacuity !== undefined) return [preventPass({ type: 'unavailable', reason: check.vacuity })];
  const alternatives = [
    { log: withOpenTotals(listTimedSignals(check), context), doubt: { type: 'early-total' } },
    { log: withEndlessOutages(getCheckedSignals(check), context), doubt: { type: 'cut-off', by: 'run' } },
    { log: findUnseenOutages(check, context), doubt: getUnseenDoubt(getCheckedSignals(check), context) },
  ] as const;
  return alternatives.flatMap(({ log, doubt }) =>
    log === undefined || getOutcome(ask(check, log)) === 'pass' ? [] : preventPass(doubt),
  );
}

/** A check that allows no outage at all asks only for clean samples, so the outages that they miss do not count. */
function findUnseenOutages(check: PlannedCheck, context: CheckContext): CheckContext | undefined {
  const paths = getCheckedSignals(check);
  const shortest = withUnseenOutages(paths, 'withShortestUnseen', context);
  const allowsOutages = shortest !== undefined && getOutcome(ask(check, shortest)) === 'pass';
  return allowsOutages ? withUnseenOutages(paths, 'withLongestUnseen', context) : undefined;
}

/** A pass or a failure must also hold if the computation that the warp clock missed takes its time. */
function listMissedComputation(check: PlannedCheck, question: Question, context: CheckContext): readonly Widening[] {
  const logs = listSlowerLogs(getCheckedSignals(check), context);
  if (logs.every((log) => getOutcome(ask(check, log)) === getOutcome(question))) return [];
  return [{ to: null, doubt: { type: 'computation', computations: context.computations ?? [] } }];
}

/** The planner allows a measure of a bare total only where it equals the final value. */
function listTimedSignals(check: PlannedCheck): readonly string[] {
  if (!('measures' in check)) return getCheckedSignals(check);
  return Object.values(check.measures).flatMap(({ expression }) =>
    expression.type === 'signal' ? [] : getSignalPaths(expression),
  );
}

function askAtAnyMoment(check: PlannedCheck, context: CheckContext): Question {
  const question = ask(check, context);
  const estimates = [...question.estimates].map(([name, estimate]) => {
    const widenings = [...estimate.widenings, ...listUnsearchedValues(check, name, context.worstCase)];
    return [name, { ...estimate, widenings }] as const;
  });
  return { ...question, estimates: new Map(estimates) };
}

function ask(check: PlannedCheck, context: CheckContext): Question {
  const unreliable = findUnreliableSignal(getCheckedSignals(check), context);
  if (unreliable !== undefined) return toOpenQuestion(unreliable);
  switch (check.form) {
    case 'always':
    case 'never':
      return askAlways(check, context);
    case 'back':
      return askWithoutStrayLosses(check, askBack, context);
    case 'eventually':
      return askWithoutStrayLosses(check, askEventually, context);
    case 'that':
      return 'at' in check ? askThat(check, context) : askMeasureCheck(check, context);
    default:
      return check satisfies never;
  }
}
