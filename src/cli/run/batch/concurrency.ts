import { countSlots, type Executor } from '../../../batch/executor.ts';
import { sumBy } from '../../../collections/lists.ts';
import { mayPauseOrKeepLab, type HoldSettings } from '../hold-options.ts';
import type { RunSettings } from '../run-settings.ts';
import { estimateLargestDemand, type EstimatedRun, type PlannedBatch } from './check-runs.ts';

/** Returns the fixed number of parallel runs per machine, or undefined if its cores and memory decide. */
export function chooseJobs(settings: Pick<RunSettings, 'jobs'> & HoldSettings): number | undefined {
  // Runs cannot share an interactive prompt.
  return settings.jobs ?? (mayPauseOrKeepLab(settings) ? 1 : undefined);
}

/** Returns how many of the batch's largest runs the executors start at once. */
export function countParallelRuns(
  batch: Pick<PlannedBatch, 'runs' | 'samples'>,
  executors: readonly Executor[],
): number {
  const demand = estimateLargestDemand(batch);
  const usable = executors.filter(({ lost }) => lost?.aborted !== true);
  const slots = sumBy(usable, (executor) => countSlots(executor, demand, batch.runs.length));
  return Math.max(1, Math.min(slots, batch.runs.length));
}

/**
 * Returns the indexes of the runs in the order in which they should start. With parallel runs, the longest runs start
 * first, because a long run that starts last leaves the other cores idle. The duration is estimated as lab time
 * multiplied by the number of nodes.
 */
export function chooseStartOrder(runs: readonly Pick<EstimatedRun, 'estimate'>[], isParallel: boolean): number[] {
  const indexes = [...runs.keys()];
  if (!isParallel) return indexes;
  const costs = runs.map(({ estimate }) => estimate.labTimeNs * estimate.nodeCount);
  return indexes.sort((a, b) => (costs[b] ?? 0) - (costs[a] ?? 0));
}
