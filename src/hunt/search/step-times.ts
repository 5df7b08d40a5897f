import type { HuntLimits } from '../../plan/plan-hunt.ts';
import { getStepEndMs, type ScheduleStep } from '../schedule.ts';
import type { Dice } from './dice.ts';
import { clampDuration, isSilent } from './fault-lengths.ts';
import { getKindUsage } from './fault-options.ts';
import type { LabTimers } from './lab-timers.ts';

const FLAP_CHANCE = 0.06;
const MAX_FLAP_CYCLES = 12;
/** A time is just around a timer, safely beyond it, or beyond a multiple of it. */
const TIMER_FACTORS = [
  [0.8, 1.1],
  [1.1, 1.6],
  [1.1, 1.6],
  [2, 3.3],
] as const;

/** Draws the times of the steps in a burst. */
export class StepTimes {
  readonly #dice: Dice;
  readonly #timers: LabTimers;
  readonly #limits: HuntLimits;

  constructor(dice: Dice, timers: LabTimers, limits: HuntLimits) {
    this.#dice = dice;
    this.#timers = timers;
    this.#limits = limits;
  }

  /** Returns a time during the latest step, or soon after the end of a step. The burst must not be empty. */
  drawStartMs(burst: readonly ScheduleStep[], horizonMs: number): number {
    const dice = this.#dice;
    const latest = burst.at(-1)!;
    const endMs = dice.pick(burst.map(getStepEndMs).filter((ms) => ms > latest.atMs));
    return dice.chance(0.5) ? dice.between(latest.atMs, endMs) : endMs + this.#drawMs(1, horizonMs / 2);
  }

  drawLength(kind: string, horizonMs: number): Pick<ScheduleStep, 'forMs' | 'flap'> {
    const dice = this.#dice;
    const forMs = clampDuration(kind, this.#drawMs(isSilent(kind) ? 500 : 1, horizonMs), this.#limits);
    if (forMs < 1000 || getKindUsage(kind).canFlap !== true || !dice.chance(FLAP_CHANCE)) return { forMs };
    const periodMs = Math.round(forMs / dice.between(2, MAX_FLAP_CYCLES));
    const onMs = Math.min(dice.logBetween(periodMs / 20, periodMs), periodMs - 1);
    return { forMs, flap: { onMs, offMs: periodMs - onMs } };
  }

  /** Returns a time that is brief, that lies near one of the lab's timers, or that can reach a timer which is not known. */
  #drawMs(minMs: number, horizonMs: number): number {
    const dice = this.#dice;
    if (dice.chance(0.25)) return dice.logBetween(minMs, Math.min(2000, horizonMs));
    const timersMs = this.#timers.knownMs.filter((ms) => ms >= minMs && ms <= horizonMs);
    if (timersMs.length === 0 || dice.chance(0.5)) return dice.logBetween(horizonMs / 20, horizonMs);
    const timerMs = dice.pick(timersMs);
    const [from, to] = dice.pick(TIMER_FACTORS);
    return Math.min(dice.logBetween(from * timerMs, to * timerMs), Math.ceil(horizonMs));
  }
}
