// The program that does the runs of `chaos run --detach`. Argument: the job's directory, which is whole when its input ends.
import { text } from 'node:stream/consumers';
import { compressEvents } from '../../runner/compress-log.ts';
import { Interrupts } from '../../runner/interrupts.ts';
import { isSpoiled } from '../../runner/run.ts';
import { sentError } from '../sent-error.ts';
import { endOf, HostedRuns } from './hosted-runs.ts';
import { JobDirectory } from './job.ts';

async function work(directory: JobDirectory, interrupts: Interrupts): Promise<void> {
  const { order, atOnce, retries, reports } = directory.job;
  using runs = new HostedRuns(() => directory.path);

  /** Gives whether the host has spoiled it. */
  const attempt = async (place: number, count: number): Promise<boolean> => {
    const end = directory.outcomeOf(place, count);
    try {
      const tell = directory.journalOf(place, count);
      const finished = await runs.run(directory.runAt(place).asked, reports, { tell, interrupts });
      if (order.length > 1) await compressEvents(finished.directory);
      end(endOf(finished, true));
      return isSpoiled(finished);
    } catch (error) {
      end({ type: 'error', error: sentError(error) });
      return false;
    }
  };

  const waiting = order.values();
  const worker = async (): Promise<void> => {
    for (const place of waiting) {
      for (let count = 0; count <= retries && interrupts.seen === undefined; count++) {
        if (!(await attempt(place, count))) break;
      }
    }
  };
  await Promise.allSettled(Array.from({ length: atOnce }, worker));
}

const interrupts = new Interrupts();
for (const signal of ['SIGINT', 'SIGTERM'] as const)
  process.on(signal, () => interrupts.interrupt(signal));
process.stdout.write('started\n');
await text(process.stdin);
await work(new JobDirectory(process.argv[2] ?? ''), interrupts);
process.exit();
