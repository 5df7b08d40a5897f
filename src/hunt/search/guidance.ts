import { sumBy } from '../../collections/lists.ts';
import { increment } from '../../collections/maps.ts';
import type { RunSummary } from '../run-summary.ts';
import { withSteps, type Schedule, type ScheduleStep } from '../schedule.ts';
import type { Dice } from './dice.ts';
import type { StepGenerator } from './step-generator.ts';

/** A schedule that was the first to show some behavior. */
interface Parent {
  readonly schedule: Schedule;
  readonly horizonMs: number;
  readonly newFeatures: readonly number[];
  readonly changes: RunSummary['changes'];
  childCount: number;
}

const MAX_STEPS = 8;
const MAX_PARENTS = 500;
/** The number of recent random schedules from which the guidance estimates how much is left to find at random. */
const RECENT_RUNS = 20;

/**
 * Remembers the schedules that reached new combinations of signal values or new log messages, and derives further
 * schedules from them. It takes over as random schedules stop reaching anything new.
 */
export class Guidance {
  readonly #dice: Dice;
  readonly #steps: StepGenerator;
  readonly #runCounts = new Map<number, number>();
  #parents: Parent[] = [];
  /** For each recent random schedule, whether it reached something new. */
  readonly #recentNovelty: boolean[] = [];

  constructor(dice: Dice, steps: StepGenerator) {
    this.#dice = dice;
    this.#steps = steps;
  }

  learn(schedule: Schedule, horizonMs: number, summary: RunSummary, isRandom: boolean): void {
    // The children of a schedule that fails or is inconclusive would mostly do the same. What it has reached stays new
    // for the schedules that pass.
    if (summary.outcome !== 'pass') return;
    const features = [...summary.combinations, ...summary.logMessages];
    const newFeatures = features.filter((feature) => !this.#runCounts.has(feature));
    for (const feature of features) increment(this.#runCounts, feature);
    if (isRandom && this.#recentNovelty.push(newFeatures.length > 0) > RECENT_RUNS) this.#recentNovelty.shift();
    if (newFeatures.length === 0 || schedule.steps.length === 0) return;
    this.#parents.push({ schedule, horizonMs, newFeatures, changes: summary.changes, childCount: 0 });
    if (this.#parents.length <= MAX_PARENTS) return;
    this.#parents = this.#parents.toSorted((a, b) => this.#rate(b) - this.#rate(a)).slice(0, MAX_PARENTS / 2);
  }

  /** Returns a variation of an earlier schedule of this time scale, or undefined if it is the turn of a random one. */
  propose(horizonMs: number): Schedule | undefined {
    const parents = this.#parents.filter((parent) => parent.horizonMs === horizonMs);
    const staleShare = this.#recentNovelty.filter((isNew) => !isNew).length / RECENT_RUNS;
    if (parents.length === 0 || !this.#dice.chance(0.2 + 0.5 * staleShare)) return undefined;
    const parent = this.#dice.pickWeighted(parents, (each) => this.#rate(each));
    parent.childCount += 1;
    return withSteps(parent.schedule, this.#mutate(parent));
  }

  /** Prefers parents whose behavior is still rare, and that have few children. */
  #rate({ newFeatures, childCount }: Parent): number {
    const rarity = sumBy(newFeatures, (feature) => 1 / this.#runCounts.get(feature)!);
    return Math.log1p(rarity) / (1 + childCount);
  }

  #mutate({ schedule, horizonMs, changes }: Parent): readonly ScheduleStep[] {
    const dice = this.#dice;
    const chosen = dice.pick(schedule.steps);
    const others = schedule.steps.filter((step) => step !== chosen);
    const kept = schedule.steps.length < MAX_STEPS ? schedule.steps : others;
    const scale = (ms: number): number => Math.round((ms * dice.logBetween(25, 400)) / 100);
    const add = (): readonly ScheduleStep[] => [...kept, ...this.#steps.drawSteps(kept, horizonMs)];
    const addAtChange = (): readonly ScheduleStep[] => {
      if (changes.length === 0) return add();
      const { condition, atMs } = dice.pick(changes);
      const fault = this.#steps.drawFault(dice.chance(0.5) ? chosen : undefined);
      // The run repeats its parent until the new step starts, so the trigger will fire.
      const when = { that: condition, atMostMs: 5000 };
      const forMs = this.#steps.drawDuration(fault.kind, horizonMs);
      return [...kept, { fault, forMs, when, atMs: Math.max(0, Math.floor(atMs) - 1) }];
    };
    const resize = (): readonly ScheduleStep[] => {
      const forMs = this.#steps.clampDuration(chosen.fault.kind, Math.min(scale(chosen.forMs), horizonMs));
      return [...others, { ...chosen, forMs, flap: undefined }];
    };
    const repeat = (): readonly ScheduleStep[] => [
      ...kept,
      { ...chosen, when: undefined, atMs: chosen.atMs + scale(chosen.forMs) },
    ];
    const replace = (): readonly ScheduleStep[] => {
      const fault = this.#steps.drawFault(chosen);
      const forMs = this.#steps.clampDuration(fault.kind, chosen.forMs);
      return [...others, { fault, forMs, atMs: chosen.atMs }];
    };
    return dice.pick([add, add, addAtChange, addAtChange, resize, repeat, replace])();
  }
}
