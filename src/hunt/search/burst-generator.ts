import { getOrCreate } from '../../collections/maps.ts';
import type { HuntLimits } from '../../plan/plan-hunt.ts';
import { BASELINE_SEED, getScheduleEndMs, getStepEndMs, type Schedule, type ScheduleStep } from '../schedule.ts';
import type { FaultCatalog } from './catalog.ts';
import type { Dice } from './dice.ts';
import type { LabTimers } from './lab-timers.ts';
import { StepTimes } from './step-times.ts';
import { Swarm, type FaultSet } from './swarm.ts';

export interface GeneratorInputs {
  readonly dice: Dice;
  readonly catalog: FaultCatalog;
  readonly limits: HuntLimits;
  readonly timers: LabTimers;
  readonly isValid: (schedule: Schedule) => boolean;
}

type Steps = readonly ScheduleStep[];

export interface BurstOptions {
  /** The longest duration of a step. */
  readonly horizonMs: number;
  /** The idle time after each burst. */
  readonly pauseMs: number;
  /** Decides about a burst that has just grown, which follows the `previous` one. */
  readonly allows: (burst: Steps, previous: Steps) => boolean;
}

/** In these lists, each entry is equally likely. */
const STEPS_PER_BURST = [2, 3, 4, 6, 8, 12, 16] as const;
/** Lab time is the main cost of a run, so most bursts use only a part of the horizon. */
const HORIZON_SHARES = [0.04, 0.1, 0.1, 0.3, 0.3, 1] as const;
/** Some kinds of fault need this long to have an effect. */
const MIN_BURST_MS = 5000;
const MAX_BURSTS = 12;
/** No burst starts after this many times the cost of a run without faults. A longer run would save little. */
const MAX_COST_RATIO = 5;
const ATTEMPTS_PER_STEP = 3;
const MAX_CACHED_OVERLAPS = 10_000;

/** Generates long runs: bursts of a few faults in many orders, with a pause in which the lab can recover after each. */
export class BurstGenerator {
  readonly #inputs: GeneratorInputs;
  readonly #swarm: Swarm;
  readonly #times: StepTimes;
  readonly #validOverlaps = new Map<string, boolean>();

  constructor(inputs: GeneratorInputs) {
    const { dice, catalog, timers, limits } = inputs;
    this.#inputs = inputs;
    this.#swarm = new Swarm(dice, catalog);
    this.#times = new StepTimes(dice, timers, limits);
  }

  /** Returns no steps if the limits or `allows` reject all that it tries. */
  drawBursts(options: BurstOptions): Steps {
    const { dice, timers, limits } = this.#inputs;
    const kinds = this.#swarm.drawKinds();
    // Idle time before the first step matters only to slow timers.
    const isLate = options.horizonMs > timers.refreshMs && dice.chance(0.5);
    let atMs = dice.between(100, Math.min(isLate ? options.horizonMs : 2000, limits.longestScheduleMs / 4));
    const lastStartMs = Math.min(atMs + MAX_COST_RATIO * timers.baseCostMs, limits.longestScheduleMs);
    const bursts: Steps[] = [];
    for (let count = 0; count < MAX_BURSTS && atMs < lastStartMs; count++) {
      const steps = this.#drawBurst(this.#swarm.drawFaults(kinds), atMs, bursts.at(-1) ?? [], options);
      if (steps.length === 0) continue;
      bursts.push(steps);
      atMs = getScheduleEndMs({ steps }) + options.pauseMs;
    }
    return bursts.flat();
  }

  #drawBurst(faults: readonly FaultSet[], startMs: number, previous: Steps, options: BurstOptions): Steps {
    const { dice, limits } = this.#inputs;
    const horizonMs = options.horizonMs * dice.pick(HORIZON_SHARES);
    const count = dice.pick(STEPS_PER_BURST);
    const latestEndMs = Math.min(startMs + 2 * horizonMs + MIN_BURST_MS, limits.longestScheduleMs);
    let burst: Steps = [];
    for (let attempt = 0; burst.length < count && attempt < count * ATTEMPTS_PER_STEP; attempt++) {
      const set = faults[attempt] ?? dice.pick(faults);
      const atMs = burst.length === 0 ? startMs : this.#times.drawStartMs(burst, horizonMs);
      const length = this.#times.drawLength(set[0]!.kind, horizonMs);
      const longer = [...burst, ...set.map((fault) => ({ fault, atMs, ...length }))];
      const active = longer.filter((step) => getStepEndMs(step) >= atMs).map(({ fault }) => fault);
      const fits = atMs + length.forMs <= latestEndMs && this.#mayOverlap(active, faults.flat());
      if (fits && options.allows(longer, previous)) burst = longer;
    }
    return burst;
  }

  /** The planner is slow, so it is first asked about all faults of the burst. Only impairments add up. */
  #mayOverlap(active: FaultSet, all: FaultSet): boolean {
    const repeated = active.filter((fault, index) => active.indexOf(fault) < index);
    if (repeated.some(({ kind }) => kind !== 'impair')) return false;
    return (repeated.length === 0 && this.#areValidAtOnce(all)) || this.#areValidAtOnce(active);
  }

  #areValidAtOnce(faults: FaultSet): boolean {
    const { isValid, limits } = this.#inputs;
    if (this.#validOverlaps.size > MAX_CACHED_OVERLAPS) this.#validOverlaps.clear();
    const key = faults.map((fault) => JSON.stringify(fault)).sort();
    return getOrCreate(this.#validOverlaps, key.join(), () => {
      const steps = faults.map((fault) => ({ fault, atMs: 500, forMs: Math.min(1000, limits.longestFaultMs) }));
      return isValid({ seed: BASELINE_SEED, steps });
    });
  }
}
