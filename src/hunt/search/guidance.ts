import type { Moment, RunSummary } from '../run-summary.ts';
import { getStepEndMs, withSteps, type Schedule, type ScheduleStep } from '../schedule.ts';
import type { Dice } from './dice.ts';
import type { StepGenerator } from './step-generator.ts';

/** A moment of a passing run, from which other schedules can continue. */
export interface BranchPoint {
  readonly moment: Moment;
  /** The seed, and the steps that had started by then. */
  readonly past: Schedule;
  /** Shared by the points of one run, because they resemble each other. */
  readonly run: { useCount: number };
  useCount: number;
}

/** An event or a state, with the simplest known way to reach it. */
interface Feature {
  /** The number of runs that have reached it by themselves, and not by repeating another run. */
  runCount: number;
  point: BranchPoint;
}

const MAX_STEPS = 8;
const IMMEDIATE_MS = 20;
const MAX_FEATURES = 10_000;
/** Almost every schedule reaches a new combination of signal values, so only every Nth point is chosen for one. */
const STATE_TURN = 4;

/**
 * Remembers the moments at which passing runs reached rare states, and continues them with other faults. A branch has
 * the same past as its run, so it is certain to reach that state again.
 */
export class Guidance {
  readonly #dice: Dice;
  readonly #steps: StepGenerator;
  readonly #baseCostMs: number;
  readonly #events = new Map<number, Feature>();
  readonly #states = new Map<number, Feature>();
  #choiceCount = 0;

  /** @param baseCostMs the cost of a run without faults, in lab time */
  constructor(dice: Dice, steps: StepGenerator, baseCostMs: number) {
    this.#baseCostMs = baseCostMs;
    this.#dice = dice;
    this.#steps = steps;
  }

  /** @param origin the point from which the schedule has branched */
  learn(schedule: Schedule, summary: RunSummary, origin?: BranchPoint): void {
    // The branches of a run that fails or is inconclusive would mostly do the same. What it has reached stays new for
    // the runs that pass.
    if (summary.outcome !== 'pass') return;
    const run = { useCount: 0 };
    const seen = new Set<Feature>();
    const add = (features: Map<number, Feature>, hash: number, point: BranchPoint): void => {
      const feature = features.get(hash) ?? { runCount: 0, point };
      if (features.size < MAX_FEATURES) features.set(hash, feature);
      if (!seen.has(feature)) feature.runCount += 1;
      seen.add(feature);
      if (countStages(point) >= countStages(feature.point)) return;
      point.useCount = Math.max(point.useCount, feature.point.useCount);
      feature.point = point;
    };
    for (const moment of summary.moments.filter(({ atMs }) => atMs > (origin?.moment.atMs ?? 0))) {
      const steps = schedule.steps.filter((_, index) => (summary.steps[index]?.atMs ?? Infinity) <= moment.atMs);
      const point = { moment, past: withSteps(schedule, steps), run, useCount: 0 };
      for (const event of moment.events) add(this.#events, event, point);
      if (moment.state !== undefined) add(this.#states, moment.state, point);
    }
  }

  /** Returns the most promising point, which then counts as used. */
  choosePoint(): BranchPoint | undefined {
    const isStateTurn = ++this.#choiceCount % STATE_TURN === 0;
    const point = (isStateTurn ? this.#findBest(this.#states) : undefined) ?? this.#findBest(this.#events);
    if (point === undefined) return undefined;
    point.useCount += 1;
    point.run.useCount += 1;
    return point;
  }

  /** Returns a schedule with the point's past, and a further fault at its moment or soon after. */
  branch({ moment, past }: BranchPoint): Schedule {
    const dice = this.#dice;
    const added = this.#steps.drawBranchSteps(moment, past.steps);
    const { atMs } = added[0]!;
    // The limits may forbid an overlap, and a fault that ends at a bad moment is a test too.
    const shouldEnd = dice.chance(0.2);
    const end = (step: ScheduleStep): ScheduleStep =>
      shouldEnd && getStepEndMs(step) >= atMs && (step.when ?? step.flap) === undefined
        ? { ...step, forMs: Math.max(1, atMs - step.atMs - 1) }
        : step;
    return withSteps(past, [...past.steps.map(end), ...added]);
  }

  /** Prefers rare features, those that take several faults to reach, and points that are cheap and little used. */
  #findBest(features: ReadonlyMap<number, Feature>): BranchPoint | undefined {
    let [best, bestRating]: [BranchPoint | undefined, number] = [undefined, 0];
    for (const { runCount, point } of features.values()) {
      const { moment, past, run, useCount } = point;
      const cost = (1 + useCount + run.useCount / 2) * (1 + moment.atMs / this.#baseCostMs);
      // The immediate effect of a fault says less than the later reaction of the lab.
      const weight = past.steps.some(({ atMs }) => Math.abs(moment.atMs - atMs) < IMMEDIATE_MS) ? 0.4 : 1;
      // The rating is 0 for a feature that needs no fault.
      const rating = (weight * Math.min(countStages(point), 3)) / Math.sqrt(runCount) / cost;
      if (rating > bestRating && past.steps.length < MAX_STEPS) [best, bestRating] = [point, rating];
    }
    return best;
  }
}

/** Steps that start together count once. */
function countStages({ past: { steps } }: BranchPoint): number {
  return steps.filter(({ atMs }, index) => atMs !== steps[index - 1]?.atMs).length;
}
