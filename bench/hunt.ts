import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { CORE_SCHEMA, dump, load } from 'js-yaml';
import { sumBy } from '../src/base/collections/lists.ts';
import type { HuntReport } from '../src/search/hunt/report/hunt-report.ts';
import { packageRoot } from '../src/experiment/kernel/package-paths.ts';
import { TestCgroup } from '../test/lab/cli/cgroup.ts';
import {
  createMeasurement,
  median,
  skipWithoutCgroup,
  skipWithoutKernel,
  type Benchmark,
  type Measurement,
} from './benchmark.ts';
import { geometricMean, prepareRelease, RELEASE, skipWithoutRelease } from './release.ts';

interface Bug {
  readonly name: string;
  /** The folder in hunt/known-bugs/, or in hunt/unseen-bugs/ if `isUnseen` is set. */
  readonly folder: string;
  /** A hunt that has found nothing after this much CPU time is stopped. */
  readonly limitMinutes: number;
  /** The default is 5. */
  readonly seedCount?: number;
  /** True if a run takes so long that only the first hunt shrinks its finding. */
  readonly isSlow?: true;
  /** The checks whose failure shows the bug. If this is set, the hunt continues after other findings. */
  readonly checks?: RegExp;
  /** True if a failing schedule must pass in control.yml. The default is true unless `checks` is set. */
  readonly hasControl?: boolean;
  /** True if the output must not reveal the faults or the checks. */
  readonly isUnseen?: true;
}

/** The labs in which speed is measured. */
const QUICK_BUGS: readonly Bug[] = [
  { name: 'redis', folder: '01-redis-empty-master', limitMinutes: 10 },
  { name: 'keepalived', folder: '02-keepalived-pause', limitMinutes: 10 },
  { name: 'ospf-external', folder: '03-ospf-external-route-lost', limitMinutes: 10 },
];

const KNOWN_BUGS: readonly Bug[] = [
  ...QUICK_BUGS,
  { name: 'ospf-summary', folder: '04-ospf-summary-ages-out', limitMinutes: 30, isSlow: true },
  { name: 'etcd', folder: '05-etcd-stale-read', limitMinutes: 60, seedCount: 1, checks: /^no read|linearizable$/u },
  { name: 'ospf-nssa', folder: '06-ospf-nssa-route-lost', limitMinutes: 30 },
  { name: 'redis-replica', folder: '07-redis-stale-replica', limitMinutes: 30 },
  { name: 'static-route', folder: '08-zebra-static-route-lost', limitMinutes: 10 },
];

/** The content of an unseen bug's rule.yml. */
interface Rule {
  readonly checks: string;
  readonly control: boolean;
}

const UNSEEN_DIRECTORY = join(packageRoot, 'bench', 'hunt', 'unseen-bugs');

function listUnseenBugs(half: string): readonly Bug[] {
  return readdirSync(join(UNSEEN_DIRECTORY, half)).map((name) => {
    const folder = join(half, name);
    const rule = load(readFileSync(join(UNSEEN_DIRECTORY, folder, 'rule.yml'), 'utf8')) as Rule;
    const checks = new RegExp(rule.checks, 'u');
    return { name: `unseen-${name}`, folder, limitMinutes: 5, checks, hasControl: rule.control, isUnseen: true };
  });
}

/** One side of a comparison. */
interface Hunter {
  readonly name: string;
  readonly checkout: string;
  readonly search: 'guided' | 'random';
}

const GUIDED: Hunter = { name: 'guided', checkout: packageRoot, search: 'guided' };

interface HuntRequest {
  readonly bug: Bug;
  readonly hunter: Hunter;
  readonly seed: number;
  readonly limitSeconds: number;
  /** `speed` hunts without checks until the limit. `find` stops at the bug, and `shrink` stops after shrinking it. */
  readonly goal: 'speed' | 'find' | 'shrink';
}

