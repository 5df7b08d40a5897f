import { showsFailure, type RunSummary } from '../run-summary.ts';
import { withoutFaults, type Schedule } from '../schedule.ts';
import type { SeedCounts } from './finding.ts';
import type { Trial } from './shrink.ts';

/** Runs schedules. The result depends only on the schedule, so it may come from a cache. */
export interface ScheduleRunner {
  /**
   * If `signal` aborts before the run has ended, the promise rejects with its reason.
   * @param sharesStart true if later runs will have the same seed, so that a checkpoint of the start-up pays
   */
  readonly run: (schedule: Schedule, signal?: AbortSignal, sharesStart?: boolean) => Promise<RunSummary>;
  /** Runs the schedule in the control's lab. Returns undefined if its faults do not fit that lab. */
  readonly runControl?: ((schedule: Schedule, signal?: AbortSignal) => Promise<RunSummary | undefined>) | undefined;
  readonly isValid: (schedule: Schedule) => boolean;
  /** The number of runs that can be active at once. It affects only the speed of a hunt. */
  readonly countSlots: () => number;
}

/** A run did not start or was stopped, because the hunt has reached its time limit. */
export class OutOfTime extends Error {}

interface ExperimentOptions {
  readonly ignoresControl?: true;
  /** Returns a schedule whose run ends earlier, but probably not before the check has failed. */
  readonly shorten?: ((schedule: Schedule) => Schedule) | undefined;
}

interface Candidate {
  readonly schedule: Schedule;
  /** The same schedule, or one with a shorter recovery. */
  readonly shorter: Schedule;
}

/** The questions that a hunt answers with further runs when a check has failed. */
export class Experiments {
  readonly #runner: ScheduleRunner;
  readonly #waitForTurn: ((schedule: Schedule) => Promise<void>) | undefined;

  /** @param waitForTurn is awaited for each schedule that is needed, but not for one that runs because a slot is free */
  constructor(runner: ScheduleRunner, waitForTurn?: (schedule: Schedule) => Promise<void>) {
    this.#runner = runner;
    this.#waitForTurn = waitForTurn;
  }

