import { once } from 'node:events';
import { homedir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { exists } from '../../../base/linux/fs/read-or-default.ts';
import { removeTree } from '../../../base/linux/fs/remove-tree.ts';
import type { RunFile } from '../../../experiment/run-file/run-file.ts';
import { silentProgress, type RunProgress } from '../../runner/caller.ts';
import type { Interrupts } from '../../runner/interrupts.ts';
import { createUniqueDirectory, formatDirectoryTimestamp } from '../../runner/directory/run-directory.ts';
import { executeRun, type RunRequest, type FinishedRun } from '../../runner/run.ts';
import { writeDashboard } from '../../runner/history/write-dashboard.ts';
import type { RemoteReportsDirectory, RemoteRunEnd, RunUpdate } from '../calls.ts';
import { serializeError } from '../../runner/serialized-error.ts';
import type { ControlCommandReceiver } from './control-commands.ts';

/** Receives the updates of a run, and supplies its interrupts and control commands. */
export interface RunSubscriber {
  readonly emit: (update: RunUpdate) => void;
  readonly interrupts: Interrupts;
  /** Undefined if no client is connected. */
  readonly commands?: ControlCommandReceiver;
}

/**
 * Executes runs on a lab host for a remote client. When disposed, it updates the dashboard of each reports directory in
 * which it has kept a run.
 */
export class HostedRuns implements Disposable {
  readonly #getScratchDirectory: () => string;
  readonly #reportDirectories = new Set<string>();

  /** @param getScratchDirectory returns the directory for runs that are not kept */
  constructor(getScratchDirectory: () => string) {
    this.#getScratchDirectory = getScratchDirectory;
  }

  /** Executes a run, and emits all updates except the final one. */
  async run(
    request: RunRequest,
    reports: RemoteReportsDirectory,
    { emit, interrupts, commands }: RunSubscriber,
  ): Promise<FinishedRun> {
    const parent =
      reports === null ? this.#getScratchDirectory() : resolve(homedir(), reports.replace(/^~(?=\/|$)/u, '.'));
    const directory = createRunDirectory(parent, request.name);
    const print = (text: string): void => emit({ type: 'line', text });
    const createProgress = async (prepared: RunFile): Promise<RunProgress> => {
      emit({ type: 'prepared', run: prepared, name: basename(directory) });
      // Wait for the client's 'start' command. An interrupt is ignored here, because the run itself then throws.
      if (commands) await once(commands, 'start', { signal: interrupts.signal }).catch(() => undefined);
      return {
        ...silentProgress,
        print,
        handleMessage: (message) => emit({ type: 'engine', message }),
        offerResume(resume) {
          commands?.on('resume', resume);
          return () => commands?.off('resume', resume);
        },
      };
    };
    try {
      const caller = { environment: process.env, interrupts, log: print };
      const finished = await executeRun(request, caller, directory, createProgress);
      if (finished.writeError !== undefined)
        print(`the reports could not be written on the lab host: ${serializeError(finished.writeError).message}`);
      if (reports !== null) this.#reportDirectories.add(parent);
      return finished;
    } catch (error) {
      if (!exists(join(directory, 'host.ndjson'))) removeTree(directory);
      throw error;
    }
  }

  [Symbol.dispose](): void {
    for (const parent of this.#reportDirectories) {
      try {
        writeDashboard(parent);
      } catch (error) {
        process.stderr.write(`the dashboard was not updated: ${serializeError(error).message}\n`);
      }
    }
  }
}

function createRunDirectory(parent: string, name: string): string {
  try {
    return createUniqueDirectory(parent, `${formatDirectoryTimestamp(new Date())}-${name}`);
  } catch (cause) {
    const { code, message } = serializeError(cause);
    throw new ChaosError(code, message, { hint: 'choose another directory with --remote-reports DIR', cause });
  }
}

export function toRunEnd({ directory, report, internalErrorLog }: FinishedRun, isKept: boolean): RemoteRunEnd {
  return { type: 'end', directory, digest: report.digest, isBug: internalErrorLog !== null, stays: isKept };
}
