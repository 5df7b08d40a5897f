import { sumBy } from '../../collections/lists.ts';
import type { Plan } from '../../plan/plan.ts';
import { NS_PER_MS } from '../../scenario/units.ts';

/** The schedules of about one length. */
export interface TimeScale {
  /** The time by which the faults of these schedules are over. */
  readonly horizonMs: number;
  /** The share of the hunt's lab time. */
  readonly share: number;
  spentMs: number;
}

/** Starting a lab takes about as much CPU time as this much lab time. */
const START_COST_MS = 60_000;
/** The assumed length of a recovery that ends on a condition. */
const TYPICAL_RECOVERY_MS = 30_000;

/** The horizons as multiples of the cost of a run without faults, and their shares. */
const SCALES = [
  [0.4, 0.45],
  [3, 0.35],
  [20, 0.12],
  [150, 0.08],
] as const;

/**
 * Divides the lab time of a hunt between short and long schedules. It counts lab time instead of CPU time, so that the
 * choice is the same on every machine.
 */
export class TimeScales {
  readonly #baseCostMs: number;
  readonly #scales: TimeScale[] = [];

  constructor({ recovery }: Pick<Plan, 'recovery'>, longestMs: number) {
    const recoveryMs =
      recovery.type === 'time'
        ? recovery.forNs / NS_PER_MS
        : Math.min(recovery.atMostNs / NS_PER_MS, TYPICAL_RECOVERY_MS);
    this.#baseCostMs = START_COST_MS + recoveryMs;
    for (const [factor, share] of SCALES) {
      const horizonMs = Math.min(Math.round(factor * this.#baseCostMs), longestMs);
      const same = this.#scales.at(-1)?.horizonMs === horizonMs ? this.#scales.pop() : undefined;
      this.#scales.push({ horizonMs, share: share + (same?.share ?? 0), spentMs: 0 });
    }
  }

  /** Returns the longest scale whose share has room for another run. A short hunt is never held up by one long run. */
  choose(): TimeScale {
    const totalMs = sumBy(this.#scales, ({ spentMs }) => spentMs);
    const hasRoom = ({ horizonMs, share, spentMs }: TimeScale): boolean => {
      const costMs = this.#baseCostMs + horizonMs / 2;
      return spentMs + costMs <= share * (totalMs + costMs);
    };
    return this.#scales.findLast(hasRoom) ?? this.#scales[0]!;
  }

  charge(scale: TimeScale, lengthMs: number): void {
    scale.spentMs += this.#baseCostMs + lengthMs;
  }
}
