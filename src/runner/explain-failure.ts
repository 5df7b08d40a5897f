import { findCauses, type Finding } from '../why/find-causes.ts';
import { findingSentences, trialName } from '../why/finding-text.ts';
import { sampleOf, type Sample } from '../why/trial.ts';
import { buildDifferences } from './compare-logs.ts';
import type { Failure } from './read/failure.ts';
import { readRunFile } from './run-directory.ts';
import type { FinishedRun } from './run.ts';
import type { TrialRuns } from './trial-runs.ts';

/** What `chaos why --json` prints. */
export interface Explanation extends Finding {
  readonly schema: 'chaos.why/1';
  readonly check: string;
  /** the answer first, then how far it goes */
  readonly sentences: readonly string[];
  /** the run as it was, once more */
  readonly repeat: Sample & { readonly sameBytes: boolean };
}

/**
 * Confirms that a failure repeats, and looks for the steps that it depends on.
 * @param onSample after each run, with the name of its trial
 */
export async function explainFailure(
  failure: Failure,
  runs: TrialRuns,
  tries: number,
  onSample: (trial: string, sample: Sample) => void,
): Promise<Explanation> {
  const { check, pinned } = failure;
  const take = (trial: string, { result, directory }: FinishedRun): Sample => {
    const sample = sampleOf(result, check, directory);
    onSample(trial, sample);
    return sample;
  };
  const again = await runs.asItWas();
  const repeat = { ...take('unchanged', again), sameBytes: again.report.digest === failure.digest };
  const finding: Finding =
    repeat.outcome === 'fails'
      ? await findCauses(pinned.steps, tries, async (without, draw) =>
          take(trialName(without, pinned), await runs.without(without, draw)),
        )
      : { answer: repeat.outcome === 'holds' ? 'not-repeated' : 'unknown', causes: [], trials: [] };
  const caveats = repeat.sameBytes ? [] : [otherRunText(failure, again)];
  const sentences = [...findingSentences(finding, pinned), ...caveats];
  return { schema: 'chaos.why/1', check, sentences, repeat, ...finding };
}

function otherRunText({ again: { repeats } }: Failure, { directory }: FinishedRun): string {
  const build = buildDifferences(repeats, readRunFile(directory));
  const reasons = [
    ...(repeats.clock === 'real' ? ['runs in real time are never identical'] : []),
    ...(build.length > 0 ? [`the build has changed (${build.join('; ')})`] : []),
  ];
  return `This result applies to the new runs, not to the stored run: ${reasons.join(', and ') || 'its events were not reproduced'}.`;
}
