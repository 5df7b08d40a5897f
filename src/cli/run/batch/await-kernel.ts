import { sumBy } from '../../../collections/lists.ts';
import { waitForBuild, findRunningBuild, type RunningBuild } from '../../../kernel/build-progress.ts';
import { listBuiltKernels } from '../../../kernel/find-kernel.ts';
import { shouldWaitForKernelBuild } from '../../../kernel/worth-waiting.ts';
import { resolveDriver } from '../../../runner/driver.ts';
import { findKernelRequirements } from '../../../runner/kernel-needs.ts';
import type { PlannedRun } from '../../../runner/read/planned-runs.ts';
import { createBuildProgress } from '../../build-progress.ts';
import type { Io } from '../../io.ts';
import { toRunRequest } from './run-with-retries.ts';
import type { RunSettings } from '../run-settings.ts';

/** Waits for an embedded kernel build in progress, unless the runs would finish sooner without that kernel. */
export async function waitForKernelBuild(
  plannedRuns: readonly PlannedRun[],
  settings: RunSettings,
  jobs: number,
  io: Io,
): Promise<void> {
  const build = await findBuildToAwait(plannedRuns, settings, jobs);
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

async function findBuildToAwait(
  plannedRuns: readonly PlannedRun[],
  settings: RunSettings,
  jobs: number,
): Promise<RunningBuild | undefined> {
  const totalLabTimeNs = sumBy(plannedRuns, ({ inputs: { plan } }) => plan.ready.holdNs + plan.longestNs);
  for (const plannedRun of plannedRuns) {
    const { plan, place, noFaults } = toRunRequest(plannedRun, settings);
    const driver = resolveDriver(plan.topology, place);
    // The kernel for containers is chosen separately (see `choosePlacement`).
    if (driver !== 'netns') continue;
    const needs = findKernelRequirements(plan, { driver, noFaults, kernel: place.kernel });
    const build = listBuiltKernels(needs.config).length > 0 ? undefined : findRunningBuild(needs.config);
    if (build && (await shouldWaitForKernelBuild(needs, place, totalLabTimeNs / 1e6 / jobs))) return build;
  }
  return undefined;
}
