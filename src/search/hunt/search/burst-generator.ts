import type { HuntLimits } from '../../../experiment/plan/plan-hunt.ts';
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

/** Most bursts use only a part of the horizon, because lab time is the main cost of a run. */
const HORIZON_SHARES = [0.15, 0.3, 1] as const;
const MAX_BURSTS = 12;
/** No burst starts after this many steps, so that a failure is quick to shrink. */
const ENOUGH_STEPS = 100;
/** No burst starts after this many times the cost of a run without faults. A longer run would save little. */
const MAX_COST_RATIO = 5;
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
      if (bursts.flat().length >= ENOUGH_STEPS) break;
      atMs = getScheduleEndMs({ steps }) + options.pauseMs;
    }
    return bursts.flat();
  }

  #drawBurst(faults: readonly FaultSet[], startMs: number, previous: Steps, options: BurstOptions): Steps {
    const { dice, limits } = this.#inputs;
    const burstMs = options.horizonMs * dice.pick(HORIZON_SHARES);
    const candidates = faults
      .flatMap((set) => this.#times.drawRepetitions(set[0]!.kind, burstMs).map((times) => ({ set, ...times })))
      .sort((a, b) => a.atMs - b.atMs);
    // The planner is slow, so it is first asked about all faults of the burst.
    const areCompatible = this.#areValidAtOnce(faults.flat());
    let burst: Steps = [];
    for (const { set, atMs: offsetMs, forMs } of candidates) {
      const atMs = startMs + offsetMs - candidates[0]!.atMs;
      const longer = [...burst, ...set.map((fault) => ({ fault, atMs, forMs }))];
      if (atMs + forMs > limits.longestScheduleMs || !options.allows(longer, previous)) continue;
      const active = longer.filter((step) => getStepEndMs(step) >= atMs).map(({ fault }) => fault);
      if (areCompatible || this.#areValidAtOnce(active)) burst = longer;
    }
    return burst;
  }

  #areValidAtOnce(faults: FaultSet): boolean {
    const { isValid, limits } = this.#inputs;
    if (this.#validOverlaps.size > MAX_CACHED_OVERLAPS) this.#validOverlaps.clear();
    const key = faults.map((fault) => JSON.stringify(fault)).sort();
    return this.#validOverlaps.getOrInsertComputed(key.join(), () => {
      const steps = faults.map((fault) => ({ fault, atMs: 500, forMs: Math.min(1000, limits.longestFaultMs) }));
      return isValid({ seed: BASELINE_SEED, steps });
    });
  }
}
