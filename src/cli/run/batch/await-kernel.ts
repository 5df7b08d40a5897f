import { awaitBuild, findRunningBuild, type RunningBuild } from '../../../kernel/build-progress.ts';
import { listBuiltKernels } from '../../../kernel/find-kernel.ts';
import { isWorthWaiting } from '../../../kernel/worth-waiting.ts';
import { resolveDriver } from '../../../runner/driver.ts';
import { findKernelNeeds } from '../../../runner/kernel-needs.ts';
import type { PlannedRun } from '../../../runner/read/planned-runs.ts';
import { createBuildProgress } from '../../build-progress.ts';
import type { Io } from '../../io.ts';
import { toRunRequest } from './run-with-retries.ts';
import type { RunSettings } from '../run-settings.ts';

/** Waits for an embedded kernel build in progress, unless the runs would finish sooner without that kernel. */
export async function awaitKernel(
  plannedRuns: readonly PlannedRun[],
  settings: RunSettings,
  jobs: number,
  io: Io,
): Promise<void> {
  const build = await findBuildToAwait(plannedRuns, settings, jobs);
  if (build === undefined) return;
  if (settings.quiet) {
    await awaitBuild(build.cache, { progress: () => undefined });
    return;
  }
  io.err('waiting for the embedded kernel build to finish (use --kernel host to run without it)\n');
  using bar = await createBuildProgress(io);
  if ((await awaitBuild(build.cache, bar)) === 'silent')
    bar.progress('the build has made no progress for a minute; continuing without it');
  else bar.progress('the build has ended');
}

async function findBuildToAwait(
  plannedRuns: readonly PlannedRun[],
  settings: RunSettings,
  jobs: number,
): Promise<RunningBuild | undefined> {
  const plans = plannedRuns.map(({ inputs }) => inputs.plan);
  const labNs = plans.reduce((sum, plan) => sum + plan.ready.holdNs + plan.longestNs, 0);
  for (const plannedRun of plannedRuns) {
    const { plan, place, noFaults } = toRunRequest(plannedRun, settings);
    const driver = resolveDriver(plan.topology, place);
    // The kernel for containers is chosen separately (see `choosePlacement`).
    if (driver !== 'netns') continue;
    const needs = findKernelNeeds(plan, { driver, noFaults });
    const build =
      listBuiltKernels(needs.config).length > 0 ? undefined : findRunningBuild(needs.config);
    if (build && (await isWorthWaiting(needs, place, labNs / 1e6 / jobs))) return build;
  }
  return undefined;
}
