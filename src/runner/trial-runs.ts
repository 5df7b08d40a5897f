import { readdirSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { ChaosError } from '../errors.ts';
import { makeDirectory } from '../host/make-directory.ts';
import { removeTree } from '../host/remove-tree.ts';
import type { Plan } from '../plan/plan.ts';
import { leaveOut } from '../why/leave-out.ts';
import { silent, type Caller } from './caller.ts';
import type { Failure } from './read/failure.ts';
import { actingRuns, isWrittenTo, lockRunDirectory, TRIALS } from './run-directory.ts';
import type { FinishedRun, Runner } from './run.ts';

/** A trial has left something on the machine, which would spoil those after it. */
export class NotCleanError extends Error {}

/** The runs of `chaos why`. They are numbered, and lie inside the run that they are about: no history or gate looks there. */
export class TrialRuns implements Disposable {
  readonly directory: string;
  readonly #failure: Failure;
  readonly #runner: Runner;
  readonly #caller: Caller;
  readonly #lock: Disposable;
  #count = 0;

  /** Removes those of the last time. @throws ChaosError 'usage' */
  constructor(failure: Failure, runner: Runner, caller: Caller) {
    this.#failure = failure;
    this.#runner = runner;
    this.#caller = caller;
    const directory = join(failure.directory, TRIALS);
    this.directory = directory;
    makeDirectory(directory);
    if (isWrittenTo(directory)) {
      throw new ChaosError('usage', `another chaos why is running in ${failure.directory}`, {
        hint: 'wait for it to finish',
      });
    }
    const acting = actingRuns(caller.environment).list();
    if (acting.some(({ run }) => dirname(run.runDirectory) === resolve(directory))) {
      throw new ChaosError(
        'usage',
        `${directory} contains a run whose changes have not been undone yet`,
        {
          hint: 'chaos cleanup',
        },
      );
    }
    this.#lock = lockRunDirectory(directory);
    for (const name of readdirSync(directory).filter((each) => /^\d+$/u.test(each))) {
      removeTree(join(directory, name));
    }
  }

  asItWas(): Promise<FinishedRun> {
    return this.#run(this.#failure.again.plan);
  }

  /** The faults of a pinned plan keep their own seed, so a draw changes only what kernel and daemons leave to chance. */
  without(names: readonly string[], draw: number): Promise<FinishedRun> {
    const { pinned } = this.#failure;
    const seed = Number(BigInt.asUintN(53, BigInt(pinned.seed) + BigInt(draw)));
    return this.#run({ ...leaveOut(pinned, names), seed });
  }

  async #run(plan: Plan): Promise<FinishedRun> {
    const { again, directory, check } = this.#failure;
    const repeats = { ...again.repeats, command: ['chaos', 'why', directory, check] };
    const asked = { ...again, plan, repeats, name: `why-${plan.name}`, isTrial: true };
    const out = join(this.directory, String(++this.#count));
    const finished = await this.#runner.run(asked, this.#caller, out, () =>
      Promise.resolve(silent),
    );
    // who collects every junit.xml below reports/ would take it for a result
    rmSync(join(out, 'junit.xml'), { force: true });
    this.#caller.interrupts.signal.throwIfAborted();
    const { result, bug } = finished;
    if (bug !== null) throw new ChaosError('bug', `${result.reason}: see ${bug}`);
    if (result.outcome === 'not-clean') throw new NotCleanError(`${out}: ${result.reason}`);
    return finished;
  }

  [Symbol.dispose](): void {
    this.#lock[Symbol.dispose]();
  }
}
