import { setTimeout as sleep } from 'node:timers/promises';
import { validate } from '../../batch/request-schema.ts';
import { sumBy } from '../../../base/collections/lists.ts';
import { tryParseJson } from '../../../base/collections/try-parse-json.ts';
import { ChaosError, errorMessage } from '../../../base/errors/chaos-error.ts';
import type { Interrupts } from '../../runner/interrupts.ts';
import { deserializeError } from '../../runner/serialized-error.ts';
import { toQueueError } from '../connection.ts';
import { jobResultSchema, type FinishedJob, type JobContent, type JobResult } from '../protocol.ts';
import type { QueueServer } from '../queue-url.ts';
import { formatBuild, type BatchRecord, type WorkerRecord } from '../registry.ts';
import type { SourcePack } from '../source-pack.ts';
import type { JobBoard } from './job-board.ts';
import { startStallTimer } from './stall-timer.ts';

const SYNC_INTERVAL_MS = 1000;
/** A job that vanishes this often is given up, because the server is probably evicting keys. */
const MAX_ADDITIONS = 20;
const CLOSE_TIMEOUT_MS = 3000;
const INTERRUPT_NOTICE = 'interrupted: waiting for the runs that have started (press Ctrl-C again to stop them)';

/** The first result of a job. */
export interface Delivery extends FinishedJob {
  readonly worker: JobResult['worker'];
  readonly archive: Buffer | undefined;
}

export interface Submission {
  readonly content: JobContent;
  /** The mounted files, by digest. */
  readonly packs: ReadonlyMap<string, SourcePack>;
  /** The IDs of the workers that must not run the job. */
  readonly excluded?: readonly string[];
  readonly interrupts: Interrupts;
  /** Receives each further result, which arrives if a job was delivered twice. */
  readonly onDuplicate: (delivery: Omit<Delivery, 'archive'>) => void;
}

interface Task {
  readonly number: number;
  readonly submission: Submission;
  readonly excluded: Set<string>;
  /** The error of the last worker that declined the job. */
  decline?: ChaosError;
  additions: number;
  readonly resolve: (delivery: Delivery) => void;
  readonly reject: (error: unknown) => void;
}

export interface SubmitterOptions {
  readonly server: QueueServer;
  readonly batchId: string;
  /** The batch gives up if the server is unreachable, or no worker is available, for this long. */
  readonly timeoutMs: number;
  readonly describeBatch: () => BatchRecord;
  readonly onWorkersChanged: () => void;
  readonly onNotice: (text: string) => void;
  /** Called when the batch gives up, before its jobs are rejected. */
  readonly onLoss: (error: ChaosError) => void;
}

/**
 * Gives each job exactly one result. The submitter owns the list of open jobs, and the server holds only a copy: every
 * second, the submitter adds the jobs and files that the server has lost.
 */
export class Submitter {
  readonly #board: JobBoard;
  readonly #options: SubmitterOptions;
  readonly #tasks = new Map<number, Task>();
  /** The listener for duplicates of each task, by task number. */
  readonly #duplicateListeners: Submission['onDuplicate'][] = [];
  readonly #noticedTopics = new Set<string>();
  /** The workers that take the jobs of this batch. */
  #workers: readonly WorkerRecord[] = [];
  readonly #rejectedJobIds: string[] = [];
  /** True while a worker has a run, even if that worker takes no further jobs. */
  #hasBusyWorkers = false;
  #loss: ChaosError | undefined;
  #serverError: ChaosError | undefined;
  #hasHeardFromServer = true;
  #isClosed = false;
  #stallTimer: Disposable | undefined;

  constructor(board: JobBoard, options: SubmitterOptions) {
    this.#board = board;
    this.#options = options;
  }

  get slotCount(): number {
    return sumBy(this.#workers, ({ jobs }) => jobs);
  }

  /** Announces the batch, and starts to receive results. */
  async start(): Promise<void> {
    await this.#synchronize();
    this.#stallTimer = startStallTimer({
      ...this.#options,
      findObstacle: () => this.#findObstacle(),
      // An interrupted job cannot be withdrawn while the queue is stalled.
      onStalled: () => {
        for (const { number, submission } of this.#tasks.values()) {
          if (submission.interrupts.signal.aborted) this.#reject(number, submission.interrupts.signal.reason);
        }
      },
      onTimeout: (error) => {
        this.#loss = error;
        this.#options.onLoss(error);
        for (const number of this.#tasks.keys()) this.#reject(number, error);
      },
    });
    void this.#receiveAndSynchronize();
  }