  /** Returns the first schedule with which the check fails, while it does not fail in the control. */
  async findFailing(
    check: string,
    candidates: readonly Schedule[],
    { ignoresControl, shorten }: ExperimentOptions = {},
  ): Promise<Trial | undefined> {
    const { run, countSlots } = this.#runner;
    const test = async ({ schedule, shorter }: Candidate): Promise<Trial | undefined> => {
      const summary = await run(shorter);
      if (!showsFailure(summary, check)) return undefined;
      if (ignoresControl === undefined && (await this.askControl(check, schedule)) === 'fail') return undefined;
      // Another check may have failed only because the lab had less time to recover.
      const failures = summary.failures.filter((failure) => shorter === schedule || failure.check === check);
      return { schedule, summary: { ...summary, failures } };
    };
    // The search uses the other half of the slots.
    const width = Math.max(1, Math.floor(countSlots() / 2));
    for await (const found of this.#testInOrder(candidates, shorten, width, test))
      if (found !== undefined) return found;
    return undefined;
  }

  /** Returns the outcome of the check in the control, or undefined without a control. */
  async askControl(check: string, schedule: Schedule): Promise<RunSummary['outcome'] | undefined> {
    return this.#runner.runControl && getOutcome(await this.#runControl(check, schedule), check);
  }

  /** Returns why `askControl` is inconclusive. */
  async explainControl(check: string, schedule: Schedule): Promise<string> {
    const summary = await this.#runner.runControl?.(schedule);
    if (summary === undefined) return "the faults do not fit the control's lab, for example because it lacks a target";
    if ((await this.#runControl(check, schedule)) === undefined)
      return `"${check}" fails in the control even without faults`;
    return `the control gave no result for "${check}": ${summary.reason}`;
  }

  /** Returns whether the check fails in the control, even if that run is inconclusive. */
  async isSuspectedInControl(check: string, schedule: Schedule): Promise<boolean> {
    const summary = await this.#runControl(check, schedule);
    return hasFailed(summary, check);
  }

  /** Runs the schedule with other seeds, in the lab or in the control. All findings use the same seeds. */
  async tryOtherSeeds(
    check: string,
    schedule: Schedule,
    total: number,
    place: 'control' | Pick<ExperimentOptions, 'shorten'>,
  ): Promise<SeedCounts> {
    const { run, countSlots } = this.#runner;
    const test = async ({ schedule: other, shorter }: Candidate): Promise<RunSummary['outcome']> => {
      if (place === 'control') return getOutcome(await this.#runControl(check, other), check);
      if (shorter !== other && showsFailure(await run(shorter), check)) return 'fail';
      return getOutcome(await run(other), check);
    };
    const seeds = Array.from({ length: total + 1 }, (_, index) => index + 1).filter((seed) => seed !== schedule.seed);
    const others = seeds.slice(0, total).map((seed) => ({ ...schedule, seed }));
    const shorten = place === 'control' ? undefined : place.shorten;
    const outcomes = await Array.fromAsync(this.#testInOrder(others, shorten, countSlots(), test));
    const count = (wanted: RunSummary['outcome']): number => outcomes.filter((outcome) => outcome === wanted).length;
    return { failed: count('fail'), inconclusive: count('inconclusive'), total };
  }

  /**
   * Tests the valid schedules, `width` at a time, because runs that wait for a slot would start after the time limit. The pauses,
   * results and errors do not depend on the width.
   */
  async *#testInOrder<Result>(
    schedules: readonly Schedule[],
    shorten: ExperimentOptions['shorten'],
    width: number,
    test: (candidate: Candidate) => Promise<Result>,
  ): AsyncGenerator<Result> {
    for (let start = 0; start < schedules.length; start += width) {
      const candidates = schedules
        .slice(start, start + width)
        .filter(this.#runner.isValid)
        .map((schedule) => ({ schedule, shorter: this.#shorten(schedule, shorten) }));
      let results: readonly PromiseSettledResult<Result>[] | undefined;
      for (const [index, { shorter }] of candidates.entries()) {
        await this.#waitForTurn?.(shorter);
        results ??= await Promise.allSettled(candidates.map(test));
        const result = results[index]!;
        if (result.status === 'rejected') throw result.reason;
        yield result.value;
      }
    }
  }

  /** The window of another check may need the whole recovery. */
  #shorten(schedule: Schedule, shorten: ExperimentOptions['shorten']): Schedule {
    const shorter = shorten?.(schedule) ?? schedule;
    return shorter === schedule || this.#runner.isValid(shorter) ? shorter : schedule;
  }

  /** Returns undefined if the control gives no usable result, for example because it also fails without faults. */
  async #runControl(check: string, schedule: Schedule): Promise<RunSummary | undefined> {
    const { runControl } = this.#runner;
    const summary = await runControl?.(schedule);
    if (summary === undefined || !hasFailed(summary, check)) return summary;
    // Few different lengths keep these runs rare.
    const lengthMs = 1000 * 2 ** Math.ceil(Math.log2(Math.max(1, summary.labMs / 1000)));
    const idle = await runControl?.(withoutFaults({ seed: 1, steps: [] }, lengthMs));
    return hasFailed(idle, check) ? undefined : summary;
  }
}

function getOutcome(summary: RunSummary | undefined, check: string): RunSummary['outcome'] {
  if (summary === undefined || summary.outcome === 'inconclusive') return 'inconclusive';
  if (showsFailure(summary, check)) return 'fail';
  // The step that did not work may be the one that the failure needs.
  if (summary.blamedSteps.length > 0) return 'inconclusive';
  return summary.outcome === 'pass' || summary.passedChecks.includes(check) ? 'pass' : 'inconclusive';
}

function hasFailed(summary: RunSummary | undefined, check: string): boolean {
  return summary?.failures.some((failure) => failure.check === check) === true;
}
