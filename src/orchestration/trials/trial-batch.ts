import { addAbortListener } from 'node:events';
import { basename, join } from 'node:path';
import type { z } from 'zod';
import { Batch } from '../batch/batch.ts';
import type { BatchEvent, BatchResult, FinishedResult } from '../batch/events.ts';
import { countSlots, type Executor } from '../batch/executor.ts';
import { createBatchRequest, type BatchRequest } from '../batch/request.ts';
import { formatCount } from '../../base/text/format.ts';
import { isUsable } from '../../results/check/is-usable.ts';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { exists } from '../../base/linux/fs/read-or-default.ts';
import { removeTree } from '../../base/linux/fs/remove-tree.ts';
import { shortChecksum } from '../../base/linux/hash/short-checksum.ts';
import type { Caller } from '../runner/caller.ts';
import { evaluateRunDirectory, writeReports } from '../runner/evaluate-run-directory.ts';
import { Interrupts } from '../runner/interrupts.ts';
import { chooseKernelConfig } from '../runner/kernel-needs.ts';
import type { RunDemand } from '../runner/machine-capacity.ts';
import { readRunFile, removeRun } from '../runner/directory/run-directory.ts';
import type { RunRequest } from '../runner/run.ts';
import { EXIT } from '../runner/exit-code.ts';
import type { ResultsDirectory } from './results-directory.ts';
import { TrialJournal } from './trial-journal.ts';
import { getOrCreate } from '../../base/collections/maps.ts';
import { readRunSecrets } from '../runner/directory/read-run-secrets.ts';
import type { RunSecrets } from '../../results/report/secrets/run-secrets.ts';

/** Generated runs must be repeatable and fast. */
export const TRIAL_PLACE = { driver: 'netns', kernel: 'embedded', clock: 'warp', docker: 'auto' } as const;

const ABORT_EXIT_CODES = { 'not-clean': EXIT.notClean, bug: EXIT.bug, 'unusable-lab': EXIT.inconclusive } as const;

/** A run after which the command must not continue. Its directory is kept. */
export class TrialAbort extends Error {
  readonly exitCode: number;

  constructor(cause: keyof typeof ABORT_EXIT_CODES, message: string) {
    super(message);
    this.exitCode = ABORT_EXIT_CODES[cause];
  }
}

interface TrialBatchOptions {
  readonly executors: readonly Executor[];
  readonly caller: Caller;
  readonly directory: ResultsDirectory;
  /** Prints a line of progress. */
  readonly print: (line: string) => void;
}

/** Asks for one run, and says what to learn from it. */
interface TrialOrder<Result> {
  /** Called only when the run is next in line, because plans are large. */
  readonly plan: () => RunRequest | Promise<RunRequest>;
  /** Reduces the run to its result. It is not called if the journal has the result. */
  readonly read: (run: FinishedTrial) => Result;
  /** Identifies the run in the journal without planning it. Default: the plan, its files and its images do. */
  readonly key?: string;
  /** Set this to confirm a finding. The result then never comes from a run that started at a checkpoint. */
  readonly startsFromBoot?: boolean | undefined;
  /** An urgent run overtakes the other runs that wait for a slot. */
  readonly isUrgent?: boolean | undefined;
  /** Stops only this run. Its promise then rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** The place for a run that stays, with its reports. Any other run is removed after `read`. */
  readonly directory?: string;
  /** Replaces an error before it ends the command. */
  readonly explain?: ((error: unknown) => never) | undefined;
}

export interface FinishedTrial extends FinishedResult {
  readonly directory: string;
  readonly request: RunRequest;
  readonly files: BatchRequest['files'];
  /** Returns a checksum of the plan, the mounted files, the images, the kernel and the build of chaos. It needs an order without `key`. */
  readonly identify: () => string;
  /** Keeps the run under this name, with its reports, and returns its new path. */
  readonly keep: (name: string) => string;
}

const MAX_SLOTS = 1024;
const HOST_RETRIES = 2;

/**
 * Makes the runs that `hunt`, `review` and `why` generate. They start in the order of the calls, as slots become free.
 * The first error stops all of them.
 */
export class TrialBatch implements AsyncDisposable {
  /** The number of runs that this command has started and finished. */
  finishedCount = 0;
  journal: TrialJournal | undefined;
  readonly directory: ResultsDirectory;
  readonly print: TrialBatchOptions['print'];
  /** The secrets of each lab file that has run. */
  readonly #secretsByLab = new Map<string, RunSecrets>();
  readonly #options: TrialBatchOptions;
  readonly #batch: Batch;
  readonly #interrupts = new Interrupts();
  readonly #interruptListener: Disposable;
  readonly #active = new Set<Promise<unknown>>();
  /** The build that the executors use, by the images and the kernel that a run asks for. */
  readonly #builds = new Map<string, string>();
  readonly #waiting: Record<'urgent' | 'other', (() => Promise<void>)[]> = { urgent: [], other: [] };
  /** Resolves when the next run may be planned. */
  #nextTurn: Promise<unknown> = Promise.resolve();
  #startedCount = 0;
  #abortReason: Error | undefined;

