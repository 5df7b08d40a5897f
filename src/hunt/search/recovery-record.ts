import { maxOf } from '../../collections/lists.ts';
import type { Trial } from '../findings/shrink.ts';
import { isSuspect } from '../run-summary.ts';
import { withSteps, type Schedule } from '../schedule.ts';

const MIN_PAUSE_MS = 10_000;
/** Recoveries are compared in steps of this length, because the same one varies with the phase of a probe. */
const RESOLUTION_MS = 250;

/**
 * Remembers the slowest recovery that has passed the checks. These often judge only the recovery from the last fault,
 * and a later burst can repair the damage of an earlier one. So a slower recovery in a pause needs a run that ends there.
 */
export class RecoveryRecord {
  #slowestMs = 0;

  /** The time between two bursts. It is long enough to show that a recovery is slower than the record. */
  get pauseMs(): number {
    return Math.max(MIN_PAUSE_MS, Math.ceil(1.1 * this.#slowestMs) + 3000);
  }

  learn({ schedule, summary }: Trial): void {
    const last = summary.recoveries.find(({ stepCount }) => stepCount === schedule.steps.length);
    if (last === undefined || isSuspect(summary)) return;
    this.#slowestMs = Math.max(this.#slowestMs, roundUp(last.ms));
  }

  /** Returns the schedule up to the pause with the slowest recovery, if that is slower than the record. */
  cutAtSlowRecovery({ schedule, summary }: Trial): Schedule | undefined {
    const pauses = summary.recoveries.filter(({ stepCount }) => stepCount < schedule.steps.length);
    const slowestMs = maxOf(pauses.map(({ ms }) => ms));
    const slowest = pauses.find(({ ms }) => ms > this.#slowestMs && ms > slowestMs - RESOLUTION_MS);
    return slowest && withSteps(schedule, schedule.steps.slice(0, slowest.stepCount));
  }
}

function roundUp(ms: number): number {
  return Math.ceil(ms / RESOLUTION_MS) * RESOLUTION_MS;
}
