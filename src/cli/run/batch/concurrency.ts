import { estimateLabSize, maxLabSize } from '../../../runner/lab-size.ts';
import type { PlannedRun } from '../../../runner/read/planned-runs.ts';
import { HEADROOM_MB, type MachineCapacity } from '../../../runner/scheduler.ts';
import { mayHold, type HoldSettings } from '../hold-options.ts';
import type { RunSettings } from '../run-settings.ts';

/** `--jobs`; otherwise a run per core, as far as there is memory for them. */
export function chooseConcurrency(
  plannedRuns: readonly Pick<PlannedRun, 'inputs'>[],
  settings: Pick<RunSettings, 'jobs'> & HoldSettings,
  machine: MachineCapacity,
): number {
  // a lab that runs already is one for all, and so is the person at the keyboard
  const isShared =
    mayHold(settings) ||
    plannedRuns.some(({ inputs }) => inputs.plan.topology.attached !== undefined);
  const { memoryMb } = maxLabSize(plannedRuns.map(({ inputs }) => estimateLabSize(inputs.plan)));
  const capacity = Math.min(machine.cores, Math.floor(machine.freeMb / (memoryMb + HEADROOM_MB)));
  const jobs = settings.jobs ?? (isShared ? 1 : Math.max(1, capacity));
  return Math.min(jobs, plannedRuns.length);
}

/**
 * In which order runs start, as places in `cells`. Of several at a time the longest come first: one that starts when the
 * others are done leaves their cores idle. How long a run takes grows with its lab time and with the nodes that live in it.
 */
export function chooseStartOrder(
  plannedRuns: readonly Pick<PlannedRun, 'inputs'>[],
  jobs: number,
): number[] {
  const indexes = plannedRuns.map((_, index) => index);
  if (jobs === 1) return indexes;
  const sizes = plannedRuns.map(({ inputs: { plan } }) => {
    return (plan.ready.holdNs + plan.longestNs) * plan.topology.nodes.length;
  });
  return indexes.sort((a, b) => (sizes[b] ?? 0) - (sizes[a] ?? 0));
}
