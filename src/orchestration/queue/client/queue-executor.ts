import { hostname } from 'node:os';
import type { BatchEvent } from '../../batch/events.ts';
import type { BatchLink, ExecutedRun, Execution, Executor, StoredSetup } from '../../batch/executor.ts';
import { keepsDirectory, type BatchRequest } from '../../batch/request.ts';
import { ChaosError, errorMessage } from '../../../base/errors/chaos-error.ts';
import { getLocalBuild } from '../../remote/client/local-build.ts';
import type { Interrupts } from '../../runner/interrupts.ts';
import { LAB_DATE_NOW } from '../../../input/scenario/lab-date.ts';
import { toQueueError } from '../connection.ts';
import { createId } from '../protocol.ts';
import type { QueueServer } from '../queue-url.ts';
import { describeMismatch, toFingerprint, type RunFingerprint } from './compare-deliveries.ts';
import { JobBoard } from './job-board.ts';
import { JobBuilder } from './job-builder.ts';
import { ProgressCounter } from './progress-counter.ts';
import { receiveRun } from './receive-run.ts';
import { Submitter, type Delivery, type Submission } from './submitter.ts';
import { areCheckpointsOn } from '../../runner/engine/engine-input.ts';
import { CrossChecks } from './cross-checks.ts';

export interface QueueOptions {
  /** The batch gives up if the server is unreachable, or no worker is available, for this long. */
  readonly timeoutMs?: number | undefined;
  /** The maximum number of jobs in the queue. Default: enough to keep all workers busy. */
  readonly jobs?: number | undefined;
  /** The fraction of the runs that a second worker repeats, so that their checksums can be compared. */
  readonly crossCheckRatio?: number | undefined;
}

const DEFAULT_TIMEOUT_MS = 600_000;
/** The submitter holds every open job in memory. */
const MAX_OPEN_JOBS = 2000;

/** Executes runs on the workers of a BullMQ queue. */
export class QueueExecutor implements Executor, AsyncDisposable {
  readonly name: string;
  readonly #options: QueueOptions;
  readonly #loss = new AbortController();
  readonly #builder = new JobBuilder();
  readonly #progress = new ProgressCounter();
  readonly #build = getLocalBuild();
  readonly #crossChecks: CrossChecks;
  #submitter: Submitter | undefined;
  #batch: BatchLink | undefined;
  /** Events from before the batch has joined. */
  readonly #earlyEvents: BatchEvent[] = [];

  /** If the server is unreachable, this returns a lost executor, so that each run is reported as having no result. */
  static async connect(server: QueueServer, options: QueueOptions): Promise<QueueExecutor> {
    const executor = new QueueExecutor(server.name, options);
    await executor.#start(server).catch((error: unknown) => executor.#loss.abort(toQueueError(server, error)));
    return executor;
  }

  private constructor(name: string, options: QueueOptions) {
    this.name = name;
    this.#options = options;
    this.#crossChecks = new CrossChecks(options.crossCheckRatio ?? 0);
  }

  get lost(): AbortSignal {
    return this.#loss.signal;
  }

  /** The number of runs that the current workers make in parallel. */
  get slotCount(): number {
    return this.#submitter?.slotCount ?? 0;
  }

