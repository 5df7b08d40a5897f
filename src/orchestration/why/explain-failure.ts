import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { parseFaultName } from '../../plugins/fault/fault-name.ts';
import type { Plan } from '../../experiment/plan/plan.ts';
import { describeBuildDifferences } from '../runner/replay/compare-logs.ts';
import type { StoredFailure } from '../runner/read/stored-failure.ts';
import { readRunFile } from '../runner/directory/run-directory.ts';
import { findCauses, type CauseFinding, type RunTrial } from '../../search/why/find-causes.ts';
import { describeFinding, formatTrialName, TRIAL_OUTCOME_LABELS } from '../../search/why/format-finding.ts';
import { removeFaults } from '../../search/why/remove-faults.ts';
import { skipEarlySteps } from '../../search/why/skip-early-steps.ts';
import { toTrialSample, type TrialSample } from '../../search/why/trial.ts';
import type { TrialBatch } from '../trials/trial-batch.ts';

/** The cache holds only a few checkpoints, so further ones would displace these before a run uses them. */
const MAX_SHARED_PASTS = 5;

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
 * cause the failure. The runs are stored inside the original run directory, so the history and the gate do not see them.
 * @param tries the number of runs that must pass without a step
 */
export async function explainFailure(
  failure: StoredFailure,
  batch: TrialBatch,
  tries: number,
): Promise<FailureExplanation> {
  const { check, pinnedPlan, rerunRequest } = failure;
  const repeats = { ...rerunRequest.repeats, command: ['chaos', 'why', failure.directory, check] };
  let runCount = 0;
  const run = (trial: string, plan: Plan, sharedUntilNs: readonly number[]): Promise<FailureExplanation['repeat']> => {
    const number = (runCount += 1);
    const directory = batch.directory.locate(String(number));
    const sampled = batch.run({
      directory,
      // The first run shows whether the failure repeats.
      startsFromBoot: number === 1,
      plan: () => ({ ...rerunRequest, plan, repeats, sharedUntilNs, name: `why-${plan.name}`, isTrial: true }),
      read({ evaluation, report }) {
        assert(evaluation !== undefined);
        const sample = toTrialSample(evaluation, check, directory);
        batch.print(`  run ${number}, ${trial}: ${TRIAL_OUTCOME_LABELS[sample.outcome]}`);
        return { ...sample, sameBytes: report.digest === failure.digest };
      },
    });
    // A CI job that collects every junit.xml below reports/ would treat this one as a result.
    return sampled.finally(() => rmSync(join(directory, 'junit.xml'), { force: true }));
  };
  const { steps } = pinnedPlan;
  const late = skipEarlySteps(pinnedPlan);
  const startsNs = [...steps.slice(0, 1), ...steps.slice(1 - MAX_SHARED_PASTS)].map(({ startNs }) => startNs);
  const repeat = await run('unchanged', rerunRequest.plan, startsNs);
  // If pinning has changed no step, the first control run would only repeat the start of this one.
  const isRepeatControl =
    repeat.sameBytes && steps.every((step) => rerunRequest.plan.steps.some((own) => isDeepStrictEqual(own, step)));
  const runTrial: RunTrial = async (variant, tryIndex) => {
    const { without, earlierMs } = variant;
    const plan = removeFaults(earlierMs === undefined ? pinnedPlan : late!.plan, without, tryIndex);
    const firstChanged = plan.steps.find(({ id }) => without.some((name) => parseFaultName(name).step === id));
    // The control run with this seed is the same until that step.
    const isShared = firstChanged !== undefined && tryIndex < MAX_SHARED_PASTS;
    const { sameBytes: _sameBytes, ...sample } =
      isRepeatControl && without.length === 0 && tryIndex === 0
        ? repeat
        : await run(formatTrialName(variant, pinnedPlan), plan, isShared ? [firstChanged.startNs] : []);
    return sample;
  };
  const finding: CauseFinding =
    repeat.outcome === 'fails'
      ? await findCauses(steps, tries, runTrial, late)
      : { answer: repeat.outcome === 'holds' ? 'not-repeated' : 'unknown', causes: [], trials: [] };
  const caveats = repeat.sameBytes ? [] : [formatNotIdenticalCaveat(failure, repeat)];
  const sentences = [...describeFinding(finding, pinnedPlan), ...caveats];
  return { schema: 'chaos.why/1', check, sentences, repeat, ...finding };
}

function formatNotIdenticalCaveat({ rerunRequest: { repeats } }: StoredFailure, { directory }: TrialSample): string {
  const buildDifferences = describeBuildDifferences(repeats, readRunFile(directory));
  const reasons = [
    ...(repeats.clock === 'real' ? ['runs in real time are never identical'] : []),
    ...(buildDifferences.length > 0 ? [`the build has changed (${buildDifferences.join('; ')})`] : []),
  ];
  return `This result applies to the new runs, not to the stored run: ${reasons.join(', and ') || 'its events were not reproduced'}.`;
}
