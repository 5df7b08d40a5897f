import type { RunResult } from '../check/result.ts';

/** What one run says of the check. */
export interface TrialSample {
  readonly outcome: 'fails' | 'holds' | 'unknown';
  /** what the check saw, or why nothing is known */
  readonly observed: string;
  readonly directory: string;
}

/** The runs of one variant of the timeline. */
export interface Trial {
  /** steps, and faults of steps as `step#index`; none: the control */
  readonly without: readonly string[];
  /** the first has the seed of the run; each further one other luck */
  readonly samples: readonly TrialSample[];
}

/** A check fails only in a run that nothing has spoiled, and holds only in one of which everything is known. */
export function toTrialSample(result: RunResult, name: string, directory: string): TrialSample {
  const { outcome, checks, host, dose } = result;
  // 'runs again' is a check only where it fails
  const check = checks.find((candidate) => candidate.name === name) ?? {
    outcome: 'pass',
    observed: 'passed',
  };
  const { observed } = check;
  const isInvalid = host.outcome === 'spoiled' || dose.outcome === 'not-delivered';
  if (check.outcome === 'known' ? !isInvalid : check.outcome === 'fail' && outcome === 'fail') {
    return { outcome: 'fails', observed, directory };
  }
  // the failure of another check hides what would have made the run inconclusive
  const isKnown =
    result.endReason === 'completed' && dose.outcome !== 'unknown' && result.unknown === '';
  if (check.outcome === 'pass' && (outcome === 'pass' || (outcome === 'fail' && isKnown))) {
    return { outcome: 'holds', observed, directory };
  }
  if (check.outcome === 'pass' && outcome === 'fail') {
    const reason =
      dose.problems[0] ?? (result.unknown === '' ? 'the run ended early' : result.unknown);
    return {
      outcome: 'unknown',
      observed: `the check passed, but the run does not count: ${reason}`,
      directory,
    };
  }
  return { outcome: 'unknown', observed: result.reason, directory };
}

/** The first run in which the check failed, else one that says nothing, else the first. */
export function findWorstSample({ samples }: Trial): TrialSample {
  const findFirst = (wanted: TrialSample['outcome']): TrialSample | undefined =>
    samples.find(({ outcome }) => outcome === wanted);
  return findFirst('fails') ?? findFirst('unknown') ?? samples[0]!;
}

export function countSamples({ samples }: Trial, outcome: TrialSample['outcome']): number {
  return samples.filter((sample) => sample.outcome === outcome).length;
}

/** The usual level of 5 %: three failures in three against none in three just reach it. */
const MIN_ODDS = 20;

/**
 * Fisher's exact test, one-sided: were a step of no account, would all failures fall among the runs with it, and none among as many
 * without it, at most one time in twenty?
 */
export function isFailureRateSignificant(failures: number, tries: number): boolean {
  let [allArrangements, extremeArrangements] = [1, 1];
  for (let i = 0; i < failures; i++) {
    allArrangements *= 2 * tries - i;
    extremeArrangements *= tries - i;
  }
  return allArrangements >= MIN_ODDS * extremeArrangements;
}
