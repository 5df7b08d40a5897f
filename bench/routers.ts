import { execFile, execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import type { Report } from '../src/results/report/report.ts';
import { createMeasurement, skipWithoutKernel, type Benchmark, type Measurement } from './benchmark.ts';
import { writeRing } from './ring-of-routers.ts';

const main = fileURLToPath(new URL('../dist/cli/main.js', import.meta.url));

/** Runs the ring scenario, and calls `sample` with the run directory every second. */
async function runRing(count: number, changes: object, kernel: string, sample: (out: string) => void): Promise<Report> {
  const directory = mkdtempSync(join(tmpdir(), 'bench-'));
  const out = join(directory, 'run');
  const timer = setInterval(sample, 1000, out);
  try {
    const argv = [main, 'run', writeRing(directory, count, changes), '--kernel', kernel];
    await promisify(execFile)(process.execPath, [...argv, '--quiet', '--out', out]);
    return JSON.parse(readFileSync(join(out, 'report.json'), 'utf8')) as Report;
  } finally {
    clearInterval(timer);
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Adds up the named fields of a /proc file, which are in kB, and returns the sum in MB. */
function readMegabytes(path: string, ...names: readonly string[]): number {
  const text = readFileSync(path, 'utf8');
  return names.reduce((sum, name) => sum + Number(new RegExp(`^${name}:\\s*(\\d+)`, 'm').exec(text)?.[1]) / 1024, 0);
}

/**
 * Compares large OSPF labs with the smallest one, with the warp clock. Memory is measured for the whole machine, which
 * must be idle.
 */
export const routersBenchmark: Benchmark = {
  name: 'routers',
  skip: skipWithoutKernel,
  async run() {
    const usedMb = (): number => readMegabytes('/proc/meminfo', 'AnonPages', 'Shmem', 'PageTables');
    const measurements: Measurement[] = [];
    for (const count of [20, 60, 200]) {
      const samplesMb = [usedMb()];
      const startedMs = performance.now();
      const { convergence } = await runRing(count, {}, 'embedded', () => samplesMb.push(usedMb()));
      const tables = convergence?.events[0]?.tables[0];
      const results = [
        ['total run time', (performance.now() - startedMs) / 1000, 's'],
        ['memory', Math.max(...samplesMb) - (samplesMb[0] ?? NaN), 'MB'],
        ['changed routing tables', tables?.nodes.length ?? NaN, ''],
        ['full convergence', tables?.fullMs ?? NaN, 'ms'],
      ] as const;
      for (const [i, [name, value, unit]] of results.entries()) {
        const smallest = measurements[i];
        const against = smallest ? { name: '20 routers', value: smallest.value } : null;
        measurements.push(createMeasurement(`${count} routers: ${name}`, value, unit, against));
      }
    }
    return measurements;
  },
};

/** Measures the CPU load and memory of the engine's process, from ready through a link cut and its recovery. */
async function measureEngineCost(changes: object): Promise<{ percent: number; megabytes: number }> {
  const samples: { atMs: number; busyMs: number; megabytes: number }[] = [];
  const overrides = {
    probes: {},
    measure: {},
    expect: [],
    ready: { hold: '40s', that: ['wire.up'] },
    ...changes,
  };
  let pid: string | undefined;
  await runRing(50, overrides, 'host', (out) => {
    // Events are written from ready on, and the lab stops after 56 s.
    if (!statSync(join(out, 'events.ndjson'), { throwIfNoEntry: false })?.size || samples.length > 50) return;
    pid ??= execFileSync('pgrep', ['-nf', `engine.*${out}`], { encoding: 'utf8' }).trim();
    // Fields 14 and 15 are the user and system CPU time, in ticks of 10 ms.
    const [user, system] = readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ').slice(13);
    const megabytes = readMegabytes(`/proc/${pid}/status`, 'VmHWM');
    samples.push({
      atMs: performance.now(),
      busyMs: (Number(user) + Number(system)) * 10,
      megabytes,
    });
  });
  const [first, last] = [samples[0], samples.at(-1)];
  if (first === undefined || last === undefined) throw new Error('the lab never became ready');
  return {
    percent: (100 * (last.busyMs - first.busyMs)) / (last.atMs - first.atMs),
    megabytes: last.megabytes,
  };
}

/** Measures the cost of observing 50 routers on the host kernel, compared with observing only one link. */
export const observedRoutersBenchmark: Benchmark = {
  name: 'observed-routers',
  async run() {
    const link = { wire: { link: { link: 'r0~r1' } } };
    const baseline = await measureEngineCost({ observe: link });
    const { percent, megabytes } = await measureEngineCost({
      observe: { ...link, core: { ospf: {} }, fib: { routes: {} } },
    });
    const name = 'engine load for 50 routers with the ospf and routes observers';
    return [
      createMeasurement(name, percent, '% of a core', {
        name: 'without these observers',
        value: baseline.percent,
      }),
      createMeasurement(name, megabytes, 'MB', {
        name: 'without these observers',
        value: baseline.megabytes,
      }),
    ];
  },
};
