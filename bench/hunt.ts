import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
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
}

const FIVE_SEEDS = [1, 2, 3, 4, 5];

const KNOWN_BUGS: readonly KnownBug[] = [
  { name: 'redis', folder: '01-redis-empty-master', limitMinutes: 10, seeds: FIVE_SEEDS },
  { name: 'keepalived', folder: '02-keepalived-pause', limitMinutes: 10, seeds: FIVE_SEEDS },
  { name: 'ospf-external', folder: '03-ospf-external-route-lost', limitMinutes: 10, seeds: FIVE_SEEDS },
  { name: 'ospf-summary', folder: '04-ospf-summary-ages-out', limitMinutes: 30, seeds: FIVE_SEEDS, isSlow: true },
  { name: 'etcd', folder: '05-etcd-stale-read', limitMinutes: 60, seeds: [1] },
];

interface HuntResult {
  /** The CPU time until the failure was seen and the control had passed, or Infinity if there was no finding. */
  readonly cpuSeconds: number;
  /** The number of steps after shrinking. */
  readonly stepCount: number | undefined;
}

/** The search gets only search.yml. The control decides whether a failure is the known bug. */
async function runHunt(bug: KnownBug, search: string, seed: number): Promise<HuntResult> {
  const cwd = join(packageRoot, 'bench', 'known-bugs', bug.folder);
  const out = mkdtempSync(join(tmpdir(), 'bench-'));
  const cgroup = new TestCgroup();
  const control = existsSync(join(cwd, 'control.yml')) ? ['--control', 'control.yml'] : [];
  const shouldShrink = bug.isSlow !== true || (search === 'guided' && seed === bug.seeds[0]);
  const [program = '', ...args] = cgroup.wrapCommand([
    ...[process.execPath, join(packageRoot, 'dist/cli/main.js'), 'hunt', 'search.yml', ...control],
    ...['--seed', String(seed), '--search', search, '--for', '24h', '--max-findings', '1'],
    ...['--other-seeds', bug.isSlow ? '0' : '2', '--jobs', '1', '--out', out],
  ]);
  const child = spawn(program, args, { cwd, stdio: ['ignore', 'ignore', 'pipe'] });
  const secondsBySchedule = new Map<number, number>();
  let shrinkingSince = -Infinity;
  const stop = (): void => void (child.killed || child.kill('SIGINT'));
  createInterface({ input: child.stderr }).on('line', (line) => {
    const [, schedule] = /^schedule (\d+) fails/u.exec(line) ?? [];
    if (line.includes('examining') || schedule !== undefined) shrinkingSince = performance.now();
    if (schedule === undefined) return;
    secondsBySchedule.set(Number(schedule), cgroup.readCpuSeconds());
    if (!shouldShrink) stop();
  });
  // The progress is printed every 30 s, and says if a failure is being shrunk.
  const timer = setInterval(() => {
    if (cgroup.readCpuSeconds() > bug.limitMinutes * 60 && performance.now() - shrinkingSince > 35_000) stop();
  }, 1000);
  try {
    await once(child, 'close');
    const { findings, schedules } = JSON.parse(readFileSync(join(out, 'hunt.json'), 'utf8')) as HuntReport;
    const [finding] = findings;
    const cpuSeconds = (finding && secondsBySchedule.get(finding.scheduleNumber)) ?? Infinity;
    const found = finding ? `schedule ${finding.scheduleNumber} after ${cpuSeconds.toFixed(0)} s` : 'nothing';
    const total = `${schedules.total} schedules, ${cgroup.readCpuSeconds().toFixed(0)} s in total`;
    console.error(`${bug.name}, ${search}, seed ${seed}: ${found} (${total}) ${finding?.steps.join(' ') ?? ''}`);
    return { cpuSeconds, stepCount: shouldShrink ? finding?.steps.length : undefined };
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
  const getMedian = (search: keyof typeof results): number => median(results[search].map((each) => each.cpuSeconds));
  const stepCounts = [...results.guided, ...results.random].flatMap(({ stepCount }) => stepCount ?? []);
  return [
    createMeasurement(`hunt ${bug.name}: median time to the finding, guided`, getMedian('guided'), 'CPU s', {
      name: 'random',
      value: getMedian('random'),
    }),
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
