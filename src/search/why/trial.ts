import { findStandInCheck } from '../../results/check/evaluators/assertions.ts';
import { getClaimId } from '../../results/check/claims.ts';
import { explainUnusable, isUsable } from '../../results/check/is-usable.ts';
import type { RunResult } from '../../results/check/result.ts';
import { computeExceedancePValue } from '../../results/history/statistics/exceedance.ts';

/** The outcome of the check in one run: 'fails' (failed), 'holds' (passed) or 'unknown' (inconclusive). */
export interface TrialSample {
  readonly outcome: 'fails' | 'holds' | 'unknown';
  /** The check's observation, or the reason why the outcome is unknown. */
  readonly observed: string;
  readonly directory: string;
}

/** The changes that a trial makes to the timeline. */
export interface TrialVariant {
  /**
   * The removed steps, and removed faults as `step#index`. The list is empty for the control trial, which removes
   * nothing.
   */
  readonly without: readonly string[];
  /** Set if the remaining steps start this much earlier. The removed steps then include all early ones. */
  readonly earlierMs?: number;
}

/** The runs of one variant of the timeline. */
export interface Trial extends TrialVariant {
  /** The first sample uses the seed of the original run. Each further sample uses different random draws. */
  readonly samples: readonly TrialSample[];
}

/** Returns the outcome of a check in a trial run. An expected failure counts as a failure. */
export function toTrialSample({ claims, checks, reason }: RunResult, name: string, directory: string): TrialSample {
  const findClaim = (wanted: string): RunResult['claims'][number] | undefined =>
    claims.find(({ id }) => id === getClaimId('check', wanted));
  const claim = findClaim(name) ?? findClaim(findStandInCheck(name));
  const toSample = (outcome: TrialSample['outcome'], observed: string): TrialSample => ({
    outcome,
    observed,
    directory,
  });
  const result = checks.find((check) => check.name === name);
  const observed = result?.observedBrief ?? result?.observed ?? 'passed';
  if (claim?.outcome === 'fail') return toSample('fails', observed);
  if (!isUsable(claims, 'failure')) return toSample('unknown', reason);
  if (claim?.outcome !== 'pass') return toSample('unknown', claim?.reason ?? 'the run did not evaluate this check');
  if (claim.cause === 'expected-failure') return toSample('fails', observed);
  const problem = explainUnusable(claims, 'pass');
  if (problem === undefined) return toSample('holds', observed);
  return toSample('unknown', `the check passed, but the run does not count: ${problem}`);
}

/** Returns the first failed sample, or else the first unknown one, or else the first sample. */
export function findWorstSample({ samples }: Trial): TrialSample {
  const findFirst = (wanted: TrialSample['outcome']): TrialSample | undefined =>
    samples.find(({ outcome }) => outcome === wanted);
  return findFirst('fails') ?? findFirst('unknown') ?? samples[0]!;
}

export function countSamples({ samples }: Trial, outcome: TrialSample['outcome']): number {
  return samples.filter((sample) => sample.outcome === outcome).length;
}

/** Three failures in three control runs, against none in three trial runs, give exactly this p-value. */
const SIGNIFICANCE_LEVEL = 0.05;

/**
 * Returns whether `failures` failed control runs out of `tries` are significantly more than no failure in the same
 * number of runs without a step.
 */
export function isFailureRateSignificant(failures: number, tries: number): boolean {
  return computeExceedancePValue(failures, tries, tries) <= SIGNIFICANCE_LEVEL;
}
