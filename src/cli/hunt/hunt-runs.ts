import { basename, join } from 'node:path';
import { Batch } from '../../batch/batch.ts';
import type { BatchEvent, FinishedResult } from '../../batch/events.ts';
import { countSlots, type Executor } from '../../batch/executor.ts';
import { createBatchRequest } from '../../batch/request.ts';
import { sumBy } from '../../collections/lists.ts';
import { getOrCreate } from '../../collections/maps.ts';
import { ChaosError } from '../../errors/chaos-error.ts';
import { NO_FAULTS, type HuntHistory } from '../../hunt/hunt.ts';
import type { RunSummary } from '../../hunt/run-summary.ts';
import type { Schedule } from '../../hunt/schedule.ts';
import { summarizeRun } from '../../hunt/summarize-run.ts';
import { exists } from '../../linux/fs/read-or-default.ts';
import { shortChecksum } from '../../linux/hash/short-checksum.ts';
import type { Caller } from '../../runner/caller.ts';
import { evaluateRunDirectory, writeReports } from '../../runner/evaluate-run-directory.ts';
import { Interrupts } from '../../runner/interrupts.ts';
import { estimateDemand, type RunDemand } from '../../runner/machine-capacity.ts';
import { HUNT_JOURNAL_FILE, readRunFile, removeRun } from '../../runner/run-directory.ts';
import type { RunRequest } from '../../runner/run.ts';
import type { HuntDirectory } from './hunt-directory.ts';
import { HuntJournal } from './hunt-journal.ts';
import type { HuntSubject } from './hunt-subject.ts';
import { readRunRecords } from './run-records.ts';

/** A run after which the hunt must not continue. Its directory is kept. */
export class HuntAbort extends Error {
  override readonly cause: 'not-clean' | 'bug' | 'unusable-lab';

  constructor(cause: HuntAbort['cause'], message: string) {
    super(message);
    this.cause = cause;
  }
}

export interface HuntRunsOptions {
  readonly executors: readonly Executor[];
  readonly caller: Caller;
  readonly directory: HuntDirectory;
  readonly subject: HuntSubject;
}

const MAX_SLOTS = 1024;
/** The shrinker often asks for a schedule that it has just tried. */
const MAX_RECENT_RUNS = 500;
const HOST_RETRIES = 2;

/** Makes the runs of a hunt, reduces each to its summary, and reuses the runs of an earlier hunt. */
export class HuntRuns implements AsyncDisposable {
  /** The number of runs that this command has started and finished. */
  finishedCount = 0;
  readonly #options: HuntRunsOptions;
  readonly #batch: Batch;
  readonly #interrupts = new Interrupts();
  readonly #stopListening: () => void;
  readonly #demand: RunDemand;
  readonly #recent = new Map<string, Promise<RunSummary>>();
  readonly #active = new Set<Promise<unknown>>();
  readonly #setups: string[] = [];
  #journal: HuntJournal | undefined;
  #startedCount = 0;
  #abortReason: Error | undefined;