  /** The first interrupt withdraws the job unless it has started. The second one abandons it in any case. */
  async submit(submission: Submission): Promise<Delivery> {
    const { interrupts } = submission;
    if (this.#loss !== undefined) throw this.#loss;
    interrupts.signal.throwIfAborted();
    const excluded = new Set(submission.excluded);
    if (this.#isExcludedEverywhere({ excluded })) throw noOtherWorkerError();
    const number = this.#duplicateListeners.push(submission.onDuplicate) - 1;
    const abandon = (): void => this.#reject(number, interrupts.signal.reason);
    // The next synchronization rejects the job, or tries again.
    const withdraw = (): void => {
      this.#noticeOnce('interrupt', INTERRUPT_NOTICE);
      const task = this.#tasks.get(number);
      if (task !== undefined) this.#board.removeJob(this.#getJobId(task)).catch(() => undefined);
    };
    using _listener = interrupts.listen({ onFirstInterrupt: withdraw, onSecondInterrupt: abandon });
    return await new Promise<Delivery>((resolve, reject) => {
      const task = { number, submission, excluded, additions: 0, resolve, reject };
      this.#tasks.set(number, task);
      // After an error, the next synchronization adds the job.
      this.#add(task).catch(() => undefined);
    });
  }

  async close(): Promise<void> {
    this.#stallTimer?.[Symbol.dispose]();
    this.#isClosed = true;
    const end = this.#board.isConnected ? this.#board.endBatch(this.#rejectedJobIds) : Promise.resolve();
    // Keys that cannot be removed now expire later.
    await Promise.race([end.catch(() => undefined), sleep(CLOSE_TIMEOUT_MS, undefined, { ref: false })]);
    this.#board.disconnect();
  }

  async #receiveAndSynchronize(): Promise<void> {
    let syncedAtMs = performance.now();
    while (!this.#isClosed && this.#loss === undefined) {
      try {
        await this.#receive(true);
        if (performance.now() - syncedAtMs < SYNC_INTERVAL_MS) continue;
        await this.#synchronize();
        syncedAtMs = performance.now();
        this.#serverError = undefined;
      } catch (error) {
        this.#serverError = toQueueError(this.#options.server, error);
        await sleep(SYNC_INTERVAL_MS, undefined, { ref: false });
      }
    }
  }

  async #synchronize(): Promise<void> {
    if (this.#isClosed) return;
    const record = this.#options.describeBatch();
    this.#updateWorkers(await this.#board.announce(record), record);
    const tasks = [...this.#tasks.values()];
    await this.#board.provideFiles(new Map(tasks.flatMap(({ submission }) => [...submission.packs])));
    const checks = await Promise.all(tasks.map(async (task) => ({ task, conclude: await this.#check(task) })));
    // A worker sends its result before it completes the job. So a job that is gone has a result by now, or was lost.
    while (await this.#receive(false));
    for (const { task, conclude } of checks) if (this.#tasks.has(task.number)) await conclude?.();
  }

  /** Returns the next step for a task, in case it turns out to have no result. */
  async #check(task: Task): Promise<(() => void | Promise<void>) | undefined> {
    const jobId = this.#getJobId(task);
    const { signal } = task.submission.interrupts;
    if (signal.aborted || this.#isExcludedEverywhere(task)) {
      const error: unknown = signal.aborted ? signal.reason : (task.decline ?? noOtherWorkerError());
      return (await this.#board.removeJob(jobId)) ? () => this.#reject(task.number, error) : undefined;
    }
    const state = await this.#board.getJobState(jobId);
    // A worker may decline the job in the meantime, which gives it a new ID.
    if (state.type !== 'failed') return state.type === 'missing' ? () => this.#addAgain(task, jobId) : undefined;
    await this.#board.removeJob(jobId);
    const error = new ChaosError('cannot-run-here', `the workers gave up on this run: ${state.reason}`);
    return () => this.#reject(task.number, error);
  }

  #isExcludedEverywhere({ excluded }: Pick<Task, 'excluded'>): boolean {
    return this.#workers.length > 0 && this.#workers.every(({ id }) => excluded.has(id));
  }

  async #addAgain(task: Task, missingJobId: string): Promise<void> {
    if (missingJobId !== this.#getJobId(task)) return;
    if (++task.additions < MAX_ADDITIONS) return await this.#add(task);
    const message = `the queue ${this.#options.server.name} lost this run ${MAX_ADDITIONS} times`;
    const hint = 'check that the server has enough memory, and that its maxmemory-policy is noeviction';
    this.#reject(task.number, new ChaosError('cannot-run-here', message, { hint }));
  }

  async #add(task: Task): Promise<void> {
    const { content, packs } = task.submission;
    await this.#board.provideFiles(packs);
    if (!this.#tasks.has(task.number)) return;
    const address = { batch: this.#options.batchId, task: task.number, excluded: [...task.excluded] };
    await this.#board.addJob(this.#getJobId(task), { ...address, ...content });
  }

  #getJobId({ number, excluded }: Task): string {
    return `${this.#options.batchId}-${number}-${excluded.size}`;
  }

  /** Handles the next result. Returns false if there is none. */
  async #receive(shouldWait: boolean): Promise<boolean> {
    const text = await this.#board.takeResult(shouldWait);
    this.#hasHeardFromServer = true;
    if (text === undefined) return false;
    let result: JobResult;
    try {
      result = validate(jobResultSchema, tryParseJson(text), 'result');
    } catch (error) {
      this.#options.onNotice(`ignored a message from the queue: ${errorMessage(error)}`);
      return true;
    }
    await this.#handleResult(result);
    return true;
  }

  async #handleResult({ task: number, worker, outcome, archive: archiveId }: JobResult): Promise<void> {
    const task = this.#tasks.get(number);
    if (outcome.type !== 'finished') {
      const error = deserializeError({ ...outcome.error, message: `worker ${worker.name}: ${outcome.error.message}` });
      if (outcome.type === 'rejected') return this.#reject(number, error);
      if (task === undefined || task.excluded.has(worker.id)) return;
      task.excluded.add(worker.id);
      task.decline = error;
      if (this.#isExcludedEverywhere(task)) return this.#reject(number, error);
      this.#noticeOnce(worker.id, `runs go to other workers: ${error.message}`);
      return await this.#add(task);
    }
    if (task === undefined) {
      if (archiveId !== undefined) await this.#board.dropArchive(archiveId);
      return this.#duplicateListeners[number]?.({ ...outcome, worker });
    }
    const archive = archiveId === undefined ? undefined : await this.#board.takeArchive(archiveId);
    // Without its directory the result is incomplete, so the job is added again.
    if (archiveId !== undefined && archive === undefined) return;
    this.#tasks.delete(number);
    task.resolve({ ...outcome, worker, archive });
    // The job may have been added again while its first worker was still running it.
    if (task.additions > 0) await this.#board.removeJob(this.#getJobId(task));
  }

  #reject(number: number, error: unknown): void {
    const task = this.#tasks.get(number);
    if (task === undefined) return;
    this.#tasks.delete(number);
    this.#rejectedJobIds.push(this.#getJobId(task));
    task.reject(error);
  }

  #updateWorkers(all: readonly WorkerRecord[], batch: BatchRecord): void {
    for (const worker of all.filter(({ build }) => build !== batch.build)) {
      const builds = `it has chaos ${formatBuild(worker)}, but this batch needs ${formatBuild(batch)}`;
      this.#noticeOnce(worker.id, `worker ${worker.name} takes no runs: ${builds}`);
    }
    this.#workers = all.filter(({ build, isStopping }) => build === batch.build && !isStopping);
    this.#hasBusyWorkers = all.some(({ build, running }) => build === batch.build && running.length > 0);
    this.#options.onWorkersChanged();
  }

  #noticeOnce(topic: string, text: string): void {
    if (!this.#noticedTopics.has(topic)) this.#options.onNotice(text);
    this.#noticedTopics.add(topic);
  }

  #findObstacle(): ChaosError | undefined {
    const { name } = this.#options.server;
    const hasAnswered = this.#hasHeardFromServer;
    this.#hasHeardFromServer = false;
    if (this.#tasks.size === 0) return undefined;
    if (!this.#board.isConnected) return new ChaosError('cannot-run-here', `lost the connection to the queue ${name}`);
    if (this.#serverError !== undefined) return this.#serverError;
    if (this.#workers.length > 0 || this.#hasBusyWorkers) {
      return hasAnswered ? undefined : new ChaosError('cannot-run-here', `the queue ${name} does not answer`);
    }
    const build = formatBuild(this.#options.describeBatch());
    return new ChaosError('cannot-run-here', `the queue ${name} has no worker with chaos ${build}`, {
      hint: `on each machine, install this build and run: chaos worker ${name}`,
    });
  }
}

function noOtherWorkerError(): ChaosError {
  return new ChaosError('cannot-run-here', 'there is no other worker');
}
