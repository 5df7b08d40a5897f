import { ChaosError } from '../../errors/chaos-error.ts';
import type { HuntLimits } from '../../plan/plan-hunt.ts';
import { isMap } from '../../scenario/is-map.ts';
import type { HuntedLab } from '../hunted-lab.ts';
import type { RunSummary } from '../run-summary.ts';
import {
  BASELINE_SEED,
  getScheduleEndMs,
  getScheduleKey,
  getStepEndMs,
  withSteps,
  type Schedule,
  type ScheduleStep,
} from '../schedule.ts';
import { WasteFilter } from '../waste-filter.ts';
import type { FaultCatalog } from './catalog.ts';
import { Dice } from './dice.ts';
import { isLiveTarget } from './fault-options.ts';
import { Guidance, type BranchPoint } from './guidance.ts';
import { LabTimers } from './lab-timers.ts';
import { StepGenerator } from './step-generator.ts';
import { SystematicPass, type PassCase } from './systematic-pass.ts';
import { TargetClasses } from './target-classes.ts';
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
  readonly passCase?: PassCase;
  readonly origin?: BranchPoint;
}

/** A guided search begins with this many cases of the systematic pass. */
const OPENING_COUNT = 32;
/**
 * It then repeats this round, so that a hunt of any length also combines faults. The branches of a round share one
 * point, and therefore one checkpoint. When the pass is over, its turns go to the branches of a second point.
 */
const ROUND = [
  ...['branch', 'branch', 'branch', 'branch'],
  ...['combination', 'combination', 'combination', 'random', 'random'],
  ...['pass', 'pass', 'pass', 'pass'],
] as const;
const BRANCHES_PER_POINT = 4;
/** Runs with the same seed share their start-up, but a lab can start in several ways, so the seed must also change. */
const SCHEDULES_PER_SEED = 16;
/** Each entry is equally likely. */
const STEP_COUNTS = [1, 1, 1, 2, 2, 2, 3, 3, 4, 5] as const;
const FIRST_STEP_MS = 500;
const MAX_ATTEMPTS = 2000;
const MAX_FILTERED_ATTEMPTS = 100;
const MAX_ATTEMPTS_PER_BRANCH = 30;
const MAX_ATTEMPTS_PER_STEP = 5;
/** A known cause is still tried sometimes, because it may matter together with other steps. */
const RETRY_CHANCE = 0.15;

/** Generates the schedules of a hunt. The sequence depends only on the seed and on the calls of `learn`. */
export class ScheduleSource {
  /** It includes the processes that only a run shows. */
  readonly catalog: FaultCatalog;
  readonly pass: SystematicPass | undefined;
  readonly #inputs: SourceInputs;
  readonly #dice: Dice;
  readonly #steps: StepGenerator;
  readonly #scales: TimeScales;
  readonly #waste: WasteFilter;
  readonly #guidance: Guidance | undefined;
  readonly #generatedKeys = new Set<string>();
  #point: BranchPoint | undefined;
  #runSeed = BASELINE_SEED;
  readonly #counts = { all: 0, branch: 0, seedUses: 0 };

  constructor(inputs: SourceInputs) {
    const { seed, mode, limits, baseline } = inputs;
    const lab = inputs.lab.withProcesses(baseline);
    const hasOtherProcesses = lab.nodes.some(({ name }) => lab.getRole(name) !== inputs.lab.getRole(name));
    const catalog = hasOtherProcesses ? inputs.catalog.rebuild(lab) : inputs.catalog;
    if (catalog.optionsByKind.size === 0) {
      throw new ChaosError(
        'usage',
        "no fault fits the limits in the 'hunt' block, because its nodes run no such program",
        {
          hint: 'allow more kinds or targets',
        },
      );
    }
    const dice = new Dice(seed, 'schedules');
    const timers = new LabTimers(lab);
    this.catalog = catalog;
    this.#inputs = inputs;
    this.#dice = dice;
    this.#steps = new StepGenerator({ dice, catalog, limits, timers, plan: lab.plan });
    this.#scales = new TimeScales(timers, limits.longestScheduleMs);
    this.#waste = new WasteFilter(lab);
    if (mode === 'random') return;
    this.pass = new SystematicPass({ dice, catalog, limits, timers, classes: new TargetClasses(lab, baseline) });
    this.#guidance = new Guidance(dice, this.#steps, timers.baseCostMs);
    this.#guidance.learn({ seed: BASELINE_SEED, steps: [] }, baseline);
    this.#changeSeed();
  }

