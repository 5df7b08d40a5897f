import { EventEmitter, once } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import type { RunFile } from '../../experiment/run-file/run-file.ts';
import { silentProgress, type Caller, type RunProgress } from '../runner/caller.ts';
import { Interrupts } from '../runner/interrupts.ts';
import { estimateDemand } from '../runner/machine-capacity.ts';
import { findBatchId } from './batch-id.ts';
import { BatchDirectory, type ExpectedRun } from './batch-directory.ts';
import type { BatchEvent, BatchResult, MissingResult } from './events.ts';
import type { BatchLink, ExecutedRun, Executor } from './executor.ts';
import type { BatchRequest } from './request.ts';
import { applyKeepPolicy, setInvalidRunAside } from './run-storage.ts';
import { Scheduler } from './scheduler.ts';

export interface BatchOptions {
  readonly executors: readonly Executor[];
  readonly caller: Caller;
  /** The parent of the run directories. A batch with a directory can be resumed. */
  readonly directory?: string | undefined;
  /** For a batch of one run: its run directory. */
  readonly singleRunDirectory?: string | undefined;
  /** The number of runs, if it is known in advance. A queue shows it as the batch's progress. */
  readonly runCount?: number | undefined;
  /** How often to repeat a run that a problem on the host made invalid. Default: 0. */
  readonly retries?: number | undefined;
  /** The start time that all runs record as the time of their command. Default: the start of each run. */
  readonly invokedAt?: string | undefined;
  /** The CI run that all runs record. Default: from the environment. */
  readonly batchId?: string | undefined;
  readonly onEvent?: ((event: BatchEvent) => void) | undefined;
  /** Creates the listener for the live progress of a run. */
  readonly createProgress?: (request: BatchRequest, run: RunFile, nowMs?: () => number) => Promise<RunProgress>;
}

export interface SubmitOptions {
  /** The run directory, for a batch without a directory. Default: a new one under reports/. */
  readonly directory?: string | undefined;
  /** Replaces the caller of the batch, so that this run can be interrupted separately. */
  readonly caller?: Caller;
  readonly createProgress?: BatchOptions['createProgress'];
}

type RunStop = Pick<MissingResult, 'type' | 'error'>;
type RunEnd = RunStop | (ExecutedRun & { readonly type: 'finished'; readonly isReused: boolean });

/**
 * Hands run requests to executors, and gives each request exactly one result. It repeats invalid runs, moves the runs
 * of a lost executor to the others, resumes an interrupted batch, and manages the run directories.
 */
export class Batch {
  readonly #options: BatchOptions;
  readonly #scheduler: Scheduler;
  readonly #directory: BatchDirectory | undefined;
  readonly #pending = new Set<Promise<unknown>>();
  /** Emits 'change' when a run has started or ended. */
  readonly #changes = new EventEmitter().setMaxListeners(0);
  readonly #reportedLosses = new Set<Executor>();
  /** The latest digest of each mounted file. */
  readonly #fileDigests = new Map<string, string>();
  /** The number of runs that were submitted and have not asked for a slot yet. */
  #arrivingCount = 0;
  #isIncomplete = false;

  constructor(options: BatchOptions) {
    const { executors, directory, caller } = options;
    this.#options = options;
    this.#scheduler = new Scheduler(executors);
    this.#directory = directory === undefined ? undefined : new BatchDirectory(directory, executors, caller);
    const link: BatchLink = {
      runCount: options.runCount,
      onCapacityChange: () => this.#scheduler.startWaiting(),
      emit: (event) => this.#emit(event),
    };
    for (const executor of executors) executor.join?.(link);
  }

  /** The reason why no further run can start, if there is one. */
  get stop(): RunStop | undefined {
    return this.#findStop(this.#getCancelling(this.#options.caller));
  }

  /**
   * Announces all runs before the first one starts. The runs of an earlier batch are then moved aside together, so that
   * none of them can be mistaken for a new run that never started.
   */
  async expect(runs: readonly ExpectedRun[]): Promise<void> {
    const found = await this.#directory?.expect(runs);
    if (found !== undefined) this.#emit({ type: 'earlier-runs', ...found });
  }

