import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { globSync } from 'tinyglobby';
import { packageRoot } from '../src/experiment/kernel/package-paths.ts';
import type { Report } from '../src/results/report/report.ts';
import { TestCgroup } from '../test/lab/cli/cgroup.ts';
import { CASES, SWEEPS_FILE, writeScenario, type WorstCaseCase } from '../test/lab/worst-case/cases.ts';
import {
  createMeasurement,
  createTempDirectory,
  skipWithoutCgroup,
  skipWithoutKernel,
  type Benchmark,
  type Measurement,
} from './benchmark.ts';

const MOMENT_COUNT = 100;

/** Runs a case with an empty cache of checkpoints. Returns the CPU time of all processes, and the outage of each run. */
function run(
  cgroup: TestCgroup,
  each: WorstCaseCase,
  keys: object,
  ...args: string[]
): { cpuS: number; outagesMs: number[] } {
  using scratch = createTempDirectory();
  const cwd = scratch.path;
  const chaos = [process.execPath, join(packageRoot, 'dist/cli/main.js')];
  const [program, ...argv] = cgroup.wrapCommand([...chaos, 'run', writeScenario(cwd, each, keys), '--quiet', ...args]);
  const startS = cgroup.readCpuSeconds();
  const env = { ...process.env, XDG_CACHE_HOME: join(cwd, 'cache') };
  const { status, stdout, stderr } = spawnSync(program!, [...argv, '--jobs', '1'], { cwd, env, encoding: 'utf8' });
  const cpuS = cgroup.readCpuSeconds() - startS;
  if (status !== 0) throw new Error(`${each.name} did not pass: ${stdout}${stderr}`);
  const reports = globSync('reports/**/report.json', { cwd, absolute: true, followSymbolicLinks: false }).map(
    (file) => JSON.parse(readFileSync(file, 'utf8')) as Report,
  );
  const getShiftMs = ({ run: { variant } }: Report): number => parseFloat(variant[0]?.split('=')[1] ?? '0');
  reports.sort((a, b) => getShiftMs(a) - getShiftMs(b));
  return { cpuS, outagesMs: reports.map(({ measures }) => Math.round(1000 * Number(measures[0]?.value))) };
}

function storeSweep(name: string, outagesMs: readonly number[]): void {
  const stored = existsSync(SWEEPS_FILE) ? (JSON.parse(readFileSync(SWEEPS_FILE, 'utf8')) as object) : {};
  writeFileSync(SWEEPS_FILE, JSON.stringify({ ...stored, [name]: outagesMs }));
}

function compare(cgroup: TestCgroup, each: WorstCaseCase): readonly Measurement[] {
  const { name, sweepMs } = each;
  const shift = Array.from({ length: MOMENT_COUNT }, (_, index) => `${(index * sweepMs) / MOMENT_COUNT}ms`);
  const [boot, search] = [run(cgroup, each, {}), run(cgroup, each, {}, '--worst-case')];
  const sweep = run(cgroup, each, { sweep: { shift } });
  storeSweep(name, sweep.outagesMs);
  const longest = { name: 'the sweep', value: Math.max(...sweep.outagesMs) };
  return [
    createMeasurement(`${name}: longest outage`, search.outagesMs[0] ?? NaN, 'ms', longest),
    createMeasurement(`${name}: search`, search.cpuS, 'CPU s', { name: 'the sweep', value: sweep.cpuS }),
    // Both start with one run from boot, which the choice of moments cannot save.
    createMeasurement(`${name}: search after the first run`, search.cpuS - boot.cpuS, 'CPU s', {
      name: 'the sweep after the first run',
      value: sweep.cpuS - boot.cpuS,
    }),
    createMeasurement(`${name}: search`, search.cpuS, 'CPU s', { name: 'one run from boot', value: boot.cpuS }),
  ];
}

/**
 * Compares `--worst-case` with a sweep of the moment, and stores the sweep for the tests. CHAOS_BENCH_CASES selects cases
 * by name.
 */
export const worstCaseBenchmark: Benchmark = {
  name: 'worst-case',
  isLong: true,
  skip: () => skipWithoutKernel() ?? skipWithoutCgroup(),
  async run() {
    const names = process.env['CHAOS_BENCH_CASES']?.split(',');
    const cgroup = new TestCgroup();
    try {
      return CASES.filter(({ name }) => names?.includes(name) ?? true).flatMap((each) => compare(cgroup, each));
    } finally {
      await cgroup.remove();
    }
  },
};