interface HuntResult {
  /** The CPU time until the failure was seen and the control had passed, or Infinity if there was no finding. */
  readonly cpuSeconds: number;
  readonly totalCpuSeconds: number;
  readonly scheduleCount: number;
  /** The number of steps after shrinking. */
  readonly stepCount: number | undefined;
  readonly coverage: HuntReport['coverage'];
}

function readCount(variable: string, defaultCount: number): number {
  const text = process.env[variable] ?? String(defaultCount);
  if (!/^[1-9]\d*$/u.test(text)) throw new Error(`${variable} must be a whole number of at least 1, not '${text}'`);
  return Number(text);
}

/** Returns the current checkout, and then the baseline that CHAOS_BENCH_AGAINST selects. */
function listHunters(defaultBaseline: string): readonly Hunter[] {
  const baseline = process.env['CHAOS_BENCH_AGAINST'] ?? defaultBaseline;
  if (baseline === 'none') return [GUIDED];
  if (baseline === 'random') return [GUIDED, { name: 'random', checkout: packageRoot, search: 'random' }];
  if (baseline === 'release') return [GUIDED, { name: RELEASE, checkout: prepareRelease(), search: 'guided' }];
  if (/^[\da-f]{7,40}$/u.test(baseline)) {
    return [GUIDED, { name: baseline, checkout: prepareRelease(baseline), search: 'guided' }];
  }
  throw new Error(`CHAOS_BENCH_AGAINST must be random, release, none or a commit hash, not '${baseline}'`);
}

/** Removes the checks and the faults that make daemons exit, so that no finding changes the course of the search. */
function readWithoutChecks(folder: string): string {
  const directory = join(packageRoot, 'bench', 'hunt', 'known-bugs', folder);
  const scenario = load(readFileSync(join(directory, 'search.yml'), 'utf8'), { schema: CORE_SCHEMA }) as object;
  const hunt = { 'except-kinds': ['disk-full', 'memory-pressure'] };
  return dump({ ...scenario, lab: join(directory, 'lab.clab.yml'), settled: true, expect: [], hunt });
}