  join(batch: BatchLink): void {
    this.#batch = batch;
    this.#progress.total = batch.runCount ?? null;
    for (const event of this.#earlyEvents.splice(0)) batch.emit(event);
  }

  handleEvent(event: BatchEvent): void {
    if (event.type === 'result') this.#progress.add(event.result);
  }

  finish(): void {
    const text = this.#crossChecks.summarize();
    if (text !== undefined) this.#emit({ type: 'notice', text });
  }

  /** Keeps some jobs waiting, so that a worker finds its next job at once. */
  canStart(_demand: unknown, running: readonly unknown[]): boolean {
    return running.length < (this.#options.jobs ?? Math.min(MAX_OPEN_JOBS, Math.ceil(1.5 * this.slotCount) + 1));
  }

  /** Workers can differ in their kernels and images, so only the build of chaos and the options must match. */
  hasSameSetup({ run: { place } }: BatchRequest, stored: StoredSetup): Promise<boolean> {
    const matches = (name: 'driver' | 'kernel' | 'clock'): boolean => ['auto', stored[name]].includes(place[name]);
    return Promise.resolve(
      stored.buildId === this.#build.id && (['driver', 'kernel', 'clock'] as const).every(matches),
    );
  }

  async run(request: BatchRequest, execution: Execution): Promise<ExecutedRun> {
    const { label, run, keep } = request;
    const { interrupts, environment } = execution.caller;
    // With `date: now`, each worker starts the lab at another date.
    const compare = run.plan.date === LAB_DATE_NOW ? () => undefined : this.#createComparison(run.name, label);
    const sent = areCheckpointsOn(environment) ? request : { ...request, run: { ...run, startsFromBoot: true } };
    const job = { ...(await this.#builder.build(sent)), interrupts, onDuplicate: compare };
    const delivery = await this.#submitter!.submit(job);
    const { worker, report, archive, archiveProblem, isBug } = delivery;
    if (report.run.scenario !== run.plan.name || report.run.seed !== run.plan.seed) {
      throw new ChaosError('cannot-run-here', `worker ${worker.name} sent the result of another run`);
    }
    compare(delivery);
    if (this.#crossChecks.takeTurn()) await this.#crossCheck(job, delivery, interrupts);
    if (archive !== undefined) return await receiveRun(run.name, delivery, archive, execution);
    if (isBug) throw new ChaosError('bug', `the engine failed on worker ${worker.name}: ${report.verdict.reason}`);
    if (keepsDirectory(keep, report, isBug)) {
      this.#emit({
        type: 'notice',
        text: `${label}: only its summary was kept: ${archiveProblem ?? 'the worker sent no directory'}`,
      });
    }
    return { report, internalErrorLog: null };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#submitter?.close();
  }

  async #start(server: QueueServer): Promise<void> {
    const identity = {
      id: createId(),
      name: `${hostname()}:${process.pid}`,
      version: this.#build.version,
      build: this.#build.id,
    };
    const submitter = new Submitter(await JobBoard.open(server, identity.id, identity.build), {
      server,
      batchId: identity.id,
      timeoutMs: this.#options.timeoutMs ?? DEFAULT_TIMEOUT_MS,
      describeBatch: () => ({ ...identity, ...this.#progress.read() }),
      onWorkersChanged: () => this.#batch?.onCapacityChange(),
      onNotice: (text) => this.#emit({ type: 'notice', text }),
      onLoss: (error) => this.#loss.abort(error),
    });
    this.#submitter = submitter;
    await submitter.start();
  }

  /** Returns a listener that compares all results of a run with its first one. It stays in memory until the end. */
  #createComparison(name: string, label: string): Submission['onDuplicate'] {
    let first: RunFingerprint | undefined;
    return ({ worker, report }) => {
      const fingerprint = toFingerprint(worker.name, report);
      if (fingerprint === undefined) return;
      const description = describeMismatch((first ??= fingerprint), fingerprint);
      if (description !== undefined) this.#emit({ type: 'mismatch', name, label, description });
    };
  }

  /** @throws after an interrupt, so that a resumed batch makes the run and its cross-check again */
  async #crossCheck(job: Submission, { worker, report }: Delivery, interrupts: Interrupts): Promise<void> {
    const { content } = job;
    if (content.run.plan.date === LAB_DATE_NOW || toFingerprint(worker.name, report) === undefined) {
      return this.#crossChecks.addSkipped('only complete runs on the warp clock with a fixed date repeat exactly');
    }
    try {
      const repetition = { ...content, run: { ...content.run, startsFromBoot: true }, keep: 'none' } as const;
      job.onDuplicate(await this.#submitter!.submit({ ...job, content: repetition, excluded: [worker.id] }));
      this.#crossChecks.addMade();
    } catch (error) {
      interrupts.signal.throwIfAborted();
      this.#crossChecks.addSkipped(errorMessage(error));
    }
  }

  #emit(event: BatchEvent): void {
    if (this.#batch === undefined) this.#earlyEvents.push(event);
    else this.#batch.emit(event);
  }
}
