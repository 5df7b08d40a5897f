import { sumBy } from '../../../base/collections/lists.ts';
import { waitForBuild, findRunningBuild, type RunningBuild } from '../../../experiment/kernel/build/build-progress.ts';
import { listBuiltKernels } from '../../../experiment/kernel/find-kernel.ts';
import { shouldWaitForKernelBuild } from '../../../experiment/kernel/build/worth-waiting.ts';
import { resolveDriver } from '../../../orchestration/runner/driver.ts';
import { findKernelRequirements } from '../../../orchestration/runner/kernel-needs.ts';
import { createBuildProgress } from '../../build-progress.ts';
import type { Io } from '../../io.ts';
import type { PlannedBatch } from '../../../orchestration/batch/planning/check-runs.ts';
import type { RunSettings } from '../run-settings.ts';

/** Waits for an embedded kernel build in progress, unless the runs would finish sooner without that kernel. */
export async function waitForKernelBuild(
  batch: PlannedBatch,
  settings: RunSettings,
  jobs: number,
  io: Io,
): Promise<void> {
  const build = await findBuildToAwait(batch, jobs);
  if (build === undefined) return;
  if (settings.quiet) {
    await waitForBuild(build.cache, { onStep: () => undefined });
    return;
  }
  io.err('waiting for the embedded kernel build to finish (use --kernel host to run without it)\n');
  using progressDisplay = await createBuildProgress(io);
  const hasStalled = (await waitForBuild(build.cache, progressDisplay)) === 'silent';
  progressDisplay.onStep(
    hasStalled ? 'the build has made no progress for a minute; continuing without it' : 'the build has ended',
  );
}

async function findBuildToAwait({ runs, samples }: PlannedBatch, jobs: number): Promise<RunningBuild | undefined> {
  const totalLabTimeNs = sumBy(runs, ({ estimate }) => estimate.labTimeNs);
  for (const { plan, place, noFaults } of samples) {
    const driver = resolveDriver(plan.topology, place);
    // The kernel for containers is chosen separately (see `choosePlacement`).
    if (driver !== 'netns') continue;
    const needs = findKernelRequirements(plan, { driver, noFaults, kernel: place.kernel });
    const build = listBuiltKernels(needs.config).length > 0 ? undefined : findRunningBuild(needs.config);
    if (build && (await shouldWaitForKernelBuild(needs, place, totalLabTimeNs / 1e6 / jobs))) return build;
  }
  return undefined;
}
