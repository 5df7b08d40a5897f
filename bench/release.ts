import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { sumBy } from '../src/base/collections/lists.ts';
import { packageRoot } from '../src/experiment/kernel/package-paths.ts';
import { createTempDirectory, skipWithoutCgroup, skipWithoutKernel, type Benchmark } from './benchmark.ts';
import { compareShares, measureCommand, type CpuShares } from './cpu-shares.ts';
import { TASKS, type Task } from './release-tasks.ts';

export const RELEASE = '99a9767c8';

/** Returns a built checkout of a commit. The first call also builds its kernel and images, which takes minutes. */
export function prepareRelease(commit = RELEASE): string {
  const checkout = join(packageRoot, 'node_modules', '.cache', `chaos-${commit}`);
  const run = (program: string, ...args: readonly string[]): void => {
    execFileSync(program, args, { cwd: existsSync(checkout) ? checkout : packageRoot, stdio: ['ignore', 2, 2] });
  };
  if (!existsSync(join(checkout, 'dist', 'build-id'))) {
    rmSync(checkout, { recursive: true, force: true });
    run('git', 'clone', '--quiet', '--no-checkout', packageRoot, checkout);
    run('git', 'checkout', '--quiet', commit);
    run('npm', 'ci', '--silent');
    run('npm', 'run', '--silent', 'build');
  }
  run(process.execPath, 'dist/cli/main.js', 'kernel', 'build');
  run(process.execPath, 'dist/cli/main.js', 'images', 'build');
  return checkout;
}

/** The cache of checkpoints is empty at the start. */
async function measureTask(checkout: string, task: Task): Promise<readonly CpuShares[]> {
  using scratch = createTempDirectory();
  const cwd = scratch.path;
  const env = { ...process.env, XDG_CACHE_HOME: cwd };
  const execute = async (args: readonly string[]): Promise<CpuShares> => {
    const argv = [process.execPath, join(checkout, 'dist/cli/main.js'), ...args];
    const { exitCode, output, shares } = await measureCommand(argv, { cwd, env });
    // A failed check is a complete run. An inconclusive run may have ended early.
    if (exitCode !== 0 && exitCode !== 1 && !args.includes('--no-faults'))
      throw new Error(`${task.name} in ${checkout}:\n${output}`);
    return shares;
  };
  const { before = [], measured } = await task.prepare((name) => join(checkout, 'scenarios', `${name}.yml`), cwd);
  for (const args of before) await execute(args);
  return await Array.fromAsync(measured, execute);
}

export function geometricMean(values: readonly number[]): number {
  return Math.exp(sumBy(values, Math.log) / values.length);
}

export function skipWithoutRelease(): string | undefined {
  const hasRelease = spawnSync('git', ['cat-file', '-e', RELEASE], { cwd: packageRoot }).status === 0;
  return skipWithoutKernel() ?? skipWithoutCgroup() ?? (hasRelease ? undefined : `it needs the commit ${RELEASE}`);
}

/**
 * Compares the CPU time of each task with that of an earlier release. `CHAOS_BENCH_TURNS` repeats the pair, and
 * `CHAOS_BENCH_AGAINST=none` leaves out the release.
 */
export const releaseBenchmarks: readonly Benchmark[] = TASKS.map((task) => ({
  name: task.name,
  ...(task.isLong && { isLong: true }),
  skip: skipWithoutRelease,
  async run() {
    const release = process.env['CHAOS_BENCH_AGAINST'] === 'none' ? undefined : prepareRelease();
    const released: CpuShares[] = [];
    const current: CpuShares[] = [];
    for (let turn = 0; turn < Number(process.env['CHAOS_BENCH_TURNS'] ?? 2); turn++) {
      if (release !== undefined) released.push(...(await measureTask(release, task)));
      current.push(...(await measureTask(packageRoot, task)));
    }
    return compareShares(task.name, current, { name: RELEASE, shares: released });
  },
}));
