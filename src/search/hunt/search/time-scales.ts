import { sumBy } from '../../../base/collections/lists.ts';
import type { LabTimers } from './lab-timers.ts';

/** The horizons as multiples of the usual length of a burst, and their shares of the lab time. */
const SCALES = [
  { factor: 1, share: 0.85 },
  { factor: 4, share: 0.07 },
  { factor: 25, share: 0.04 },
  { factor: 200, share: 0.04 },
] as const;

/** Divides the lab time of the bursts between short and long faults. */
export class TimeScales {
  readonly #timers: LabTimers;
  readonly #longestMs: number;
  readonly #scales = SCALES.map((scale) => ({ ...scale, spentMs: 0 }));

  constructor(timers: LabTimers, longestMs: number) {
    this.#timers = timers;
    this.#longestMs = longestMs;
  }

  /**
   * Chooses the longest scale whose share has room for another run, so that one long run never holds up a short hunt.
   * Returns the longest duration of a fault, and a function that books the actual length of the schedule.
   */
  choose(): { readonly horizonMs: number; readonly charge: (lengthMs: number) => void } {
    const { baseCostMs, burstMs } = this.#timers;
    const getHorizonMs = (factor: number): number => Math.min(factor * burstMs, this.#longestMs);
    const totalMs = sumBy(this.#scales, ({ spentMs }) => spentMs);
    const scale =
      this.#scales.findLast(({ factor, share, spentMs }) => {
        const costMs = baseCostMs + getHorizonMs(factor);
        return spentMs + costMs <= share * (totalMs + costMs);
      }) ?? this.#scales[0]!;
    return {
      horizonMs: getHorizonMs(scale.factor),
      charge: (lengthMs) => void (scale.spentMs += baseCostMs + lengthMs),
    };
  }
}
