// The entry point of the process that executes the runs of `chaos run --detach`. Its argument is the job directory. The
// parent closes standard input when it has finished writing that directory.
import { text } from 'node:stream/consumers';
import { compressEvents } from '../../runner/compress-log.ts';
import { Interrupts } from '../../runner/interrupts.ts';
import { isInvalidatedByHost } from '../../runner/run.ts';
import { serializeError } from '../serialized-error.ts';
import { toRunEnd, HostedRuns } from './hosted-runs.ts';
import { JobDirectory } from './job.ts';

async function runJob(directory: JobDirectory, interrupts: Interrupts): Promise<void> {
  const { order, atOnce, retries, reports } = directory.job;
  using runs = new HostedRuns(() => directory.path);

  /** Runs one attempt. Returns true if a slow host invalidated the run, so that it may be retried. */
  const runAttempt = async (index: number, attemptIndex: number): Promise<boolean> => {
    const writeOutcome = directory.createOutcomeWriter(index, attemptIndex);
    try {
      const emit = directory.createUpdateWriter(index, attemptIndex);
      const finished = await runs.run(directory.readRun(index).asked, reports, { emit, interrupts });
      if (order.length > 1) await compressEvents(finished.directory);
      writeOutcome(toRunEnd(finished, true));
      return isInvalidatedByHost(finished);
    } catch (error) {
      writeOutcome({ type: 'error', error: serializeError(error) });
      return false;
    }
  };

  const remainingIndexes = order.values();
  const worker = async (): Promise<void> => {
    for (const index of remainingIndexes) {
      for (let attemptIndex = 0; attemptIndex <= retries && interrupts.receivedSignal === undefined; attemptIndex++) {
        if (!(await runAttempt(index, attemptIndex))) break;
      }
    }
  };
  await Promise.allSettled(Array.from({ length: atOnce }, worker));
}

const interrupts = new Interrupts();
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => interrupts.interrupt(signal));
process.stdout.write('started\n');
await text(process.stdin);
await runJob(new JobDirectory(process.argv[2] ?? ''), interrupts);
process.exit();
