import { ChaosError } from '../../errors/chaos-error.ts';
import type { HuntLimits } from '../../plan/plan-hunt.ts';
import { isMap } from '../../scenario/is-map.ts';
import { withoutStrength } from '../findings/fault-patterns.ts';
import type { HuntedLab } from '../hunted-lab.ts';
import type { RunSummary } from '../run-summary.ts';
import { getScheduleEndMs, withSteps, type Schedule, type ScheduleStep } from '../schedule.ts';
import type { FaultCatalog } from './catalog.ts';
import { Dice } from './dice.ts';
import { Guidance } from './guidance.ts';
import { StepGenerator } from './step-generator.ts';
import { TimeScales } from './time-scales.ts';

export type SearchMode = 'guided' | 'random';

export interface SourceInputs {
  readonly seed: number;
  readonly mode: SearchMode;
  readonly lab: HuntedLab;
  /** The run without faults. */
  readonly baseline: RunSummary;
  readonly catalog: FaultCatalog;
  readonly limits: HuntLimits;
  readonly isValid: (schedule: Schedule) => boolean;
  /** Returns whether the steps contain a cause that the hunt knows already. */
  readonly hasKnownCause: (steps: readonly ScheduleStep[]) => boolean;
}

export interface GeneratedSchedule {
  readonly schedule: Schedule;
  readonly horizonMs: number;
  readonly isRandom: boolean;
}

/** Each entry is equally likely. */
const STEP_COUNTS = [1, 1, 1, 2, 2, 2, 3, 3, 4, 5] as const;
/** Runs with the same seed share their start-up, but a lab can start in several ways, so the seed must also change. */
const SCHEDULES_PER_SEED = 16;
const MAX_ATTEMPTS = 2000;
const MAX_ATTEMPTS_PER_STEP = 5;
/** A known cause or an ineffective fault is still tried sometimes, because it may matter together with other steps. */
const RETRY_CHANCE = 0.15;

/** Generates the schedules of a hunt. The sequence depends only on the seed and on the calls of `learn`. */
export class ScheduleSource {
  readonly #inputs: SourceInputs;
  readonly #dice: Dice;
  readonly #steps: StepGenerator;
  readonly #scales: TimeScales;
  readonly #guidance: Guidance | undefined;
  /** The faults that have made a run inconclusive, such as a slow disk for a daemon that never syncs. */
  readonly #ineffectiveFaults = new Set<string>();
  /** The first schedules share the seed of the run without faults. */
  #runSeed = 1;
  #count = 0;

  constructor(inputs: SourceInputs) {
    const { seed, mode, lab, catalog, limits, baseline } = inputs;
    const { plan } = lab;
    this.#inputs = inputs;
    this.#dice = new Dice(seed, 'schedules');
    const healthConditions = plan.ready.that.map(({ text }) => text);
    this.#steps = new StepGenerator(this.#dice, catalog, limits, healthConditions);
    this.#scales = new TimeScales(plan, limits.longestScheduleMs);
    this.#guidance = mode === 'guided' ? new Guidance(new Dice(seed, 'guidance'), this.#steps) : undefined;
    this.#guidance?.learn({ seed, steps: [] }, 0, baseline, false);
  }

  /** @throws ChaosError 'usage' if the limits leave no valid schedule */
  next(): GeneratedSchedule {
    const scale = this.#scales.choose();
    const { horizonMs } = scale;
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      const derived = this.#guidance?.propose(horizonMs);
      const schedule = derived ?? this.#drawSchedule(horizonMs);
      if (schedule.steps.length === 0 || (derived !== undefined && !this.#isWanted(derived))) continue;
      this.#scales.charge(scale, getScheduleEndMs(schedule));
      return { schedule, horizonMs, isRandom: derived === undefined };
    }
    throw new ChaosError('usage', "no schedule fits the limits in the 'hunt' block");
  }

  learn({ schedule, horizonMs, isRandom }: GeneratedSchedule, summary: RunSummary): void {
    for (const { fault, when, until } of summary.blamedSteps.flatMap((index) => schedule.steps[index] ?? [])) {
      if ((when ?? until) === undefined) this.#ineffectiveFaults.add(getPlaceKey(fault));
    }
    this.#guidance?.learn(schedule, horizonMs, summary, isRandom);
  }

  /**
   * Only a run shows which targets exist. A signal may name no node even in a healthy lab, such as the holder of an
   * anycast address. A node with its own command may not start the services of its image.
   */
  #hasTarget({ settings: { node, service } }: ScheduleStep['fault']): boolean {
    const { lab, baseline } = this.#inputs;
    const signal = isMap(node) ? node['now'] : undefined;
    const names = baseline.values.find(([path]) => path === signal)?.[1] ?? [node];
    const nodes = names.flatMap((name) => lab.findNode(name) ?? []);
    if (nodes.length === 0) return names[0] === node;
    return nodes.some(
      ({ name, hasOwnCommand }) =>
        typeof service !== 'string' || !hasOwnCommand || baseline.logFiles.includes(`${name}/${service}.log`),
    );
  }

  #drawSchedule(horizonMs: number): Schedule {
    const nextSeed = this.#dice.between(1, 999_999);
    if (++this.#count % SCHEDULES_PER_SEED === 0) this.#runSeed = nextSeed;
    let schedule: Schedule = { seed: this.#runSeed, steps: [] };
    // Lab time is the main cost of a long schedule, so further steps are almost free.
    const count = this.#dice.pick(STEP_COUNTS) + (horizonMs > 600_000 ? 1 : 0);
    for (let attempt = 0; schedule.steps.length < count && attempt < count * MAX_ATTEMPTS_PER_STEP; attempt++) {
      const longer = withSteps(schedule, [...schedule.steps, ...this.#steps.drawSteps(schedule.steps, horizonMs)]);
      if (this.#isWanted(longer, schedule)) schedule = longer;
    }
    return schedule;
  }

  #isWanted(schedule: Schedule, before?: Schedule): boolean {
    const { hasKnownCause, isValid } = this.#inputs;
    const isWasteful = ({ steps }: Schedule): boolean =>
      hasKnownCause(steps) || steps.some(({ fault }) => this.#ineffectiveFaults.has(getPlaceKey(fault)));
    // After another step, an end condition could be true from the start.
    if (schedule.steps.slice(1).some(({ until }) => until !== undefined)) return false;
    if (schedule.steps.some(({ fault }) => !this.#hasTarget(fault))) return false;
    const becomesWasteful = isWasteful(schedule) && !(before !== undefined && isWasteful(before));
    return (!becomesWasteful || this.#dice.chance(RETRY_CHANCE)) && isValid(schedule);
  }
}

function getPlaceKey(fault: ScheduleStep['fault']): string {
  return JSON.stringify(withoutStrength(fault));
}