  /** Runs one request when an executor has room. A run that cannot start gives a result too, and does not throw. */
  submit(request: BatchRequest, options: SubmitOptions = {}): Promise<BatchResult> {
    const result = this.#submit(request, options).finally(() => {
      this.#pending.delete(result);
      this.#changes.emit('change');
    });
    this.#pending.add(result);
    return result;
  }

  /**
   * Runs the requests, and yields their results in the order in which they end. It takes the next request only when the
   * previous one has started. After an interrupt, or the loss of all executors, it takes no more.
   */
  async *map(requests: AsyncIterable<BatchRequest> | Iterable<BatchRequest>): AsyncGenerator<BatchResult, void> {
    const ended: Promise<BatchResult>[] = [];
    const state = { activeCount: 0, isFeeding: true, hasReader: true };
    const feed = async (): Promise<void> => {
      for await (const request of requests) {
        if (!state.hasReader) return;
        const result = this.submit(request);
        const onEnd = (): void => {
          state.activeCount -= 1;
          ended.push(result);
          this.#changes.emit('change');
        };
        state.activeCount += 1;
        result.then(onEnd, onEnd);
        // Let signals and timers in, even if no request needs to wait.
        await nextTurn();
        await this.#waitUntil(() => !state.hasReader || (this.#hasRoom() && ended.length === 0));
        if (this.stop !== undefined) return;
      }
    };
    const feeding = feed().finally(() => {
      state.isFeeding = false;
      this.#changes.emit('change');
    });
    // An error of the iterator is thrown below, after the results of the runs that have started.
    feeding.catch(() => (this.#isIncomplete = true));
    try {
      for (;;) {
        await this.#waitUntil(() => ended.length > 0 || (!state.isFeeding && state.activeCount === 0));
        const next = ended.shift();
        if (next === undefined) return await feeding;
        this.#changes.emit('change');
        yield await next;
      }
    } finally {
      this.#isIncomplete ||= state.isFeeding;
      state.hasReader = false;
      this.#changes.emit('change');
    }
  }

  /** Resolves when every submitted run has started. */
  waitForRoom(): Promise<void> {
    return this.#waitUntil(() => this.#hasRoom());
  }

  /** Runs the requests and finishes the batch, for a caller that needs only the events. */
  async runAll(requests: AsyncIterable<BatchRequest> | Iterable<BatchRequest>): Promise<void> {
    const results = this.map(requests);
    while ((await results.next()).done !== true);
    await this.finish();
  }

  /**
   * Waits for all runs. If every run has ended without an interrupt or a lost connection, the batch is complete, and a
   * later batch in the same directory does not resume it.
   * @throws the connection error of a detached executor, whose runs continue and must not be reported as missing
   */
  async finish(): Promise<void> {
    while (this.#pending.size > 0) await Promise.allSettled(this.#pending);
    const { executors, caller } = this.#options;
    for (const executor of executors) executor.finish?.();
    for (const { isDetached, lost } of executors) if (isDetached === true) lost?.throwIfAborted();
    const wasStopped = this.stop !== undefined || caller.interrupts.receivedSignal !== undefined;
    if (!this.#isIncomplete && !wasStopped) this.#directory?.complete();
  }

  async #submit(request: BatchRequest, options: SubmitOptions): Promise<BatchResult> {
    const { key, label } = request;
    this.#reportChangedFiles(request);
    const name = this.#directory?.reserveName(request.run.name) ?? request.run.name;
    const namedRequest = { ...request, run: { ...request.run, name } };
    const end = await this.#runOrReuse(namedRequest, options).catch((error: unknown): RunEnd => {
      return { type: 'rejected', error };
    });
    if (end.type === 'lost' || end.type === 'cancelled') this.#isIncomplete = true;
    const result: BatchResult = { key, label, name, ...end };
    this.#emit({ type: 'result', result });
    return result;
  }

  async #runOrReuse(request: BatchRequest, options: SubmitOptions): Promise<RunEnd> {
    const stored = this.#directory && (await this.#arrive(this.#directory.findReusable(request)));
    if (stored !== undefined) return { type: 'finished', ...stored, isReused: true };
    const { caller = this.#options.caller } = options;
    const cancelling = this.#getCancelling(caller);
    const demand = estimateDemand(request.run.plan);
    const excluded = new Set<Executor>();
    let rejection: unknown;
    for (;;) {
      using slot = await this.#scheduler.acquire(demand, excluded, cancelling);
      this.#changes.emit('change');
      this.#reportLosses();
      if (slot === undefined) return this.#findStop(cancelling) ?? { type: 'rejected', error: rejection };
      const { executor } = slot;
      try {
        return { type: 'finished', ...(await this.#runWithRetries(request, executor, options)), isReused: false };
      } catch (error) {
        if (caller.interrupts.receivedSignal !== undefined) return toCancellation(caller.interrupts);
        if (executor.lost?.aborted === true) continue;
        excluded.add(executor);
        const lacksRequirement = error instanceof ChaosError && error.code === 'cannot-run-here';
        if (!lacksRequirement || this.#scheduler.listCandidates(excluded).length === 0) throw error;
        rejection = error;
        this.#emit({ type: 'declined', executor: executor.name, label: request.label, error });
      }
    }
  }

  async #runWithRetries(request: BatchRequest, executor: Executor, options: SubmitOptions): Promise<ExecutedRun> {
    const { caller, retries = 0, createProgress } = { ...this.#options, ...options };
    const invokedAt = request.run.invokedAt ?? this.#directory?.resumedInvokedAt ?? this.#options.invokedAt;
    const batchId = findBatchId(this.#options.batchId, caller.environment);
    const origin = { ...(invokedAt !== undefined && { invokedAt }), ...(batchId !== undefined && { batchId }) };
    const datedRequest = { ...request, run: { ...request.run, ...origin } };
    let directory =
      this.#directory?.getRunPath(request.run.name) ?? options.directory ?? this.#options.singleRunDirectory;
    for (let retry = 1; ; retry++) {
      const executed = await executor.run(datedRequest, {
        caller,
        directory,
        createProgress: (run, nowMs) => createProgress?.(request, run, nowMs) ?? Promise.resolve(silentProgress),
      });
      const { verdict, host } = executed.report;
      const isHostAtFault = executed.report.claims.some(({ id, outcome }) => id === 'host' && outcome === 'invalid');
      const isInvalid = isHostAtFault && verdict.outcome === 'inconclusive';
      const shouldRetry = isInvalid && retry <= retries && caller.interrupts.receivedSignal === undefined;
      const isStoredHere = executor.ownsDirectories !== true;
      const kept = isStoredHere ? applyKeepPolicy(executed, request.keep, directory) : executed;
      if (!shouldRetry) {
        await this.#directory?.add(request, kept);
        return kept;
      }
      // The retry uses the same directory.
      directory ??= kept.directory;
      const keptAs =
        isStoredHere && kept.directory !== undefined ? setInvalidRunAside(kept.directory, retry) : undefined;
      this.#emit({ type: 'retry', label: request.label, problems: host.problems, directory: keptAs, retry });
    }
  }

  #reportChangedFiles({ files, label }: BatchRequest): void {
    for (const { path, digest } of files) {
      if ((this.#fileDigests.get(path) ?? digest) !== digest) this.#emit({ type: 'file-changed', path, label });
      this.#fileDigests.set(path, digest);
    }
  }

  /** Returns the interrupts that cancel a waiting run. A detached run may have ended already, so it is not cancelled. */
  #getCancelling({ interrupts }: Caller): Interrupts {
    return this.#options.executors.some(({ isDetached }) => isDetached === true) ? new Interrupts() : interrupts;
  }

  #findStop(interrupts: Interrupts): RunStop | undefined {
    if (interrupts.receivedSignal !== undefined) return toCancellation(interrupts);
    if (this.#scheduler.listCandidates().length > 0) return undefined;
    const last = this.#options.executors.findLast((executor) => !this.#reportedLosses.has(executor));
    return { type: 'lost', error: last?.lost?.reason };
  }

  /** Reports each lost executor once. The loss of the last executor is reported through the results instead. */
  #reportLosses(): void {
    const { executors } = this.#options;
    for (const executor of executors) {
      if (executor.lost?.aborted !== true || this.#reportedLosses.has(executor)) continue;
      if (this.#reportedLosses.size === executors.length - 1) return;
      this.#reportedLosses.add(executor);
      this.#emit({ type: 'executor-lost', executor: executor.name, error: executor.lost.reason });
    }
  }

  async #arrive<T>(preparation: Promise<T>): Promise<T> {
    this.#arrivingCount += 1;
    try {
      return await preparation;
    } finally {
      this.#arrivingCount -= 1;
    }
  }

  #hasRoom(): boolean {
    return this.#arrivingCount === 0 && !this.#scheduler.hasWaitingRuns;
  }

  async #waitUntil(condition: () => boolean): Promise<void> {
    while (!condition()) await once(this.#changes, 'change');
  }

  #emit(event: BatchEvent): void {
    if (event.type === 'mismatch') this.#directory?.dispute(event.name);
    for (const executor of this.#options.executors) executor.handleEvent?.(event);
    this.#options.onEvent?.(event);
  }
}

function toCancellation({ signal }: Interrupts): RunStop {
  return { type: 'cancelled', error: signal.reason };
}
