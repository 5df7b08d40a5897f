import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Worker } from 'bullmq';
import { batchKeys, createId, KEY_PREFIX, queueName } from '../src/orchestration/queue/protocol.ts';
import { workerRegistry } from '../src/orchestration/queue/registry.ts';
import { buildId } from '../src/orchestration/runner/provenance.ts';
import { findTestbedProblem, QueueTestbed } from '../test/lab/queue/queue-testbed.ts';
import { createMeasurement, skipWithoutKernel, type Benchmark } from './benchmark.ts';

const RUN_COUNT = Number(process.env.CHAOS_BENCH_RUNS ?? 10_000);
const SLOT_COUNT = 64;

/** Returns the seconds from the start of a command until its first lab starts. */
async function measureStart(testbed: QueueTestbed, runCount: number): Promise<number> {
  const started = performance.now();
  const command = testbed.startChaos(`run flaky-wan --seeds 1..${runCount} --out start-${runCount}`);
  await command.waitForOutput(/embedded kernel/);
  const seconds = (performance.now() - started) / 1000;
  await command.kill();
  return seconds;
}

/** Answers each job with a copy of one real report. Ten thousand real runs would take days of CPU time. */
async function answerJobs(redis, report, until: () => Promise<unknown>): Promise<void> {
  const worker = { id: createId(), name: 'bench' };
  const record = {
    ...worker,
    version: '',
    build: buildId(),
    jobs: SLOT_COUNT,
    running: [],
    finished: 0,
    isStopping: false,
  };
  await workerRegistry.announce(redis, record, 3600_000);
  const announcing = setInterval(() => void workerRegistry.announce(redis, record, 3600_000), 60_000);
  const answer = async ({ data: { batch, task, run } }): Promise<void> => {
    const { seed } = run.plan;
    const identity = { seed, id: run.name, invokedAt: run.invokedAt, startedAt: new Date().toISOString() };
    const measures = report.measures.map((measure) =>
      typeof measure.value === 'number' ? { ...measure, value: measure.value + Math.sin(seed) ** 2 } : measure,
    );
    const copy = { ...report, run: { ...report.run, ...identity }, measures, digest: createId().repeat(4) };
    const outcome = { type: 'finished', isBug: false, report: copy };
    await redis.rpush(batchKeys(batch).results, JSON.stringify({ task, worker, outcome }));
  };
  const consumer = new Worker(queueName(buildId()), answer, { connection: redis, prefix: KEY_PREFIX });
  try {
    await until();
  } finally {
    clearInterval(announcing);
    await consumer.close();
  }
}

/** Runs a sweep through the queue with all its outputs. Returns the submitter's peak memory and CPU time. */
async function measureSubmitter(testbed: QueueTestbed, report, runCount: number) {
  const usage = { megabytes: 0, cpuSeconds: 0 };
  const outputs = `--out sweep-${runCount} --junit junit.xml --summary summary.md --quiet`;
  await testbed.withRedis((redis) =>
    answerJobs(redis, report, async () => {
      const command = testbed.startChaos(`run flaky-wan --seeds 1..${runCount} --queue URL ${outputs}`);
      const sampling = setInterval(() => {
        if (command.child.exitCode !== null) return;
        const [status, stat] = ['status', 'stat'].map((name) =>
          readFileSync(`/proc/${command.child.pid}/${name}`, 'utf8'),
        );
        const [user, system] = stat.split(') ').at(-1).split(' ').slice(11);
        usage.megabytes = Math.max(usage.megabytes, (Number(/VmHWM:\s*(\d+)/.exec(status)?.[1] ?? 0) * 1024) / 1e6);
        usage.cpuSeconds = (Number(user) + Number(system)) / 100;
      }, 20);
      const { code, output } = await command.ended;
      clearInterval(sampling);
      assert.equal(code, 0, output);
    }),
  );
  return usage;
}

/** Measures how the start-up time and the submitter's memory grow with the size of a sweep. */
export const largeSweepBenchmark: Benchmark = {
  name: 'large-sweep',
  skip: () => skipWithoutKernel() ?? findTestbedProblem(),
  async run() {
    const testbed = await QueueTestbed.start();
    try {
      const singleStart = { name: 'a single run', value: await measureStart(testbed, 1) };
      const start = await measureStart(testbed, RUN_COUNT);
      await testbed.chaos('run flaky-wan --out sample');
      const report = JSON.parse(testbed.read('sample/report.json'));
      const small = await measureSubmitter(testbed, report, 100);
      const large = await measureSubmitter(testbed, report, RUN_COUNT);
      return [
        createMeasurement(`${RUN_COUNT} runs: time until the first one starts`, start, 's', singleStart),
        createMeasurement(`${RUN_COUNT} runs: peak memory of the submitter`, large.megabytes, 'MB', {
          name: '100 runs',
          value: small.megabytes,
        }),
        createMeasurement(
          `${RUN_COUNT} runs: CPU time of the submitter per run`,
          (large.cpuSeconds * 1000) / RUN_COUNT,
          'ms',
        ),
      ];
    } finally {
      await testbed.remove();
    }
  },
};
