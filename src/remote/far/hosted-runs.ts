import { once } from 'node:events';
import { homedir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { ChaosError } from '../../errors.ts';
import { exists } from '../../host/absent.ts';
import { removeTree } from '../../host/remove-tree.ts';
import type { RunFile } from '../../record/run-file.ts';
import { silent, type Progress } from '../../runner/caller.ts';
import type { Interrupts } from '../../runner/interrupts.ts';
import { newDirectoryUnder, timeForName } from '../../runner/run-directory.ts';
import { run, type AskedRun, type FinishedRun } from '../../runner/run.ts';
import { writeIndex } from '../../runner/write-index.ts';
import type { Reports, RunEnd, RunNews } from '../calls.ts';
import { sentError } from '../sent-error.ts';
import type { Orders } from './orders.ts';

export interface Audience {
  readonly tell: (news: RunNews) => void;
  readonly interrupts: Interrupts;
  /** undefined: nobody is there to give any */
  readonly orders?: Orders;
}

/** Runs that are made for another machine. In the end the page of all runs here has those that are kept. */
export class HostedRuns implements Disposable {
  readonly #scratch: () => string;
  readonly #kept = new Set<string>();

  /** @param scratch gives the directory for runs that are not kept */
  constructor(scratch: () => string) {
    this.#scratch = scratch;
  }

  /** Tells all but its end. */
  async run(
    asked: AskedRun,
    reports: Reports,
    { tell, interrupts, orders }: Audience,
  ): Promise<FinishedRun> {
    const parent =
      reports === null ? this.#scratch() : resolve(homedir(), reports.replace(/^~(?=\/|$)/u, '.'));
    const directory = directoryUnder(parent, asked.name);
    const say = (text: string): void => tell({ type: 'line', text });
    const follow = async (prepared: RunFile): Promise<Progress> => {
      tell({ type: 'prepared', run: prepared, name: basename(directory) });
      // an interrupt is thrown by the run
      if (orders) await once(orders, 'start', { signal: interrupts.signal }).catch(() => undefined);
      return {
        ...silent,
        say,
        message: (message) => tell({ type: 'engine', message }),
        offerResume(resume) {
          orders?.on('resume', resume);
          return () => orders?.off('resume', resume);
        },
      };
    };
    try {
      const finished = await run(
        asked,
        { environment: process.env, interrupts, say },
        directory,
        follow,
      );
      if (finished.unwritten !== undefined)
        say(
          `the reports could not be written on the lab host: ${sentError(finished.unwritten).message}`,
        );
      if (reports !== null) this.#kept.add(parent);
      return finished;
    } catch (error) {
      if (!exists(join(directory, 'host.ndjson'))) removeTree(directory);
      throw error;
    }
  }

  [Symbol.dispose](): void {
    for (const parent of this.#kept) {
      try {
        writeIndex(parent);
      } catch (error) {
        process.stderr.write(`the dashboard was not updated: ${sentError(error).message}\n`);
      }
    }
  }
}

function directoryUnder(parent: string, name: string): string {
  try {
    return newDirectoryUnder(parent, `${timeForName(new Date())}-${name}`);
  } catch (cause) {
    const { code, message } = sentError(cause);
    throw new ChaosError(code, message, {
      hint: 'choose another directory with --remote-reports DIR',
      cause,
    });
  }
}

export function endOf({ directory, report, bug }: FinishedRun, stays: boolean): RunEnd {
  return { type: 'end', directory, digest: report.digest, isBug: bug !== null, stays };
}