  constructor(options: TrialBatchOptions) {
    const { executors, caller } = options;
    this.#options = options;
    this.directory = options.directory;
    this.print = (line) => options.print(this.maskData(line));
    this.#interruptListener = this.#interrupts.follow(caller.interrupts);
    this.#batch = new Batch({
      executors,
      caller: { ...caller, interrupts: this.#interrupts },
      retries: HOST_RETRIES,
      onEvent: (event) => this.#handleEvent(event),
    });
  }

  /** Masks the secrets of the runs so far. Every result that the command prints or writes must pass through it. */
  maskData<T>(data: T): T {
    return [...this.#secretsByLab.values()].reduce((masked, secrets) => secrets.maskData(masked), data);
  }

  /** Returns the first error of any run, or else the caught one. The other runs were only interrupted. */
  findCause(caught: unknown): Error {
    return this.#abortReason ?? (caught instanceof Error ? caught : new ChaosError('bug', String(caught)));
  }

  countSlots(demand: RunDemand): number {
    return Math.max(1, countSlots(this.#options.executors, demand, MAX_SLOTS));
  }

  /**
   * Reuses and records the results of all later runs. Call it after the first runs, which show the current setup.
   * @param setup identifies everything besides the run itself on which a result depends
   */
  async resume(setup: string, resultSchema?: z.ZodType): Promise<void> {
    const { directory } = this;
    this.journal = await TrialJournal.open(directory.locate(directory.layout.journal!), setup, resultSchema);
    const { results, foreignCount } = this.journal;
    if (results.size > 0) this.print(`resuming: the results of ${formatCount(results.size, 'run')} are known`);
    else if (foreignCount > 0) this.print('starting again, because the scenario, the lab or chaos has changed');
  }

  run<Result>(order: TrialOrder<Result>): Promise<Result> {
    const work = this.#runOrReuse(order).catch(order.explain);
    const onEnd = (): boolean => this.#active.delete(work);
    this.#active.add(work);
    work.then(onEnd, (error: unknown) => {
      onEnd();
      const wasStopped = this.#interrupts.signal.aborted || error === order.signal?.reason;
      if (!wasStopped && error instanceof Error) this.#abort(error);
    });
    return work;
  }

  /** Stops the runs whose results are no longer needed. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#active.size > 0) this.#stopRuns();
    await Promise.allSettled(this.#active);
    await this.#batch.finish();
    this.#interruptListener[Symbol.dispose]();
  }

  async #runOrReuse<Result>(order: TrialOrder<Result>): Promise<Result> {
    const journal = order.directory === undefined ? this.journal : undefined;
    const getKey = (request?: BatchRequest): string | undefined => {
      const key = order.key ?? (request && this.#identify(request));
      return key && (order.startsFromBoot === true ? `${key} from boot` : key);
    };
    const isKnown = (key: string | undefined): key is string => key !== undefined && journal?.results.has(key) === true;
    const reuse = async (key: string): Promise<Result> => {
      // Let signals and the progress display in, because a journal can have many thousands of runs.
      await new Promise(setImmediate);
      this.#interrupts.signal.throwIfAborted();
      return journal?.results.get(key) as Result;
    };
    const givenKey = getKey();
    if (isKnown(givenKey)) return await reuse(givenKey);
    const number = (this.#startedCount += 1);
    const { key, request, submitted } = await this.#takeTurn(order, async () => {
      const request = await this.#plan(order, number);
      const key = journal && getKey(request);
      if (isKnown(key)) return { key };
      const directory = order.directory ?? this.directory.locateRun(number);
      return { request, submitted: this.#submit(request, directory, order.signal) };
    });
    if (key !== undefined) return await reuse(key);
    const { value, isReusable } = this.#read(order, request, await submitted);
    if (isReusable) journal?.addResult(getKey(request)!, value);
    return value;
  }

  async #submit(request: BatchRequest, directory: string, signal: AbortSignal | undefined): Promise<BatchResult> {
    if (signal === undefined) return await this.#batch.submit(request, { directory });
    const interrupts = new Interrupts();
    const stop = (): void => interrupts.interrupt('SIGTERM');
    if (signal.aborted) stop();
    using _forwarding = interrupts.follow(this.#interrupts);
    using _listener = signal.aborted ? undefined : addAbortListener(signal, stop);
    return await this.#batch.submit(request, { directory, caller: { ...this.#options.caller, interrupts } });
  }

  #takeTurn<Value>({ isUrgent }: TrialOrder<unknown>, submit: () => Promise<Value>): Promise<Value> {
    const { urgent, other } = this.#waiting;
    const startNext = (): unknown => (urgent.shift() ?? other.shift())?.();
    const waitForRoom = (): Promise<void> => this.#batch.waitForRoom();
    this.#nextTurn = this.#nextTurn.then(startNext).then(waitForRoom, waitForRoom);
    return new Promise((resolve, reject) =>
      (isUrgent === true ? urgent : other).push(() => submit().then(resolve, reject)),
    );
  }

  async #plan({ plan, directory, startsFromBoot }: TrialOrder<unknown>, number: number): Promise<BatchRequest> {
    this.#interrupts.signal.throwIfAborted();
    const run = await plan();
    getOrCreate(this.#secretsByLab, run.plan.topology.file, () => readRunSecrets(run));
    const options = {
      name: `${run.name}-${number}`,
      hasOtherSeeds: true as const,
      ...(directory === undefined && ({ isTrial: true, omitsReports: 'always' } as const)),
      ...(startsFromBoot === true && { startsFromBoot }),
    };
    return createBatchRequest({ ...run, ...options }, `run ${number}`);
  }

  #read<Result>(
    order: TrialOrder<Result>,
    request: BatchRequest,
    result: BatchResult,
  ): { readonly value: Result; readonly isReusable: boolean } {
    this.#interrupts.signal.throwIfAborted();
    if (result.type === 'cancelled') order.signal?.throwIfAborted();
    if (result.type !== 'finished') throw result.error;
    const { directory, report, internalErrorLog } = result;
    if (directory === undefined || !exists(join(directory, 'run.json'))) {
      throw new ChaosError('cannot-run-here', 'a worker could not send the logs of a run');
    }
    let keptAs = order.directory;
    const keep = (name: string): string => {
      keptAs = this.directory.keepRun(directory, name);
      writeReports(keptAs, evaluateRunDirectory(keptAs));
      return keptAs;
    };
    if (report.verdict.outcome === 'not-clean' || internalErrorLog !== null) {
      const kept = keptAs ?? keep(`aborted-${basename(directory)}-${Date.now()}`);
      const cause = internalErrorLog === null ? 'not-clean' : 'bug';
      throw new TrialAbort(cause, `${report.verdict.judgement} (see ${kept})`);
    }
    if (report.run.endReason === 'interrupted' && order.signal?.aborted === true) {
      removeRun(directory);
      throw order.signal.reason;
    }
    this.finishedCount += 1;
    if (order.key === undefined) {
      const { build, versions, buildId } = readRunFile(directory);
      this.#builds.set(listComponents(request), JSON.stringify([build, versions, buildId]));
    }
    const identify = (): string => this.#identify(request)!;
    const value = order.read({ ...result, directory, request: request.run, files: request.files, identify, keep });
    if (keptAs === undefined) removeRun(directory);
    return { value, isReusable: keptAs === undefined && isUsable(report.claims, 'repeat') };
  }

  /** Returns undefined until a run has shown which images and which kernel such a request gets. */
  #identify(request: BatchRequest): string | undefined {
    const { plan, scenarioText, labText } = request.run;
    const inputs = [plan, scenarioText, labText, request.files.map(({ digest }) => digest)];
    // A resumed command may spell the path of its directory differently.
    const text = JSON.stringify(inputs, (_key, value: unknown) =>
      value === plan.file || value === plan.topology.file ? '' : value,
    );
    const build = this.#builds.get(listComponents(request));
    return build && shortChecksum(`${text}${build}`);
  }

  #abort(reason: Error): void {
    this.#abortReason ??= reason;
    this.#stopRuns();
  }

  #stopRuns(): void {
    if (this.#interrupts.receivedSignal === undefined) this.#interrupts.interrupt('SIGTERM');
  }

  #handleEvent(event: BatchEvent): void {
    const { caller, directory } = this.#options;
    if (event.type === 'notice') caller.log(event.text);
    else if (event.type === 'retry' && event.directory !== undefined) removeTree(event.directory);
    else if (event.type === 'executor-lost') caller.log(`lost ${event.executor}; its runs go to the other machines`);
    else if (event.type === 'file-changed') {
      const message = `${event.path} changed during the ${directory.layout.command}, so later runs would test another lab`;
      this.#abort(new ChaosError('usage', message));
    } else if (event.type === 'mismatch') this.#abort(new ChaosError('lab-failed', event.description));
  }
}

function listComponents({ run: { plan } }: BatchRequest): string {
  const images = plan.topology.nodes.map(({ image, mappedImage, packages }) => [image, mappedImage, packages]);
  return JSON.stringify([images, plan.needs.images, chooseKernelConfig(plan)]);
}
