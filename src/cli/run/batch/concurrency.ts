import { estimateLabSize, maxLabSize } from '../../../runner/lab-size.ts';
import type { PlannedRun } from '../../../runner/read/planned-runs.ts';
import { MEMORY_HEADROOM_MB, type MachineCapacity } from '../../../runner/scheduler.ts';
import { mayPauseOrKeepLab, type HoldSettings } from '../hold-options.ts';
import type { RunSettings } from '../run-settings.ts';

/** Returns the number of parallel runs: `--jobs`, or one per core as far as memory allows. */
export function chooseConcurrency(
  plannedRuns: readonly Pick<PlannedRun, 'inputs'>[],
  settings: Pick<RunSettings, 'jobs'> & HoldSettings,
  machine: MachineCapacity,
): number {
  // Runs cannot share an existing lab or an interactive prompt.
  const mustRunSerially =
    mayPauseOrKeepLab(settings) || plannedRuns.some(({ inputs }) => inputs.plan.topology.attached !== undefined);
  const { memoryMb } = maxLabSize(plannedRuns.map(({ inputs }) => estimateLabSize(inputs.plan)));
  const capacity = Math.min(machine.cores, Math.floor(machine.freeMb / (memoryMb + MEMORY_HEADROOM_MB)));
  const jobs = settings.jobs ?? (mustRunSerially ? 1 : Math.max(1, capacity));
  return Math.min(jobs, plannedRuns.length);
}

/**
 * Returns the indexes of the runs in the order in which they should start. With parallel jobs, the longest runs start
 * first, because a long run that starts last leaves the other cores idle. The duration is estimated as lab time
 * multiplied by the number of nodes.
 */
export function chooseStartOrder(plannedRuns: readonly Pick<PlannedRun, 'inputs'>[], jobs: number): number[] {
  const indexes = [...plannedRuns.keys()];
  if (jobs === 1) return indexes;
  const estimatedCosts = plannedRuns.map(({ inputs: { plan } }) => {
    return (plan.ready.holdNs + plan.longestNs) * plan.topology.nodes.length;
  });
  return indexes.sort((a, b) => (estimatedCosts[b] ?? 0) - (estimatedCosts[a] ?? 0));
}
