import { awaitBuild, buildGoingOn, type BuildGoingOn } from '../../kernel/build-progress.ts';
import { builtKernels } from '../../kernel/find-kernel.ts';
import { isWorthWaiting } from '../../kernel/worth-waiting.ts';
import { driverFor } from '../../runner/driver.ts';
import { kernelNeedsOf } from '../../runner/kernel-needs.ts';
import type { Cell } from '../../runner/read/cells.ts';
import { buildBar } from '../build-bar.ts';
import type { Io } from '../io.ts';
import { askedOf } from './run-cell.ts';
import type { RunSettings } from './run-settings.ts';

/** Where the embedded kernel is being built: waits for it, unless these runs are done sooner without it. */
export async function awaitKernel(
  cells: readonly Cell[],
  settings: RunSettings,
  jobs: number,
  io: Io,
): Promise<void> {
  const build = await buildWorthWaiting(cells, settings, jobs);
  if (build === undefined) return;
  if (settings.quiet) {
    await awaitBuild(build.cache, { progress: () => undefined });
    return;
  }
  io.err('waiting for the embedded kernel build to finish (use --kernel host to run without it)\n');
  using bar = await buildBar(io);
  if ((await awaitBuild(build.cache, bar)) === 'silent')
    bar.progress('the build has made no progress for a minute; continuing without it');
  else bar.progress('the build has ended');
}

async function buildWorthWaiting(
  cells: readonly Cell[],
  settings: RunSettings,
  jobs: number,
): Promise<BuildGoingOn | undefined> {
  const plans = cells.map(({ inputs }) => inputs.plan);
  const labNs = plans.reduce((sum, plan) => sum + plan.ready.holdNs + plan.longestNs, 0);
  for (const cell of cells) {
    const { plan, place, noFaults } = askedOf(cell, settings);
    const driver = driverFor(plan.topology, place);
    // containers have kernels of their own choice: runner/place.ts
    if (driver !== 'netns') continue;
    const needs = kernelNeedsOf(plan, { driver, noFaults });
    const build = builtKernels(needs.config).length > 0 ? undefined : buildGoingOn(needs.config);
    if (build && (await isWorthWaiting(needs, place, labNs / 1e6 / jobs))) return build;
  }
  return undefined;
}
