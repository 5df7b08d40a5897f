import { lstatSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { formatNs } from '../../../base/text/format.ts';
import { sumBy } from '../../../base/collections/lists.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { listDirectory } from '../../../base/linux/fs/list-directory.ts';
import { removeTree } from '../../../base/linux/fs/remove-tree.ts';
import type { Environment } from '../../../base/linux/process/environment.ts';
import { hasUndoJournal, removeUnusedScratchDirectories, ScratchDirectory } from '../../remote/scratch.ts';
import { serializeError } from '../../runner/serialized-error.ts';
import { formatMegabytes, QUEUE_LIMITS, type QueueJob } from '../protocol.ts';
import type { SourcePack } from '../source-pack.ts';
import type { JobPolicy } from './check-job.ts';
import { toFailedOutcome, type JobReply } from './job-order.ts';
import { JobProcess } from './job-process.ts';

const SIZE_CHECK_INTERVAL_MS = 2000;

/** Runs checked jobs within their time and size limits, each in a directory that is removed afterwards. */
export class JobRunner implements AsyncDisposable {
  readonly #scratch: ScratchDirectory;
  readonly #policy: JobPolicy;
  readonly #environment: Environment;
  readonly #idleProcesses: JobProcess[] = [];

  /** @param parent the directory in which the worker creates its own directory. Default: the user's state directory. */
  constructor(parent: string | undefined, policy: JobPolicy, environment: Environment) {
    const purpose = parent === undefined ? 'worker' : { root: join(parent, 'chaos-worker') };
    this.#scratch = new ScratchDirectory(purpose);
    this.#policy = policy;
    this.#environment = environment;
    this.#scratch.path();
    removeUnusedScratchDirectories(purpose);
  }

  get directory(): string {
    return this.#scratch.path();
  }

  /** @throws the reason of the signal, or an error if the job should be attempted again */
  async run(job: QueueJob, packs: readonly SourcePack[], signal: AbortSignal): Promise<JobReply> {
    let directory: string;
    try {
      directory = mkdtempSync(join(this.directory, 'job-'));
    } catch (error) {
      return { outcome: toFailedOutcome(error) };
    }
    const jobProcess = this.#takeProcess();
    const limit = new AbortController();
    using _limits = this.#enforceLimits(directory, limit);
    try {
      const order = { job, packs, directory, allowsImageBuilds: this.#policy.allowsImageBuilds };
      const reply = await jobProcess.run(order, AbortSignal.any([signal, limit.signal]));
      if (reply.outcome.type !== 'finished' && reply.outcome.error.code === 'interrupted') {
        throw new Error('a signal from outside stopped the run');
      }
      return reply;
    } catch (error) {
      if (!limit.signal.aborted) throw error;
      return { outcome: { type: 'rejected', error: serializeError(limit.signal.reason) } };
    } finally {
      if (jobProcess.isAlive) this.#idleProcesses.push(jobProcess);
      await removeJobDirectory(directory);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#idleProcesses.splice(0).map((jobProcess) => jobProcess.kill()));
    this.#scratch[Symbol.dispose]();
  }

  #takeProcess(): JobProcess {
    for (;;) {
      const idle = this.#idleProcesses.pop();
      if (idle === undefined) return new JobProcess(this.directory, this.#environment);
      if (idle.isAlive) return idle;
    }
  }

  #enforceLimits(directory: string, limit: AbortController): Disposable {
    const { maxTimeMs } = this.#policy;
    const stop = (message: string, hint?: string): void =>
      limit.abort(new ChaosError('cannot-run-here', `the run was stopped, because ${message}`, { hint }));
    const timeout = setTimeout(
      () => stop(`it took longer than ${formatNs(maxTimeMs * 1e6)}`, 'start the worker with a higher --max-time'),
      maxTimeMs,
    );
    const sizeCheck = setInterval(() => {
      const { directoryBytes } = QUEUE_LIMITS;
      if (measureTree(directory) > directoryBytes) stop(`it wrote more than ${formatMegabytes(directoryBytes)}`);
    }, SIZE_CHECK_INTERVAL_MS);
    return {
      [Symbol.dispose]() {
        clearTimeout(timeout);
        clearInterval(sizeCheck);
      },
    };
  }
}

/** A killed sandbox may still create files for a moment. A directory that remains is removed when the worker ends. */
async function removeJobDirectory(directory: string): Promise<void> {
  if (hasUndoJournal(directory)) return;
  for (let attempt = 1; attempt <= 5; attempt++) {
    try {
      return removeTree(directory);
    } catch {
      await sleep(100);
    }
  }
}

function measureTree(path: string): number {
  try {
    const stats = lstatSync(path);
    const contents = stats.isDirectory() ? sumBy(listDirectory(path), (name) => measureTree(join(path, name))) : 0;
    return Math.max(stats.size, stats.blksize) + contents;
  } catch {
    // The run has removed the file in the meantime.
    return 0;
  }
}
