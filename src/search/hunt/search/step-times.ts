import type { HuntLimits } from '../../../experiment/plan/plan-hunt.ts';
import type { ScheduleStep } from '../schedule.ts';
import type { Dice } from './dice.ts';
import { clampDuration, isSilent } from './fault-lengths.ts';
import type { LabTimers } from './lab-timers.ts';
import { faultKinds } from '../../../plugins/fault/registry.ts';

type Times = Pick<ScheduleStep, 'atMs' | 'forMs'>;

/** In these lists, each entry is equally likely. */
const MAX_REPETITIONS = [2, 4, 8, 16, 16] as const;
const MAX_COSTLY_REPETITIONS = [1, 1, 2, 2, 4] as const;
/** The longest duration of a fault, as a share of its burst. Faults with different paces lie inside each other. */
const PACES = [0.1, 0.3, 1] as const;
/** A time is just around a timer, safely beyond it, or beyond a multiple of it. */
const TIMER_FACTORS = [
  [0.8, 1.1],
  [1.1, 1.6],
  [1.1, 1.6],
  [2, 3.3],
] as const;
const BRIEF_CHANCE = 0.25;
const MAX_BRIEF_MS = 2000;

/** Draws the times at which one fault comes and goes in a burst, independently of the other faults. */
export class StepTimes {
  readonly #dice: Dice;
  readonly #timers: LabTimers;
  readonly #limits: HuntLimits;

  constructor(dice: Dice, timers: LabTimers, limits: HuntLimits) {
    this.#dice = dice;
    this.#timers = timers;
    this.#limits = limits;
  }

  /** Returns at least one repetition. Each one starts between 0 and `burstMs`. */
  drawRepetitions(kind: string, burstMs: number): readonly Times[] {
    const dice = this.#dice;
    const maxCount = dice.pick(faultKinds[kind]!.hunt.isCostly === true ? MAX_COSTLY_REPETITIONS : MAX_REPETITIONS);
    const longestMs = burstMs * dice.pick(PACES);
    const repetitions: Times[] = [];
    for (let atMs = dice.between(0, burstMs / 3); atMs <= burstMs && repetitions.length < maxCount;) {
      const wantedMs = isSilent(kind) ? this.#drawLastingMs(burstMs) : this.#drawMs(longestMs);
      const forMs = clampDuration(kind, wantedMs, this.#limits);
      repetitions.push({ atMs, forMs });
      atMs += forMs + this.#drawMs(longestMs / 3);
    }
    return repetitions;
  }

  #drawMs(longestMs: number): number {
    const isBrief = this.#dice.chance(BRIEF_CHANCE);
    return isBrief ? this.#dice.logBetween(1, Math.min(MAX_BRIEF_MS, longestMs)) : this.#drawLastingMs(longestMs);
  }

  /** Half of these times ignore the known timers, because a lab has others too. */
  #drawLastingMs(longestMs: number): number {
    const dice = this.#dice;
    const timersMs = this.#timers.knownMs.filter((ms) => ms <= longestMs);
    if (timersMs.length === 0 || dice.chance(0.5)) return dice.logBetween(longestMs / 5, longestMs);
    const timerMs = dice.pick(timersMs);
    const [from, to] = dice.pick(TIMER_FACTORS);
    return Math.min(dice.logBetween(from * timerMs, to * timerMs), Math.ceil(longestMs));
  }
}
