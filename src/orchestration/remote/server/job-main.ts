// The entry point of the process that executes the runs of `chaos run --detach`. Its argument is the job directory. The
// parent closes standard input when it has finished writing that directory.
import { text } from 'node:stream/consumers';
import { Batch } from '../../batch/batch.ts';
import type { Executor } from '../../batch/executor.ts';
import { createBatchRequest, type BatchRequest } from '../../batch/request.ts';
import { increment } from '../../../base/collections/maps.ts';
import { compressEvents } from '../../runner/directory/compress-log.ts';
import { Interrupts } from '../../runner/interrupts.ts';
import { serializeError } from '../../runner/serialized-error.ts';
import { toRunEnd, HostedRuns } from './hosted-runs.ts';
import { JobDirectory } from './job.ts';

/** Returns an executor that records each attempt for `chaos attach`. The label of a request is its index in the job. */
function createRecordingExecutor(directory: JobDirectory, runs: HostedRuns): Executor {
  const { order, atOnce, reports } = directory.job;
  const attemptCounts = new Map<number, number>();
  return {
    name: directory.job.id,
    ownsDirectories: true,
    canStart: (_demand, running) => running.length < atOnce,
    async run({ run, label }, { caller: { interrupts } }) {
      const index = Number(label);
      const attempt = attemptCounts.get(index) ?? 0;
      increment(attemptCounts, index);
      const writeOutcome = directory.createOutcomeWriter(index, attempt);
      try {
        const emit = directory.createUpdateWriter(index, attempt);
        const finished = await runs.run(run, reports, { emit, interrupts });
        if (order.length > 1) await compressEvents(finished.directory);
        writeOutcome(toRunEnd(finished, true));
        return finished;
      } catch (error) {
        writeOutcome({ type: 'error', error: serializeError(error) });
        throw error;
      }
    },
  };
}

function* readRequests(directory: JobDirectory): Generator<BatchRequest, void> {
  for (const index of directory.job.order) yield createBatchRequest(directory.readRun(index).asked, String(index));
}

async function runJob(directory: JobDirectory, interrupts: Interrupts): Promise<void> {
  using runs = new HostedRuns(() => directory.path);
  const batch = new Batch({
    executors: [createRecordingExecutor(directory, runs)],
    caller: { environment: process.env, interrupts, log: () => undefined },
    retries: directory.job.retries,
  });
  await batch.runAll(readRequests(directory));
}

const interrupts = new Interrupts();
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => interrupts.interrupt(signal));
process.stdout.write('started\n');
void text(process.stdin)
  .then(() => runJob(new JobDirectory(process.argv[2] ?? ''), interrupts))
  .then(() => process.exit());