  constructor(options: HuntRunsOptions) {
    const { executors, caller, subject } = options;
    const forward = (signal: 'SIGINT' | 'SIGTERM'): void => this.#interrupts.interrupt(signal);
    this.#options = options;
    this.#demand = estimateDemand(subject.plan);
    this.#stopListening = caller.interrupts.listen({ onFirstInterrupt: forward, onSecondInterrupt: forward });
    this.#batch = new Batch({
      executors,
      caller: { ...caller, interrupts: this.#interrupts },
      retries: HOST_RETRIES,
      onEvent: (event) => this.#handleEvent(event),
    });
  }

  /** The first error of any run. The other runs are interrupted, so their errors are not relevant. */
  get abortReason(): Error | undefined {
    return this.#abortReason;
  }

  readonly countSlots = (): number => {
    const usable = this.#options.executors.filter(({ lost }) => lost?.aborted !== true);
    return Math.max(
      1,
      sumBy(usable, (executor) => countSlots(executor, this.#demand, MAX_SLOTS)),
    );
  };

  /**
   * Runs a lab without faults. This run is never reused, because it shows whether the lab and the build are still those
   * of the journal.
   * @param name the directory that keeps the run, unless it passes
   */
  async runBaseline(subject: HuntSubject, name: string): Promise<RunSummary> {
    const request = await subject.createRequest(NO_FAULTS);
    const { result, directory, files } = await this.#track(this.#execute({ ...request, isTrial: true }));
    const { build, versions } = result.report.run;
    const { scenarioText, labText, plan } = request;
    const lab = plan.topology.nodes.map(({ env, exec, image, settings }) => [env, exec, image, settings]);
    this.#setups.push(
      JSON.stringify([scenarioText, labText, lab, files, build, versions, readRunFile(directory).buildId]),
    );
    const summary = summarizeRun(readRunRecords(result.report, directory), NO_FAULTS, subject.plan);
    if (summary.outcome === 'pass') removeRun(directory);
    else this.#keep(directory, name);
    return summary;
  }

  /** Call this after the baseline runs. */
  async openJournal(): Promise<HuntJournal> {
    const path = this.#options.directory.locate(HUNT_JOURNAL_FILE);
    return (this.#journal = await HuntJournal.open(path, shortChecksum(this.#setups[0] ?? '')));
  }

  run(subject: HuntSubject, schedule: Schedule): Promise<RunSummary> {
    const key = this.#getKey(subject, schedule);
    const [oldest] = this.#recent.keys();
    if (oldest !== undefined && this.#recent.size > MAX_RECENT_RUNS) this.#recent.delete(oldest);
    return getOrCreate(this.#recent, key, () => this.#track(this.#runOrReuse(subject, schedule, key)));
  }

  /** Returns the journal's record of earlier hunts with this seed. Call `openJournal` before using it. */
  getHistory(seed: number): HuntHistory {
    return {
      hasResult: (schedule) => this.#journal?.find(this.#getKey(this.#options.subject, schedule)) !== undefined,
      listSuspects: () => this.#journal?.listSuspects(seed) ?? [],
      addSuspect: (suspect) => this.#journal?.addSuspect(seed, suspect),
    };
  }

  /** Runs a saved scenario, and keeps its directory with all reports. */
  async runSaved(request: RunRequest, directory: string): Promise<FinishedResult> {
    return (await this.#track(this.#execute(request, directory))).result;
  }

  /** Stops the runs whose results are no longer needed. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#active.size > 0) this.#stopRuns();
    await Promise.allSettled(this.#active);
    await this.#batch.finish();
    this.#stopListening();
  }

  #getKey(subject: HuntSubject, schedule: Schedule): string {
    const controlSetup = subject === this.#options.subject ? '' : (this.#setups[1] ?? '');
    return shortChecksum(`${controlSetup}${schedule.seed}${subject.template.render(schedule)}`);
  }

  async #runOrReuse(subject: HuntSubject, schedule: Schedule, key: string): Promise<RunSummary> {
    const known = this.#journal?.find(key);
    if (known !== undefined) {
      // Let signals and the progress display in, because a journal can have many thousands of runs.
      await new Promise(setImmediate);
      this.#interrupts.signal.throwIfAborted();
      return known;
    }
    const request = await subject.createRequest(schedule);
    const { result, directory } = await this.#execute({ ...request, isTrial: true });
    const summary = summarizeRun(readRunRecords(result.report, directory), schedule, subject.plan);
    removeRun(directory);
    const dependsOnHost = result.report.host.outcome === 'spoiled' || result.report.run.endReason === 'interrupted';
    if (!dependsOnHost) this.#journal?.add(key, summary);
    return summary;
  }

  async #execute(
    run: RunRequest,
    savedDirectory?: string,
  ): Promise<{ result: FinishedResult; directory: string; files: readonly string[] }> {
    const number = (this.#startedCount += 1);
    const omitsReports = savedDirectory === undefined ? 'always' : undefined;
    const request = createBatchRequest({ ...run, omitsReports, name: `${run.name}-${number}` }, `run ${number}`);
    const result = await this.#batch.submit(request, {
      directory: savedDirectory ?? this.#options.directory.locateRun(number),
    });
    this.#interrupts.signal.throwIfAborted();
    if (result.type !== 'finished') throw result.error;
    const { directory, report, internalErrorLog } = result;
    if (directory === undefined || !exists(join(directory, 'run.json'))) {
      throw new ChaosError('cannot-run-here', 'a worker could not send the logs of a run');
    }
    if (report.verdict.outcome === 'not-clean' || internalErrorLog !== null) {
      const kept = this.#keep(directory, `aborted-${basename(directory)}-${Date.now()}`);
      throw new HuntAbort(internalErrorLog === null ? 'not-clean' : 'bug', `${report.verdict.judgement} (see ${kept})`);
    }
    this.finishedCount += 1;
    return { result, directory, files: request.files.map(({ digest }) => digest) };
  }

  #keep(directory: string, name: string): string {
    const kept = this.#options.directory.keepRun(directory, name);
    writeReports(kept, evaluateRunDirectory(kept));
    return kept;
  }

  #track<T>(work: Promise<T>): Promise<T> {
    const onEnd = (): boolean => this.#active.delete(work);
    this.#active.add(work);
    work.then(onEnd, (error: unknown) => {
      onEnd();
      if (!this.#interrupts.signal.aborted && error instanceof Error) this.#abort(error);
    });
    return work;
  }

  #abort(reason: Error): void {
    this.#abortReason ??= reason;
    this.#stopRuns();
  }

  #stopRuns(): void {
    if (this.#interrupts.receivedSignal === undefined) this.#interrupts.interrupt('SIGTERM');
  }

  #handleEvent(event: BatchEvent): void {
    const { log } = this.#options.caller;
    if (event.type === 'notice') log(event.text);
    else if (event.type === 'executor-lost') log(`lost ${event.executor}; its runs go to the other machines`);
    else if (event.type === 'file-changed') {
      this.#abort(
        new ChaosError('usage', `${event.path} changed during the hunt, so later runs would test another lab`),
      );
    } else if (event.type === 'mismatch') this.#abort(new ChaosError('lab-failed', event.description));
  }
}
