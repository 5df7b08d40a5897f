import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { HuntReport } from '../src/hunt/report/hunt-report.ts';
import { packageRoot } from '../src/kernel/package-paths.ts';
import { TestCgroup } from '../test/lab/cli/cgroup.ts';
import {
  createMeasurement,
  median,
  skipWithoutCgroup,
  skipWithoutKernel,
  type Benchmark,
  type Measurement,
} from './benchmark.ts';

interface KnownBug {
  readonly name: string;
  /** The folder in known-bugs/. */
  readonly folder: string;
  /** A hunt that has found nothing after this much CPU time is stopped. */
  readonly limitMinutes: number;
  readonly seeds: readonly number[];
  /** True if a run takes so long that only the first hunt shrinks its finding. */
  readonly isSlow?: true;
  /** For a bug without a control: the checks whose failure shows the bug. The hunt continues after other findings. */
  readonly checks?: RegExp;
}

const FIVE_SEEDS = [1, 2, 3, 4, 5];

const KNOWN_BUGS: readonly KnownBug[] = [
  { name: 'redis', folder: '01-redis-empty-master', limitMinutes: 10, seeds: FIVE_SEEDS },
  { name: 'keepalived', folder: '02-keepalived-pause', limitMinutes: 10, seeds: FIVE_SEEDS },
  { name: 'ospf-external', folder: '03-ospf-external-route-lost', limitMinutes: 10, seeds: FIVE_SEEDS },
  { name: 'ospf-summary', folder: '04-ospf-summary-ages-out', limitMinutes: 30, seeds: FIVE_SEEDS, isSlow: true },
  { name: 'etcd', folder: '05-etcd-stale-read', limitMinutes: 60, seeds: [1], checks: /^no read|linearizable$/u },
];

interface HuntResult {
  /** The CPU time until the failure was seen and the control had passed, or Infinity if there was no finding. */
  readonly cpuSeconds: number;
  /** The number of steps after shrinking. */
  readonly stepCount: number | undefined;
  readonly coverage: HuntReport['coverage'];
}

/** The search gets only search.yml. The control decides whether a failure is the known bug. */
async function runHunt(bug: KnownBug, search: string, seed: number): Promise<HuntResult> {
  const cwd = join(packageRoot, 'bench', 'known-bugs', bug.folder);
  const out = mkdtempSync(join(tmpdir(), 'bench-'));
  const cgroup = new TestCgroup();
  const control = bug.checks === undefined ? ['--control', 'control.yml', '--max-findings', '1'] : [];
  const isBug = (check: string): boolean => bug.checks?.test(check) ?? true;
  const shouldShrink = bug.isSlow !== true || (search === 'guided' && seed === bug.seeds[0]);
  const [program = '', ...args] = cgroup.wrapCommand([
    ...[process.execPath, join(packageRoot, 'dist/cli/main.js'), 'hunt', 'search.yml', ...control],
    ...['--seed', String(seed), '--search', search, '--for', '24h'],
    ...['--other-seeds', bug.isSlow ? '0' : '2', '--jobs', '1', '--out', out],
  ]);
  const child = spawn(program, args, { cwd, stdio: ['ignore', 'ignore', 'pipe'] });
  const secondsBySchedule = new Map<number, number>();
  let isShrinkingBug = false;
  const stop = (): void => void (child.killed || child.kill('SIGINT'));
  createInterface({ input: child.stderr }).on('line', (line) => {
    const [, schedule, check = ''] = /^schedule (\d+) fails "(.*)";/u.exec(line) ?? [];
    if (schedule !== undefined) secondsBySchedule.set(Number(schedule), cgroup.readCpuSeconds());
    // An indented line reports the result of the shrinking.
    if (schedule !== undefined || line.startsWith('  ')) isShrinkingBug = schedule !== undefined && isBug(check);
    if (isShrinkingBug && (!shouldShrink || line.startsWith('saved '))) stop();
  });
  const timer = setInterval(() => {
    if (cgroup.readCpuSeconds() > bug.limitMinutes * 60 && !isShrinkingBug) stop();
  }, 1000);
  try {
    await once(child, 'close');
    const { findings, schedules, coverage } = JSON.parse(readFileSync(join(out, 'hunt.json'), 'utf8')) as HuntReport;
    const finding = findings.find(({ checks }) => checks.some(isBug));
    const cpuSeconds = (finding && secondsBySchedule.get(finding.scheduleNumber)) ?? Infinity;
    const found = finding ? `schedule ${finding.scheduleNumber} after ${cpuSeconds.toFixed(0)} s` : 'nothing';
    const total = `${schedules.total} schedules, ${cgroup.readCpuSeconds().toFixed(0)} s in total`;
    console.error(`${bug.name}, ${search}, seed ${seed}: ${found} (${total}) ${finding?.steps.join(' ') ?? ''}`);
    return { cpuSeconds, stepCount: shouldShrink ? finding?.steps.length : undefined, coverage };
  } finally {
    clearInterval(timer);
    await cgroup.remove();
    rmSync(out, { recursive: true, force: true });
  }
}

async function measure(bug: KnownBug): Promise<readonly Measurement[]> {
  const results = { guided: [] as HuntResult[], random: [] as HuntResult[] };
  const pending = bug.seeds.flatMap((seed) => (['guided', 'random'] as const).map((search) => ({ search, seed })));
  const work = async (): Promise<void> => {
    for (let next = pending.shift(); next !== undefined; next = pending.shift()) {
      results[next.search].push(await runHunt(bug, next.search, next.seed));
    }
  };
  await Promise.all(Array.from({ length: availableParallelism() }, work));
  const compare = (name: string, unit: string, read: (result: HuntResult) => number): Measurement =>
    createMeasurement(`hunt ${bug.name}: ${name}, guided`, median(results.guided.map(read)), unit, {
      name: 'random',
      value: median(results.random.map(read)),
    });
  const all = [...results.guided, ...results.random];
  const stepCounts = all.flatMap(({ stepCount }) => stepCount ?? []);
  return [
    compare('median time to the finding', 'CPU s', ({ cpuSeconds }) => cpuSeconds),
    // Coverage is comparable only if all hunts have run for the same time.
    ...(all.some(({ cpuSeconds }) => cpuSeconds < Infinity)
      ? []
      : [
          compare('signal coverage', 'combinations', ({ coverage }) => coverage.combinations),
          compare('log coverage', 'messages', ({ coverage }) => coverage.logMessages),
        ]),
    ...(stepCounts.length === 0
      ? []
      : [createMeasurement(`hunt ${bug.name}: most steps after shrinking`, Math.max(...stepCounts), 'steps')]),
  ];
}

export const huntBenchmarks: readonly Benchmark[] = KNOWN_BUGS.map((bug) => ({
  name: `hunt-${bug.name}`,
  isLong: true,
  skip: () => skipWithoutKernel() ?? skipWithoutCgroup(),
  run: () => measure(bug),
}));
