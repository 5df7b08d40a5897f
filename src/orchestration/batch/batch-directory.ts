import { rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { exists } from '../../base/linux/fs/read-or-default.ts';
import type { Caller } from '../runner/caller.ts';
import { compressEvents } from '../runner/directory/compress-log.ts';
import { UNFINISHED_BATCH_MARKER } from '../runner/directory/run-directory.ts';
import { readStoredReport } from '../runner/directory/run-summary.ts';
import type { ExecutedRun, Executor, StoredSetup } from './executor.ts';
import { movePreviousRuns, removePreviousRuns, type RunLocation } from './previous-runs.ts';
import type { BatchRequest } from './request.ts';
import { isMarkedAsReusable, markAsReusable, ranToCompletion, readReusableRun } from './reusable-run.ts';

/** A run that will be submitted. Its request is created only if the directory has a run that may be reusable. */
export interface ExpectedRun extends RunLocation {
  readonly createRequest: () => Promise<BatchRequest>;
}

/** The parent of a batch's run directories. It may contain the runs of an earlier batch, finished or interrupted. */
export class BatchDirectory {
  /** The start time of the interrupted batch that this one resumes. */
  resumedInvokedAt: string | undefined;
  readonly #path: string;
  readonly #executors: readonly Executor[];
  readonly #caller: Caller;
  readonly #reservedNames = new Set<string>();
  /** For each run whose earlier run was examined: whether that run is reusable. */
  readonly #isReusable = new Map<string, boolean>();
  readonly #setupMatches = new Map<string, Promise<boolean>>();
  readonly #disputedNames = new Set<string>();
  readonly #completedRuns: RunLocation[] = [];

  constructor(path: string, executors: readonly Executor[], caller: Caller) {
    this.#path = path;
    this.#executors = executors;
    this.#caller = caller;
  }

  getRunPath(name: string): string {
    return join(this.#path, name);
  }

  /** Returns a name that no other run of this batch has. */
  reserveName(name: string): string {
    let unique = name;
    for (let suffix = 2; this.#reservedNames.has(unique); suffix++) unique = `${name}-${suffix}`;
    this.#reservedNames.add(unique);
    return unique;
  }

  /** Finds the reusable runs of an interrupted batch, and moves all other earlier runs aside. */
  async expect(
    runs: readonly ExpectedRun[],
  ): Promise<{ readonly reusableCount: number; readonly previousDirectory: string | undefined } | undefined> {
    const replaced: ExpectedRun[] = [];
    let reusableCount = 0;
    for (const run of runs) {
      const isMarked = isMarkedAsReusable(this.getRunPath(run.name));
      const isReusable = isMarked && (await this.#checkReusable(run).catch(ignoreChaosError));
      if (this.#caller.interrupts.receivedSignal !== undefined) return undefined;
      this.#isReusable.set(run.name, isReusable);
      // Only an executor can confirm that a finished run is reusable. While none is reachable, such runs stay in place.
      const isUndecided = isMarked && this.#executors.every(({ lost }) => lost?.aborted === true);
      if (isReusable) reusableCount += 1;
      else if (!isUndecided) replaced.push(run);
    }
    return { reusableCount, previousDirectory: movePreviousRuns(this.#path, replaced, this.#caller.environment) };
  }

  /** Returns the run of an interrupted batch that makes this request unnecessary. */
  async findReusable(request: BatchRequest): Promise<ExecutedRun | undefined> {
    const { name, plan } = request.run;
    const directory = resolve(this.getRunPath(name));
    if (!this.#isReusable.has(name) && exists(directory)) {
      await this.expect([{ name, scenario: plan.name, createRequest: () => Promise.resolve(request) }]);
    }
    if (this.#isReusable.get(name) !== true) return undefined;
    const report = readStoredReport(directory);
    this.#completedRuns.push({ name, scenario: plan.name });
    return { directory, report, internalErrorLog: null };
  }

  /** Records a finished run, so that it is reused if the batch is interrupted. */
  async add(request: BatchRequest, { directory, report, internalErrorLog, writeError }: ExecutedRun): Promise<void> {
    if (directory === undefined) return;
    if (ranToCompletion(report)) {
      this.#completedRuns.push({ name: request.run.name, scenario: request.run.plan.name });
      const isSound = internalErrorLog === null && writeError === undefined;
      if (isSound && !this.#disputedNames.has(request.run.name)) markAsReusable(directory, request);
    }
    await compressEvents(directory);
  }

  /** Makes a resumed batch repeat a run, because two machines disagree about it. */
  dispute(name: string): void {
    this.#disputedNames.add(name);
    this.#unmark(name);
  }

  /** Ends the batch. Its runs are no longer reusable, and the runs that they replace are removed. */
  complete(): void {
    for (const { name } of this.#completedRuns) this.#unmark(name);
    removePreviousRuns(this.#path, this.#completedRuns);
  }

  #unmark(name: string): void {
    rmSync(join(this.getRunPath(name), UNFINISHED_BATCH_MARKER), { force: true });
  }

  async #checkReusable({ name, createRequest }: ExpectedRun): Promise<boolean> {
    // Let signals in, because a batch can have thousands of finished runs.
    await nextTurn();
    const request = await createRequest();
    const stored = readReusableRun(this.getRunPath(name), request);
    if (stored === undefined || !(await this.#hasSameSetup(request, stored.setup))) return false;
    this.resumedInvokedAt ??= stored.report.run.invokedAt;
    return true;
  }

  /** Asks the executors once for all seeds of a variant, because each question prepares the images. */
  #hasSameSetup(request: BatchRequest, setup: StoredSetup): Promise<boolean> {
    const { plan, place, noFaults } = request.run;
    const { driver, kernel, clock, build, versions, buildId } = setup;
    const key = JSON.stringify([
      plan.file,
      plan.params,
      place,
      noFaults,
      driver,
      kernel,
      clock,
      build,
      versions,
      buildId,
    ]);
    return this.#setupMatches.getOrInsertComputed(key, async () => {
      for (const executor of this.#executors) {
        if (await executor.hasSameSetup?.(request, setup, this.#caller).catch(ignoreChaosError)) return true;
      }
      return false;
    });
  }
}

/** If the problem persists, it is reported when the run starts. */
function ignoreChaosError(error: unknown): false {
  if (!(error instanceof ChaosError)) throw error;
  return false;
}
