import { unique } from '../collections/lists.ts';
import { errorMessage } from '../errors/chaos-error.ts';
import { formatWindowBoundary } from '../plan/describe/format-window-boundary.ts';
import { getCheckedSignals } from '../plan/checks/measure-checks.ts';
import type { PlannedBudget, PlannedCheck, PlannedMeasure } from '../plan/plan.ts';
import { getSignalPaths } from '../scenario/expression/evaluate.ts';
import { findEarlierValues } from '../scenario/expression/operands.ts';
import { printExpression } from '../scenario/expression/print.ts';
import { evaluateAlways } from './evaluators/always.ts';
import { evaluateBack } from './evaluators/back.ts';
import { withEndlessOutages, withOpenTotals } from './bounds/ledger-totals.ts';
import { inconclusiveFinding, type CheckContext, type CheckFinding } from './check-context.ts';
import { toConditionSubject } from './explain/condition-subject.ts';
import { withEarlierValues } from './explain/earlier-notes.ts';
import { LONGER_RUN_ADVICE } from './explain/explain-doubt.ts';
import { evaluateEventually } from './evaluators/eventually.ts';
import { withLedgerProblems } from './validity/ledger-problems.ts';
import { evaluateMeasureCheck } from './evaluators/measure-check.ts';
import { withMemberNotes } from './explain/member-notes.ts';
import { withRequestFailures } from './explain/request-failures.ts';
import type { CheckResult } from './result.ts';
import { evaluateThat } from './evaluators/that.ts';
import { formatCount, formatNs, formatList } from './format.ts';

const EARLY_TOTAL =
  "a ledger's total is known only at the end of the run, and may have been different before. Check it with 'at: run.end'";
const UNFINISHED_OUTAGE = `the client had not recovered when the run ended, so its outage can have any length. ${LONGER_RUN_ADVICE}`;

/**
 * Evaluates one check. If the evaluation throws, the check is inconclusive and reports the error. Other checks are not
 * affected.
 */
export function evaluateCheck(check: PlannedCheck, context: CheckContext): CheckResult {
  const finding = evaluateSafely(check, context);
  const expectedFailureReason = check.known;
  // Several budget components may produce the same note.
  const notes = unique(finding.notes);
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
    known: expectedFailureReason,
    signals: getCheckedSignals(check),
  };
}

function evaluateSafely(check: PlannedCheck, context: CheckContext): CheckFinding {
  try {
    const finding = withEarlierValues(check, evaluateByForm(check, context), context);
    if (finding.outcome === 'pass' && check.vacuity !== undefined) {
      return inconclusiveFinding(check.vacuity, finding.window);
    }
    const open = finding.outcome === 'pass' ? withOpenTotals(listTimedSignals(check), context) : undefined;
    if (open !== undefined && evaluateByForm(check, open).outcome !== 'pass') {
      return inconclusiveFinding(EARLY_TOTAL, finding.window);
    }
    const endless = finding.outcome === 'pass' ? withEndlessOutages(getCheckedSignals(check), context) : undefined;
    if (endless !== undefined && evaluateByForm(check, endless).outcome !== 'pass') {
      return inconclusiveFinding(UNFINISHED_OUTAGE, finding.window);
    }
    const explained = withMemberNotes(check, withRequestFailures(check, finding, context), context);
    return withLedgerProblems(check, explained, context);
  } catch (error) {
    return inconclusiveFinding(`internal error in this check: ${errorMessage(error)}`);
  }
}

/** The planner allows a measure of a bare total only where it equals the final value. */
function listTimedSignals(check: PlannedCheck): readonly string[] {
  if (!('measures' in check)) return getCheckedSignals(check);
  return Object.values(check.measures).flatMap(({ expression }) =>
    expression.type === 'signal' ? [] : getSignalPaths(expression),
  );
}

function evaluateByForm(check: PlannedCheck, context: CheckContext): CheckFinding {
  const undeclared = getCheckedSignals(check).filter((path) => context.histories.get(path)?.declared === null);
  if (undeclared.length > 0) {
    return inconclusiveFinding(`the log does not record the resolution of ${formatList(undeclared)}`);
  }
  switch (check.form) {
    case 'always':
    case 'never':
      return evaluateAlways(check, context);
    case 'back':
      return evaluateBack(check, context);
    case 'eventually':
      return evaluateEventually(check, context);
    case 'that':
      return 'at' in check ? evaluateThat(check, context) : evaluateMeasureCheck(check, context);
    default:
      return check satisfies never;
  }
}

/** Formats the expectation, for example 'always gw.masters <= 1 during bursts + 10s'. */
export function formatExpected(check: PlannedCheck): string {
  const { text, valueWhenMet, valueWhenUnmet } = toConditionSubject(check);
  const isNegated = valueWhenMet === 'false';
  switch (check.form) {
    case 'always': {
      const always = isNegated ? `${text} to stay false` : `always ${text}`;
      return `${always} during ${check.during.text}${formatBudget(check.budget, valueWhenUnmet)}`;
    }
    case 'never':
      return `${isNegated ? `${text} to stay true` : `never ${text}`} during ${check.during.text}`;
    case 'back':
    case 'eventually': {
      const change = check.form === 'back' ? `be ${valueWhenMet} again` : `become ${valueWhenMet}`;
      const hold = check.holdNs > 0 ? `, and to stay ${valueWhenMet} for ${formatNs(check.holdNs)}` : '';
      return `${text} to ${change} within ${formatNs(check.withinNs)} of ${formatWindowBoundary(check.of, formatNs)}${hold}`;
    }
    case 'that': {
      if ('measures' in check) {
        const measures = Object.entries(check.measures).map(
          ([path, measure]) => `${path} is ${formatMeasured(measure)}`,
        );
        return `${printExpression(check.expression)}, where ${formatList(measures)}`;
      }
      const condition = findEarlierValues(check.expression).length > 0 ? `(${check.text})` : check.text;
      return `${condition} at ${formatWindowBoundary(check.at, formatNs)}`;
    }
    default:
      return check satisfies never;
  }
}

function formatMeasured({ form, text, window }: PlannedMeasure): string {
  const preposition = form === 'value' ? 'at' : form === 'convergence' ? 'after' : 'during';
  return `'${form}: ${text}' ${preposition} ${window.text}`;
}

function formatBudget({ longestNs, totalNs, episodes }: PlannedBudget, unmet: string): string {
  const parts: string[] = [];
  if (longestNs !== undefined) parts.push(`${formatNs(longestNs)} per episode`);
  if (totalNs !== undefined) parts.push(`${formatNs(totalNs)} in total`);
  if (episodes !== undefined) parts.push(formatCount(episodes, 'episode'));
  return parts.length === 0 ? '' : `; may be ${unmet} for at most ${formatList(parts)}`;
}
