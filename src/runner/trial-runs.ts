import { readdirSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { ChaosError } from '../errors/chaos-error.ts';
import { makeDirectory } from '../linux/fs/make-directory.ts';
import { removeTree } from '../linux/fs/remove-tree.ts';
import type { Plan } from '../plan/plan.ts';
import { removeFaults } from '../why/remove-faults.ts';
import type { Caller } from './caller.ts';
import type { StoredFailure } from './read/stored-failure.ts';
import {
  isRunDirectoryLocked,
  lockRunDirectory,
  TRIALS_DIRECTORY,
  listPendingUndoDirectories,
} from './run-directory.ts';
import type { FinishedRun, RunRequest } from './run.ts';

type ExecuteTrial = (request: RunRequest, directory: string) => Promise<FinishedRun>;

/** Thrown if a trial run left changes on the host, which would affect later trials. */
export class TrialCleanupError extends Error {}

/**
 * Executes the trial runs of `chaos why`. They are numbered and stored inside the original run directory, so the run
 * history and `chaos gate` do not see them.
 */
export class TrialRuns implements Disposable {
  readonly directory: string;
  readonly #failure: StoredFailure;
  readonly #execute: ExecuteTrial;
  readonly #caller: Caller;
  readonly #lock: Disposable;
  #trialCount = 0;

  /**
   * Removes the trials of an earlier `chaos why`.
   * @throws ChaosError 'usage'
   */
  constructor(failure: StoredFailure, execute: ExecuteTrial, caller: Caller) {
    this.#failure = failure;
    this.#execute = execute;
    this.#caller = caller;
    const directory = join(failure.directory, TRIALS_DIRECTORY);
    this.directory = directory;
    makeDirectory(directory);
    if (isRunDirectoryLocked(directory)) {
      throw new ChaosError('usage', `another 'chaos why' command is running in ${failure.directory}`, {
        hint: 'wait for it to finish',
      });
    }
    const pending = listPendingUndoDirectories(caller.environment);
    if (pending.some((path) => dirname(path) === resolve(directory))) {
      throw new ChaosError('usage', `${directory} contains a run whose changes have not been undone yet`, {
        hint: 'run: chaos cleanup',
      });
    }
    this.#lock = lockRunDirectory(directory);
    for (const name of readdirSync(directory).filter((entry) => /^\d+$/u.test(entry))) {
      removeTree(join(directory, name));
    }
  }

  runUnchanged(): Promise<FinishedRun> {
    return this.#run(this.#failure.rerunRequest.plan);
  }

  /**
   * Reruns the scenario without the faults of the named steps. `seedOffset` changes only the randomness of the kernel
   * and the daemons, because the remaining faults keep their original seed.
   */
  runWithout(stepNames: readonly string[], seedOffset: number): Promise<FinishedRun> {
    const { pinnedPlan } = this.#failure;
    const seed = Number(BigInt.asUintN(53, BigInt(pinnedPlan.seed) + BigInt(seedOffset)));
    return this.#run({ ...removeFaults(pinnedPlan, stepNames), seed });
  }

  async #run(plan: Plan): Promise<FinishedRun> {
    const { rerunRequest, directory, check } = this.#failure;
    const originalRun = { ...rerunRequest.repeats, command: ['chaos', 'why', directory, check] };
    const request = {
      ...rerunRequest,
      plan,
      repeats: originalRun,
      name: `why-${plan.name}`,
      isTrial: true,
    };
    const out = join(this.directory, String(++this.#trialCount));
    const finished = await this.#execute(request, out);
    // A CI job that collects every junit.xml below reports/ would treat this one as a result.
    rmSync(join(out, 'junit.xml'), { force: true });
    this.#caller.interrupts.signal.throwIfAborted();
    const { result, internalErrorLog } = finished;
    if (internalErrorLog !== null) throw new ChaosError('bug', `${result.reason}: see ${internalErrorLog}`);
    if (result.outcome === 'not-clean') throw new TrialCleanupError(`${out}: ${result.reason}`);
    return finished;
  }

  [Symbol.dispose](): void {
    this.#lock[Symbol.dispose]();
  }
}
