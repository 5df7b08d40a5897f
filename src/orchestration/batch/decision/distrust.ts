// The rule for problems that a run's report cannot show. The command and the library both apply it. The stored report is
// not changed, because it is a function of the run's own logs.
import { summarizeError } from '../../../base/errors/format-error.ts';
import { getClaimId } from '../../../results/check/claims.ts';
import type { ClaimResult, Outcome } from '../../../results/check/result.ts';
import type { Report } from '../../../results/report/report.ts';
import { serializeError } from '../../runner/serialized-error.ts';
import type { FinishedResult } from '../events.ts';

export interface RunProblems {
  /** True if the engine had an internal error. */
  readonly isBug: boolean;
  /** A problem with the result that is not in its report, such as 'reports not written'. */
  readonly problem?: string | undefined;
  /** Describes the difference if two workers gave different checksums for this run. */
  readonly mismatch?: string | undefined;
}

interface Distrust {
  readonly cause: 'mismatch' | 'internal-error';
  readonly reason: string;
}

/** Returns the problems that a result shows by itself. A mismatch arrives as a separate event. */
export function getRunProblems({ internalErrorLog, writeError }: FinishedResult): RunProblems {
  const problem =
    writeError === undefined ? undefined : `reports not written: ${summarizeError(serializeError(writeError))}`;
  return { isBug: internalErrorLog !== null, problem };
}

/** Returns the reason why a report cannot be trusted, if there is one. */
export function findDistrust({ isBug, problem, mismatch }: RunProblems): Distrust | undefined {
  if (mismatch !== undefined) return { cause: 'mismatch', reason: `not repeatable: ${mismatch}` };
  if (isBug) return { cause: 'internal-error', reason: 'the engine had an internal error' };
  return problem === undefined ? undefined : { cause: 'internal-error', reason: problem };
}

/** A distrusted pass is inconclusive. The other outcomes stay. */
export function distrustOutcome(outcome: Outcome): Outcome {
  return outcome === 'pass' ? 'inconclusive' : outcome;
}

export function distrustReport(report: Report, { cause, reason }: Distrust): Report {
  const hasPassed = report.verdict.outcome === 'pass';
  const claim: ClaimResult = {
    id: getClaimId('log', 'trusted'),
    about: 'log',
    definition: 'the engine works, and all workers agree',
    outcome: 'inconclusive',
    cause,
    reason,
    isDecisive: hasPassed,
  };
  const judgement = `${reason} (the checks passed)`;
  const explanation = hasPassed && { reason: judgement, judgement, answer: undefined };
  return {
    ...report,
    claims: [...report.claims, claim],
    verdict: { ...report.verdict, ...explanation, outcome: distrustOutcome(report.verdict.outcome) },
    notes: [...report.notes, reason],
  };
}

/** Applies the rule to the report and the evaluation of a result. */
export function distrustResult(result: FinishedResult, mismatch?: string): FinishedResult {
  const distrust = findDistrust({ ...getRunProblems(result), mismatch });
  if (distrust === undefined) return result;
  const report = distrustReport(result.report, distrust);
  const { outcome, judgement: reason } = report.verdict;
  const evaluation = result.evaluation && { ...result.evaluation, outcome, reason, claims: report.claims };
  return { ...result, report, evaluation };
}