  /** @throws ChaosError 'usage' if the limits leave no valid schedule */
  next(): GeneratedSchedule {
    const index = this.#counts.all++ - OPENING_COUNT;
    const turn = index < 0 ? 'pass' : ROUND[index % ROUND.length];
    const generated =
      (turn === 'pass' ? this.#nextOfPass() : undefined) ??
      (turn === 'pass' || turn === 'branch' ? this.#nextBranch() : undefined) ??
      (turn === 'random' ? undefined : this.#nextCombination()) ??
      this.#nextRandom();
    this.#generatedKeys.add(getScheduleKey(generated.schedule));
    return generated;
  }

  learn({ schedule, passCase, origin }: GeneratedSchedule, summary: RunSummary): void {
    this.#waste.learn(schedule, summary);
    if (passCase !== undefined) this.pass?.learn(passCase, schedule.steps[0]!, summary);
    this.#guidance?.learn(schedule, summary, origin);
  }

  /** The pass keeps the seed of the run without faults, because only that run has shown the role of each node. */
  #nextOfPass(): GeneratedSchedule | undefined {
    const { hasKnownCause, isValid } = this.#inputs;
    for (let next = this.pass?.take(hasKnownCause); next !== undefined; next = this.pass?.take(hasKnownCause)) {
      const { passCase, steps } = next;
      const schedule = { seed: BASELINE_SEED, steps };
      if (!isValid(schedule)) passCase.status = 'invalid';
      else if (!this.#waste.allows(schedule)) passCase.status = 'skipped';
      else return { schedule, passCase };
    }
    return undefined;
  }

  #nextBranch(): GeneratedSchedule | undefined {
    const guidance = this.#guidance;
    if (guidance === undefined) return undefined;
    if (this.#point === undefined || this.#counts.branch >= BRANCHES_PER_POINT) {
      this.#point = guidance.choosePoint();
      this.#counts.branch = 0;
    }
    const origin = this.#point;
    this.#counts.branch += 1;
    for (let attempt = 0; origin !== undefined && attempt < MAX_ATTEMPTS_PER_BRANCH; attempt++) {
      const schedule = guidance.branch(origin);
      if (this.#generatedKeys.has(getScheduleKey(schedule))) continue;
      if (!this.#waste.allows(schedule) || !this.#isWanted(schedule, origin.past)) continue;
      return { schedule: this.#combine(schedule, this.#dice.between(0, 2), origin.moment.atMs + 1), origin };
    }
    this.#point = undefined;
    return undefined;
  }

  /** Each further fault adds little to the cost of a run, but forms a pair with every other one. */
  #nextCombination(): GeneratedSchedule | undefined {
    if (this.#guidance === undefined) return undefined;
    const schedule = this.#combine({ seed: this.#takeSeed(), steps: [] }, this.#dice.between(3, 5), FIRST_STEP_MS);
    return schedule.steps.length < 2 || this.#generatedKeys.has(getScheduleKey(schedule)) ? undefined : { schedule };
  }

  #combine(start: Schedule, count: number, notBeforeMs: number): Schedule {
    return this.#extend(start, count, (steps) => this.#steps.drawCombinedSteps(steps, notBeforeMs));
  }

  #nextRandom(): GeneratedSchedule {
    const seed = this.#takeSeed();
    const { horizonMs, charge } = this.#scales.choose();
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      // If all faults are ineffective, the hunt must go on, so that it ends as inconclusive.
      const schedule = this.#drawSchedule(seed, horizonMs, attempt < MAX_FILTERED_ATTEMPTS);
      const repeatsPass = schedule.steps.length === 1 && this.pass?.isOver === false && attempt < MAX_ATTEMPTS_PER_STEP;
      if (schedule.steps.length === 0 || repeatsPass || this.#generatedKeys.has(getScheduleKey(schedule))) continue;
      charge(getScheduleEndMs(schedule));
      return { schedule };
    }
    throw new ChaosError('usage', "no schedule fits the limits in the 'hunt' block");
  }

  #takeSeed(): number {
    if (++this.#counts.seedUses % SCHEDULES_PER_SEED === 0) this.#changeSeed();
    return this.#runSeed;
  }

  #changeSeed(): void {
    this.#runSeed = this.#dice.between(BASELINE_SEED + 1, 999_999);
  }

  #drawSchedule(seed: number, horizonMs: number, avoidsWaste: boolean): Schedule {
    // The pass tries the single steps. Lab time is the main cost of a long schedule, so further steps are almost free.
    const minCount = this.pass?.isOver === false ? 2 : 1;
    const count = Math.max(minCount, this.#dice.pick(STEP_COUNTS)) + (horizonMs > 600_000 ? 1 : 0);
    return this.#extend({ seed, steps: [] }, count, (steps) => this.#steps.drawSteps(steps, horizonMs), avoidsWaste);
  }

  /** Adds about `count` steps. It adds fewer if the limits reject most draws. */
  #extend(
    start: Schedule,
    count: number,
    draw: (steps: readonly ScheduleStep[]) => readonly ScheduleStep[],
    avoidsWaste = true,
  ): Schedule {
    let schedule = start;
    const wantedCount = start.steps.length + count;
    for (let attempt = 0; schedule.steps.length < wantedCount && attempt < count * MAX_ATTEMPTS_PER_STEP; attempt++) {
      const longer = withSteps(schedule, [...schedule.steps, ...draw(schedule.steps)]);
      if ((!avoidsWaste || this.#waste.allows(longer)) && this.#isWanted(longer, schedule)) schedule = longer;
    }
    return schedule;
  }

  #isWanted(schedule: Schedule, before: Schedule): boolean {
    const { hasKnownCause, isValid } = this.#inputs;
    if (!schedule.steps.every((step) => this.#hasTarget(step, schedule))) return false;
    const repeatsCause = hasKnownCause(schedule.steps) && !hasKnownCause(before.steps);
    return (!repeatsCause || this.#dice.chance(RETRY_CHANCE)) && isValid(schedule);
  }

  /**
   * A signal may name no node even in a healthy lab, such as the holder of an anycast address. The planner cannot tell
   * whether an impairment of the chosen node conflicts with another fault on its links, so they must not overlap.
   */
  #hasTarget(step: ScheduleStep, { steps }: Schedule): boolean {
    if (!isLiveTarget(step.fault)) return true;
    const { lab, baseline } = this.#inputs;
    const { node } = step.fault.settings;
    const values = baseline.values.find(([path]) => isMap(node) && path === node['now'])?.[1];
    if (values?.every((value) => lab.findNode(value) === undefined) === true) return false;
    const canConflict = (other: ScheduleStep): boolean =>
      other !== step &&
      ((step.fault.kind === 'impair' && other.fault.kind === 'impair') || other.fault.kind === 'move') &&
      other.atMs <= getStepEndMs(step) &&
      step.atMs <= getStepEndMs(other);
    return !steps.some(canConflict);
  }
}