/** The search gets only search.yml. The control and `bug.checks` decide whether a failure is the bug. */
async function runHunt({ bug, hunter, seed, limitSeconds, goal }: HuntRequest): Promise<HuntResult> {
  const home = mkdtempSync(join(tmpdir(), 'bench-'));
  const out = join(home, 'hunt');
  const parent = bug.isUnseen ? UNSEEN_DIRECTORY : join(packageRoot, 'bench', 'hunt', 'known-bugs');
  const cwd = goal === 'speed' ? home : join(parent, bug.folder);
  if (goal === 'speed') writeFileSync(join(home, 'search.yml'), readWithoutChecks(bug.folder));
  const cgroup = new TestCgroup();
  const hasControl = goal !== 'speed' && (bug.hasControl ?? bug.checks === undefined);
  const isBug = (check: string): boolean => goal !== 'speed' && (bug.checks?.test(check) ?? true);
  const [program = '', ...args] = cgroup.wrapCommand([
    ...[process.execPath, join(hunter.checkout, 'dist/cli/main.js'), 'hunt', 'search.yml'],
    ...(hasControl ? ['--control', 'control.yml'] : []),
    ...(hasControl && bug.checks === undefined ? ['--max-findings', '1'] : []),
    ...['--seed', String(seed), '--search', hunter.search, '--for', '24h'],
    ...['--other-seeds', bug.isSlow ? '0' : '2', '--jobs', '1', '--out', out],
  ]);
  // With its own home directory, a hunt cannot use the checkpoints of another hunt. Root's kernels and images are elsewhere.
  const child = spawn(program, args, { cwd, env: { ...process.env, HOME: home }, stdio: ['ignore', 'ignore', 'pipe'] });
  const secondsBySchedule = new Map<number, number>();
  let isShrinkingBug = false;
  let lastLine = '';
  const stop = (): void => void (child.killed || child.kill('SIGINT'));
  createInterface({ input: child.stderr }).on('line', (line) => {
    lastLine = line;
    const [, schedule, check = ''] = /^schedule (\d+) fails "(.*)";/u.exec(line) ?? [];
    if (schedule !== undefined) secondsBySchedule.set(Number(schedule), cgroup.readCpuSeconds());
    // An indented line reports the result of the shrinking.
    if (schedule !== undefined || line.startsWith('  ')) isShrinkingBug = schedule !== undefined && isBug(check);
    if (isShrinkingBug && (goal === 'find' || line.startsWith('saved '))) stop();
  });
  const timer = setInterval(() => {
    if (cgroup.readCpuSeconds() > limitSeconds && !isShrinkingBug) stop();
  }, 250);
  try {
    await once(child, 'close');
    const title = `${bug.name}, ${hunter.name}, seed ${seed}`;
    const describe = (outcome: string, details: string): string =>
      `${title}: ${outcome}${bug.isUnseen ? '' : `: ${details}`}`;
    if (!existsSync(join(out, 'hunt.json'))) throw new Error(describe('the hunt wrote no report', lastLine));
    const report = JSON.parse(readFileSync(join(out, 'hunt.json'), 'utf8')) as HuntReport;
    const { findings, schedules, coverage } = report;
    const finding = findings.find(({ checks }) => checks.some(isBug));
    if (!finding && !child.killed) throw new Error(describe('the hunt ended early', report.problems.join(' ')));
    const cpuSeconds = (finding && secondsBySchedule.get(finding.scheduleNumber)) ?? Infinity;
    const totalCpuSeconds = cgroup.readCpuSeconds();
    const found = finding ? `found after ${cpuSeconds.toFixed(0)} CPU s` : 'not found';
    const steps = finding ? `; schedule ${finding.scheduleNumber}: ${finding.steps.join(' ')}` : '';
    const counts = `${schedules.total} schedules, ${schedules.fail} failed, ${schedules.inconclusive} inconclusive`;
    console.error(
      describe(found, `${counts}, ${countFaults(coverage)} faults, ${totalCpuSeconds.toFixed(0)} s${steps}`),
    );
    const stepCount = goal === 'shrink' ? finding?.steps.length : undefined;
    return { cpuSeconds, totalCpuSeconds, scheduleCount: schedules.total, stepCount, coverage };
  } finally {
    clearInterval(timer);
    await cgroup.remove();
    rmSync(home, { recursive: true, force: true });
  }
}

/** Lets the hunters take turns with each seed, on all cores. Returns the results of each hunter. */
async function runInTurns(
  hunters: readonly Hunter[],
  defaultSeedCount: number,
  run: (hunter: Hunter, seed: number) => Promise<HuntResult>,
): Promise<readonly (readonly HuntResult[])[]> {
  const sides = hunters.map((hunter) => ({ hunter, results: [] as HuntResult[] }));
  const seeds = Array.from({ length: readCount('CHAOS_BENCH_SEEDS', defaultSeedCount) }, (_, index) => index + 1);
  const pending = seeds.flatMap((seed) => sides.map((side) => ({ ...side, seed })));
  const work = async (): Promise<void> => {
    for (let next = pending.shift(); next !== undefined; next = pending.shift()) {
      next.results.push(await run(next.hunter, next.seed));
    }
  };
  await Promise.all(Array.from({ length: availableParallelism() }, work));
  return sides.map(({ results }) => results);
}

/** @param values one value for each hunter */
function compare(name: string, unit: string, hunters: readonly Hunter[], values: readonly number[]): Measurement {
  const [value = NaN, baseline = NaN] = values;
  return createMeasurement(name, value, unit, hunters[1] && { name: hunters[1].name, value: baseline });
}

