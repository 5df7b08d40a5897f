import type { RunResult } from '../check/result.ts';

/** The outcome of the check in one run: 'fails' (failed), 'holds' (passed) or 'unknown' (inconclusive). */
export interface TrialSample {
  readonly outcome: 'fails' | 'holds' | 'unknown';
  /** The check's observation, or the reason why the outcome is unknown. */
  readonly observed: string;
  readonly directory: string;
}

/** The runs of one variant of the timeline. */
export interface Trial {
  /**
   * The removed steps, and removed faults as `step#index`. The list is empty for the control trial, which removes
   * nothing.
   */
  readonly without: readonly string[];
  /** The first sample uses the seed of the original run. Each further sample uses different random draws. */
  readonly samples: readonly TrialSample[];
}

/**
 * Returns the outcome of a check in a trial run. A failure counts only if the host was fast enough and the faults were
 * applied as configured. A pass counts only if the run is also free of any other reason to be inconclusive.
 */
export function toTrialSample(result: RunResult, name: string, directory: string): TrialSample {
  const { outcome, checks, host, dose } = result;
  // The built-in check 'stopped programs restart' exists only when it fails.
  const check = checks.find((candidate) => candidate.name === name) ?? { outcome: 'pass', observed: 'passed' };
  const { observed } = check;
  // The stored values mean: 'spoiled', the host was too slow; 'not-delivered', a fault did not have its configured
  // effect; 'known', an expected failure.
  const isInvalid = host.outcome === 'spoiled' || dose.outcome === 'not-delivered';
  const hasFailed = check.outcome === 'known' ? !isInvalid : check.outcome === 'fail' && outcome === 'fail';
  if (hasFailed) return { outcome: 'fails', observed, directory };
  // If another check failed, the run's result is 'fail' even if the run would otherwise be inconclusive. So test those
  // conditions here.
  const hasCompleteEvidence = result.endReason === 'completed' && dose.outcome !== 'unknown' && result.unknown === '';
  if (check.outcome === 'pass' && (outcome === 'pass' || (outcome === 'fail' && hasCompleteEvidence))) {
    return { outcome: 'holds', observed, directory };
  }
  if (check.outcome === 'pass' && outcome === 'fail') {
    const reason = dose.problems[0] ?? (result.unknown === '' ? 'the run ended early' : result.unknown);
    return { outcome: 'unknown', observed: `the check passed, but the run does not count: ${reason}`, directory };
  }
  return { outcome: 'unknown', observed: result.reason, directory };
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

/**
 * The inverse of the usual 5% significance level. Three failures in three control runs, against none in three trial
 * runs, give exactly p = 1/20.
 */
const INVERSE_SIGNIFICANCE_LEVEL = 20;

/**
 * Applies a one-sided Fisher's exact test to `failures` failed control runs out of `tries`, against no failure in the
 * same number of runs without a step. Returns whether p is at most 0.05.
 */
export function isFailureRateSignificant(failures: number, tries: number): boolean {
  let [allArrangements, extremeArrangements] = [1, 1];
  for (let i = 0; i < failures; i++) {
    allArrangements *= 2 * tries - i;
    extremeArrangements *= tries - i;
  }
  return allArrangements >= INVERSE_SIGNIFICANCE_LEVEL * extremeArrangements;
}
