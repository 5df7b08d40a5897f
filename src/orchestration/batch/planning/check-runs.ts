import { maxOf, sumBy } from '../../../base/collections/lists.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import { estimateDemand, type RunDemand } from '../../runner/machine-capacity.ts';
import { withUniqueNames, type ListedRun } from '../../runner/read/planned-runs.ts';
import { markSharedPasts } from '../../runner/read/shared-pasts.ts';
import type { RunRequest } from '../../runner/run.ts';
import { checkPlanSupportsHold, type HoldSettings } from './hold-settings.ts';
import { rejectScenario, type RejectedScenario, type ScenarioListener } from './rejected-scenario.ts';

/** The runs of a command, before any of them is planned. */
export interface ListedBatch {
  /** The runs of each scenario. */
  readonly groups: readonly (readonly ListedRun[])[];
  readonly rejected: readonly RejectedScenario[];
}

/** A batch is the set of runs that one `chaos run` command starts. */
export interface PlannedBatch {
  readonly runs: readonly EstimatedRun[];
  /** The requests of the runs that were planned in advance. There is at least one for each scenario. */
  readonly samples: readonly RunRequest[];
  /** The scenarios that could not be planned. */
  readonly rejected: readonly RejectedScenario[];
}

export interface EstimatedRun extends ListedRun {
  /** For a run that was not planned in advance, these values come from a nearby run of the same scenario. */
  readonly estimate: {
    /** The maximum lab time after ready. */
    readonly longestNs: number;
    /** The maximum lab time, including the time for which the ready conditions must hold. */
    readonly labTimeNs: number;
    readonly nodeCount: number;
  };
}

/** A batch up to this size is planned completely before its first run starts. */
const MAX_SMALL_BATCH_RUNS = 100;
/** The sample size for a larger batch. Its other runs are planned when their turn comes. */
const SAMPLE_SIZE = 24;

/**
 * Plans the runs of a small batch, or an evenly spaced sample of a large one, so that most mistakes are reported before
 * anything runs. A mistake rejects all runs of its group.
 */
export async function checkRuns(
  { groups, rejected: unlisted }: ListedBatch,
  settings: HoldSettings,
  listener: ScenarioListener,
): Promise<PlannedBatch> {
  const isSmall = sumBy(groups, ({ length }) => length) <= MAX_SMALL_BATCH_RUNS;
  const samplesPerGroup = isSmall ? Infinity : Math.ceil(SAMPLE_SIZE / groups.length);
  const rejected = [...unlisted];
  const checked: Omit<PlannedBatch, 'rejected'>[] = [];
  for (const group of groups) {
    const [first] = group;
    if (first === undefined) continue;
    try {
      checked.push(await checkGroup(group, samplesPerGroup, settings));
    } catch (error) {
      if (error instanceof ChaosError && error.code === 'interrupted') throw error;
      rejected.push(rejectScenario(first.scenario, first.file, error, listener));
    }
  }
  return {
    runs: withUniqueNames(checked.flatMap(({ runs }) => runs)),
    samples: checked.flatMap(({ samples }) => samples),
    rejected,
  };
}

async function checkGroup(
  group: readonly ListedRun[],
  sampleCount: number,
  settings: HoldSettings,
): Promise<Omit<PlannedBatch, 'rejected'>> {
  // The sample includes the first and the last run, because the ends of a range are the most likely to be invalid.
  const spacing = Math.max(1, Math.ceil((group.length - 1) / Math.max(1, sampleCount - 1)));
  const sampledRuns = group.filter((_, index) => index % spacing === 0 || index === group.length - 1);
  const requests: RunRequest[] = [];
  for (const run of sampledRuns) {
    const request = await run.plan();
    checkPlanSupportsHold(request.plan, settings);
    requests.push(request);
  }
  const samples = markSharedPasts(requests);
  const samplesByRun = new Map(sampledRuns.map((run, index) => [run, samples[index]!]));
  const runs: EstimatedRun[] = [];
  for (const run of group) {
    const request = samplesByRun.get(run);
    if (request === undefined) runs.push({ ...run, estimate: runs.at(-1)!.estimate });
    else runs.push({ ...run, plan: () => Promise.resolve(request), estimate: estimateRun(request.plan) });
  }
  return { runs, samples };
}

function estimateRun({ longestNs, ready, topology }: Plan): EstimatedRun['estimate'] {
  return { longestNs, labTimeNs: ready.holdNs + longestNs, nodeCount: topology.nodes.length };
}

/** Returns a demand that is enough for each run of the batch. */
export function estimateLargestDemand({ samples }: Pick<PlannedBatch, 'samples'>): RunDemand {
  const demands = samples.map(({ plan }) => estimateDemand(plan));
  return {
    memoryMb: maxOf(demands.map(({ memoryMb }) => memoryMb)),
    mustRunAlone: demands.some(({ mustRunAlone }) => mustRunAlone),
  };
}
