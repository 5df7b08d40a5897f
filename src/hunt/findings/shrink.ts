import type { HuntedLab } from '../hunted-lab.ts';
import type { RunSummary } from '../run-summary.ts';
import { withoutFaults, withSteps, type Schedule, type ScheduleStep } from '../schedule.ts';
import { listSimplerFaults } from './simpler-faults.ts';

/** A schedule with the result of its run. */
export interface Trial {
  readonly schedule: Schedule;
  readonly summary: RunSummary;
}

/** Returns the first of the schedules that still shows the failure. */
export type FindFailing = (candidates: readonly Schedule[]) => Promise<Trial | undefined>;

type Steps = readonly ScheduleStep[];

/**
 * The values to which times are reduced. A time at the very limit of the failure would fail with only a few seeds, and
 * would take many runs to find.
 */
const ROUND_TIMES_MS: readonly number[] = [
  ...[1, 10, 100, 200, 500],
  ...[1, 2, 5, 10, 20, 30].map((seconds) => seconds * 1000),
  ...[1, 2, 5, 10, 20, 30, 60, 120].map((minutes) => minutes * 60_000),
];
const SIMPLEST_MS = 1000;

/** Reduces a failing schedule to fewer and simpler steps. Each change is kept only if the run still fails. */
export class Shrinker {
  best: Trial;
  readonly #findFailing: FindFailing;
  readonly #lab: HuntedLab;

  constructor(start: Trial, findFailing: FindFailing, lab: HuntedLab) {
    this.best = start;
    this.#findFailing = findFailing;
    this.#lab = lab;
  }

  get #steps(): Steps {
    return this.best.schedule.steps;
  }

  /** Removes steps until the failure needs each of the remaining ones. */
  async removeSteps(): Promise<void> {
    // A trigger may depend on a step that the failure does not need.
    await this.#try([this.#steps.map((_, index) => this.#withActualTimes(index))]);
    const failedAtMs = this.best.summary.failures[0]?.atMs ?? Infinity;
    const earlier = this.#steps.filter(({ atMs }) => atMs <= failedAtMs);
    if (earlier.length > 0) await this.#try([earlier]);
    while (this.#steps.length > 1) {
      const steps = this.#steps;
      const middle = Math.floor(steps.length / 2);
      const halves = steps.length < 4 ? [] : [steps.slice(middle), steps.slice(0, middle)];
      if (!(await this.#try([...halves, ...steps.map((_, index) => steps.toSpliced(index, 1))]))) break;
    }
    const { schedule, summary } = this.best;
    if (schedule.steps.length === 0) return;
    this.best = (await this.#findFailing([withoutFaults(schedule, summary.labMs)])) ?? this.best;
  }

  /** Replaces flaps, triggers and faults with simpler ones. */
  async simplifySteps(): Promise<void> {
    const simplify = (step: ScheduleStep, index: number): Steps => [
      this.#withActualTimes(index),
      ...(step.flap ? [step.forMs, step.flap.onMs].map((forMs) => ({ ...step, flap: undefined, forMs })) : []),
      ...listSimplerFaults(step.fault, this.#lab).map((fault) => ({ ...step, fault })),
    ];
    const listCandidates = (steps: Steps): readonly Steps[] =>
      steps.flatMap((step, index) => simplify(step, index).map((simpler) => steps.with(index, simpler)));
    while (await this.#try(listCandidates(this.#steps)));
  }

  /** Makes the steps start earlier and end sooner, at round times. */
  async reduceTimes(): Promise<void> {
    for (const index of this.#steps.keys()) {
      const steps = this.#steps;
      const gapMs = steps[index]!.atMs - (steps[index - 1]?.atMs ?? 0);
      await this.#reduce(gapMs, (ms) =>
        steps.map((step, i) => (i < index ? step : { ...step, atMs: step.atMs - gapMs + ms })),
      );
    }
    for (const index of this.#steps.keys()) {
      const steps = this.#steps;
      const step = steps[index]!;
      const build = (forMs: number): Steps => steps.with(index, { ...step, forMs });
      // A reader should not think that the fault must be very short, unless that is so.
      if (step.forMs >= SIMPLEST_MS || !(await this.#try([build(SIMPLEST_MS)]))) await this.#reduce(step.forMs, build);
    }
  }

  /** Searches the round times below `currentMs`. The simplest one often works, so it comes first. */
  async #reduce(currentMs: number, build: (ms: number) => Steps): Promise<void> {
    const lower = ROUND_TIMES_MS.filter((ms) => ms < currentMs);
    const isRound = currentMs === 0 || ROUND_TIMES_MS.includes(currentMs);
    const values = currentMs > SIMPLEST_MS ? lower.filter((ms) => ms >= SIMPLEST_MS) : isRound ? [] : lower.slice(-1);
    let [from, to] = [0, values.length];
    for (let next = 0; from < to; next = Math.floor((from + to) / 2)) {
      if (await this.#try([build(values[next]!)])) to = next;
      else from = next + 1;
    }
    if (to < values.length || isRound) return;
    const unitMs = [60_000, 1000, 100, 10].find((ms) => currentMs > 2 * ms) ?? 1;
    await this.#try([Math.ceil, Math.floor].map((round) => build(round(currentMs / unitMs) * unitMs)));
  }

  #withActualTimes(index: number): ScheduleStep {
    const step = this.#steps[index]!;
    const actual = this.best.summary.steps[index];
    if (actual == null || (step.when === undefined && step.until === undefined)) return step;
    return { fault: step.fault, flap: step.flap, ...actual };
  }

  async #try(candidates: readonly Steps[]): Promise<boolean> {
    const current = JSON.stringify(this.#steps);
    const schedules = candidates
      .map((steps) => withSteps(this.best.schedule, steps))
      .filter(({ steps }) => JSON.stringify(steps) !== current);
    const found = await this.#findFailing(schedules);
    if (found !== undefined) this.best = found;
    return found !== undefined;
  }
}