async function measureTimeToBug(bug: Bug): Promise<readonly Measurement[]> {
  const hunters = listHunters(bug.isUnseen ? 'none' : 'random');
  const limitSeconds = readCount('CHAOS_BENCH_SECONDS', bug.limitMinutes * 60);
  const sides = await runInTurns(hunters, bug.seedCount ?? 5, (hunter, seed) => {
    const shouldShrink = hunters[1]?.search === 'random' && (bug.isSlow !== true || (hunter === GUIDED && seed === 1));
    return runHunt({ bug, hunter, seed, limitSeconds, goal: shouldShrink && !bug.isUnseen ? 'shrink' : 'find' });
  });
  const compareMedians = (name: string, unit: string, read: (result: HuntResult) => number): Measurement => {
    const medians = sides.map((results) => median(results.map(read)));
    return compare(`hunt ${bug.name}: ${name}, guided`, unit, hunters, medians);
  };
  const time = compareMedians('median time to the finding', 'CPU s', ({ cpuSeconds }) => cpuSeconds);
  if (bug.isUnseen) return [time];
  const stepCounts = sides.flat().flatMap(({ stepCount }) => stepCount ?? []);
  return [
    time,
    // Coverage is comparable only if all hunts have run for the same time.
    ...(sides.flat().some(({ cpuSeconds }) => cpuSeconds < Infinity)
      ? []
      : [
          compareMedians('signal coverage', 'combinations', ({ coverage }) => coverage.combinations),
          compareMedians('log coverage', 'messages', ({ coverage }) => coverage.logMessages),
        ]),
    ...(stepCounts.length === 0
      ? []
      : [createMeasurement(`hunt ${bug.name}: most steps after shrinking`, Math.max(...stepCounts), 'steps')]),
  ];
}

/** Each seed uses the next lab. A hunt begins with single faults, so a shorter limit gives fewer faults per second. */
async function measureSpeed(): Promise<readonly Measurement[]> {
  const hunters = listHunters('release');
  const limitSeconds = readCount('CHAOS_BENCH_SECONDS', 300);
  const sides = await runInTurns(hunters, 5, (hunter, seed) =>
    runHunt({ bug: QUICK_BUGS[(seed - 1) % QUICK_BUGS.length]!, hunter, seed, limitSeconds, goal: 'speed' }),
  );
  const compareRates = (name: string, unit: string, read: (result: HuntResult) => number): Measurement => {
    const means = sides.map((results) => geometricMean(results.map((each) => read(each) / each.totalCpuSeconds)));
    return compare(`hunt: ${name}, geometric mean`, unit, hunters, means);
  };
  return [
    compareRates('injected faults', 'per CPU s', ({ coverage }) => countFaults(coverage)),
    compareRates('schedules', 'per CPU s', ({ scheduleCount }) => scheduleCount),
    compareRates('lab time', 's per CPU s', ({ coverage }) => coverage.labMs / 1000),
  ];
}

function countFaults({ kinds }: HuntReport['coverage']): number {
  return sumBy(kinds, ({ steps }) => steps);
}

function defineBenchmark(name: string, bugs: readonly Bug[]): Benchmark {
  return {
    name: `hunt-${name}`,
    isLong: true,
    skip: () => skipWithoutKernel() ?? skipWithoutCgroup(),
    async run() {
      const measurements: Measurement[] = [];
      for (const bug of bugs) measurements.push(...(await measureTimeToBug(bug)));
      return measurements;
    },
  };
}

export const huntBenchmarks: readonly Benchmark[] = [
  { name: 'hunt-speed', isLong: true, skip: skipWithoutRelease, run: measureSpeed },
  ...KNOWN_BUGS.map((bug) => defineBenchmark(bug.name, [bug])),
  ...['practice', 'final'].flatMap((half) => {
    const bugs = listUnseenBugs(half);
    return [defineBenchmark(`unseen-${half}`, bugs), ...bugs.map((bug) => defineBenchmark(bug.name, [bug]))];
  }),
];
