import { findCauses, type CauseFinding } from '../why/find-causes.ts';
import { describeFinding, formatTrialName } from '../why/format-finding.ts';
import { toTrialSample, type TrialSample } from '../why/trial.ts';
import { describeBuildDifferences } from './compare-logs.ts';
import type { StoredFailure } from './read/stored-failure.ts';
import { readRunFile } from './run-directory.ts';
import type { FinishedRun } from './run.ts';
import type { TrialRuns } from './trial-runs.ts';

/** The output of `chaos why --json`. */
export interface FailureExplanation extends CauseFinding {
  readonly schema: 'chaos.why/1';
  readonly check: string;
  /** The answer, followed by its caveats. */
  readonly sentences: readonly string[];
  /** The result of repeating the run unchanged. `sameBytes` is true if its event log is identical to the stored one. */
  readonly repeat: TrialSample & { readonly sameBytes: boolean };
}

/**
 * Reruns a failed run to confirm that the failure repeats. Then reruns it with steps left out, to find the steps that
 * cause the failure.
 * @param tries the number of runs that must pass without a step
 * @param onSample called after each run, with the name of its trial
 */
export async function explainFailure(
  failure: StoredFailure,
  runs: TrialRuns,
  tries: number,
  onSample: (trial: string, sample: TrialSample) => void,
): Promise<FailureExplanation> {
  const { check, pinnedPlan } = failure;
  const recordSample = (trial: string, { result, directory }: FinishedRun): TrialSample => {
    const sample = toTrialSample(result, check, directory);
    onSample(trial, sample);
    return sample;
  };
  const rerun = await runs.runUnchanged();
  const repeat = {
    ...recordSample('unchanged', rerun),
    sameBytes: rerun.report.digest === failure.digest,
  };
  const finding: CauseFinding =
    repeat.outcome === 'fails'
      ? await findCauses(pinnedPlan.steps, tries, async (omittedSteps, attempt) =>
          recordSample(formatTrialName(omittedSteps, pinnedPlan), await runs.runWithout(omittedSteps, attempt)),
        )
      : { answer: repeat.outcome === 'holds' ? 'not-repeated' : 'unknown', causes: [], trials: [] };
  const caveats = repeat.sameBytes ? [] : [formatNotIdenticalCaveat(failure, rerun)];
  const sentences = [...describeFinding(finding, pinnedPlan), ...caveats];
  return { schema: 'chaos.why/1', check, sentences, repeat, ...finding };
}

function formatNotIdenticalCaveat({ rerunRequest: { repeats } }: StoredFailure, { directory }: FinishedRun): string {
  const buildDifferences = describeBuildDifferences(repeats, readRunFile(directory));
  const reasons = [
    ...(repeats.clock === 'real' ? ['runs in real time are never identical'] : []),
    ...(buildDifferences.length > 0 ? [`the build has changed (${buildDifferences.join('; ')})`] : []),
  ];
  return `This result applies to the new runs, not to the stored run: ${reasons.join(', and ') || 'its events were not reproduced'}.`;
}
