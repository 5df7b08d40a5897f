import { showsFailure, type RunSummary } from '../run-summary.ts';
import { withoutFaults, type Schedule } from '../schedule.ts';
import type { SeedCounts } from './finding.ts';
import type { Trial } from './shrink.ts';

/** Runs schedules. The result depends only on the schedule, so it may come from a cache. */
export interface ScheduleRunner {
  readonly run: (schedule: Schedule) => Promise<RunSummary>;
  /** Runs the schedule in the control's lab. Returns undefined if its faults do not fit that lab. */
  readonly runControl?: ((schedule: Schedule) => Promise<RunSummary | undefined>) | undefined;
  readonly isValid: (schedule: Schedule) => boolean;
  /** The number of runs that can be active at once. It affects only the speed of a hunt. */
  readonly countSlots: () => number;
}

/** The questions that a hunt answers with further runs when a check has failed. */
export class Experiments {
  readonly #runner: ScheduleRunner;

  constructor(runner: ScheduleRunner) {
    this.#runner = runner;
  }

  /** Returns the first schedule with which the check fails, while it does not fail in the control. */
  async findFailing(
    check: string,
    candidates: readonly Schedule[],
    mode?: 'regardless-of-control',
  ): Promise<Trial | undefined> {
    const { run, isValid, countSlots } = this.#runner;
    const test = async (schedule: Schedule): Promise<Trial | undefined> => {
      if (!isValid(schedule)) return undefined;
      const summary = await run(schedule);
      if (!showsFailure(summary, check)) return undefined;
      const isInControl = mode === undefined && (await this.askControl(check, schedule)) === 'fail';
      return isInControl ? undefined : { schedule, summary };
    };
    // The search uses the other half of the slots.
    const width = Math.max(1, Math.floor(countSlots() / 2));
    for (let start = 0; start < candidates.length; start += width) {
      const found = (await Promise.all(candidates.slice(start, start + width).map(test))).find(Boolean);
      if (found !== undefined) return found;
    }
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

  /** Runs the schedule with other seeds, in the lab or in the control. */
  async tryOtherSeeds(check: string, schedule: Schedule, total: number, place: 'lab' | 'control'): Promise<SeedCounts> {
    const run = place === 'lab' ? this.#runner.run : (other: Schedule) => this.#runControl(check, other);
    const seeds = Array.from({ length: total + 1 }, (_, index) => index + 1).filter((seed) => seed !== schedule.seed);
    const outcomes = await Promise.all(
      seeds.slice(0, total).map(async (seed) => getOutcome(await run({ ...schedule, seed }), check)),
    );
    const count = (wanted: RunSummary['outcome']): number => outcomes.filter((outcome) => outcome === wanted).length;
    return { failed: count('fail'), inconclusive: count('inconclusive'), total };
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
  return summary.outcome === 'pass' || summary.passedChecks.includes(check) ? 'pass' : 'inconclusive';
}

function hasFailed(summary: RunSummary | undefined, check: string): boolean {
  return summary?.failures.some((failure) => failure.check === check) === true;
}
