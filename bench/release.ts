import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { sumBy } from '../src/collections/lists.ts';
import { packageRoot } from '../src/kernel/package-paths.ts';
import { TestCgroup } from '../test/lab/cli/cgroup.ts';
import { createMeasurement, skipWithoutCgroup, skipWithoutKernel, type Benchmark } from './benchmark.ts';

export const RELEASE = 'f0dc46d9';

/** The number of runs in one batch. Short scenarios have more, so that the start of the command does not dominate. */
const BATCH_SIZES = {
  'two-nodes': 8,
  'vrrp-loss': 4,
  'flaky-wan': 2,
  'two-sites-and-a-witness': 2,
  'postgres-two-primaries': 2,
  'galera-two-sites': 2,
};

/** Options that select one combination of a scenario's sweep. */
const SETTINGS: Readonly<Record<string, readonly string[]>> = {
  'vrrp-loss': ['--set', 'loss=50%', '--set', 'advert=1s'],
};

/** Returns a built checkout of the release. The first call also builds its kernel and images, which takes minutes. */
export function prepareRelease(): string {
  const checkout = join(packageRoot, 'node_modules', '.cache', `chaos-${RELEASE}`);
  const run = (program: string, ...args: readonly string[]): void => {
    execFileSync(program, args, { cwd: existsSync(checkout) ? checkout : packageRoot, stdio: ['ignore', 2, 2] });
  };
  if (!existsSync(join(checkout, 'dist', 'build-id'))) {
    rmSync(checkout, { recursive: true, force: true });
    run('git', 'clone', '--quiet', '--no-checkout', packageRoot, checkout);
    run('git', 'checkout', '--quiet', RELEASE);
    run('npm', 'ci', '--silent');
    run('npm', 'run', '--silent', 'build');
  }
  run(process.execPath, 'dist/cli/main.js', 'kernel', 'build');
  run(process.execPath, 'dist/cli/main.js', 'images', 'build');
  return checkout;
}

/** Returns the CPU time per run of a batch. Each checkout runs its own copy of the scenario. */
function measureBatch(cgroup: TestCgroup, checkout: string, scenario: string, runCount: number): number {
  const out = mkdtempSync(join(tmpdir(), 'bench-'));
  try {
    const options = ['--seeds', `1..${runCount}`, '--clock', 'warp', '--quiet', '--out', join(out, 'runs')];
    const command = [process.execPath, 'dist/cli/main.js', 'run', `scenarios/${scenario}.yml`, ...options];
    const [program = '', ...args] = cgroup.wrapCommand([...command, ...(SETTINGS[scenario] ?? [])]);
    const before = cgroup.readCpuSeconds();
    const { status, stdout, stderr } = spawnSync(program, args, { cwd: checkout, encoding: 'utf8' });
    // A failed check is a complete run. An inconclusive run may have ended early.
    if (status !== 0 && status !== 1) throw new Error(`${scenario} in ${checkout}:\n${stdout}${stderr}`);
    return (cgroup.readCpuSeconds() - before) / runCount;
  } finally {
    rmSync(out, { recursive: true, force: true });
  }
}

export function geometricMean(values: readonly number[]): number {
  return Math.exp(sumBy(values, Math.log) / values.length);
}

/** Compares the CPU time of batches with that of an earlier release, in turns. */
export const releaseBenchmark: Benchmark = {
  name: 'release',
  skip() {
    const hasRelease = spawnSync('git', ['cat-file', '-e', RELEASE], { cwd: packageRoot }).status === 0;
    return skipWithoutKernel() ?? skipWithoutCgroup() ?? (hasRelease ? undefined : `it needs the commit ${RELEASE}`);
  },
  async run() {
    const release = prepareRelease();
    const cgroup = new TestCgroup();
    try {
      const results = Object.entries(BATCH_SIZES).map(([scenario, runCount]) => {
        const measure = (checkout: string): number => measureBatch(cgroup, checkout, scenario, runCount);
        const first = measure(release);
        const current = (measure(packageRoot) + measure(packageRoot)) / 2;
        return { name: scenario, current, released: (first + measure(release)) / 2 };
      });
      const mean = {
        name: 'geometric mean',
        current: geometricMean(results.map(({ current }) => current)),
        released: geometricMean(results.map(({ released }) => released)),
      };
      return [...results, mean].map(({ name, current, released }) =>
        createMeasurement(`${name}: CPU time per run`, current, 's', { name: RELEASE, value: released }),
      );
    } finally {
      await cgroup.remove();
    }
  },
};
