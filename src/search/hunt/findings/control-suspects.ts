import { unique } from '../../../base/collections/lists.ts';
import { increment } from '../../../base/collections/maps.ts';
import type { HuntedLab } from '../hunted-lab.ts';
import type { ScheduleStep } from '../schedule.ts';
import { getSimilarityKey } from './fault-patterns.ts';

/**
 * Estimates which faults cause the failures that the control shows too. Such failures are not worth shrinking, but they
 * cost a run of the control each, and can hide a new failure in the same schedule.
 */
export class ControlSuspects {
  readonly #lab: HuntedLab;
  readonly #failedCounts = new Map<string, number>();
  readonly #passedCounts = new Map<string, number>();

  constructor(lab: HuntedLab) {
    this.#lab = lab;
  }

  addPassed(steps: readonly ScheduleStep[]): void {
    for (const key of this.#listKeys(steps)) increment(this.#passedCounts, key);
  }

  addDropped(steps: readonly ScheduleStep[]): void {
    // The other steps of a schedule are probably harmless if it has a suspect already.
    const keys = this.#listKeys(steps);
    const suspects = keys.filter((key) => this.#isSuspect(key));
    for (const key of suspects.length > 0 ? suspects : keys) increment(this.#failedCounts, key);
  }

  hasSuspect(steps: readonly ScheduleStep[]): boolean {
    return this.#listKeys(steps).some((key) => this.#isSuspect(key));
  }

  /** A single failure can be a coincidence. */
  #isSuspect(key: string): boolean {
    return (this.#failedCounts.get(key) ?? 0) >= 2 + 2 * (this.#passedCounts.get(key) ?? 0);
  }

  /** A fault in a daemon also counts for that daemon on all other nodes. */
  #listKeys(steps: readonly ScheduleStep[]): readonly string[] {
    return unique(
      unique(steps.map(({ fault }) => fault)).flatMap((fault) => {
        const { service } = fault.settings;
        return [
          getSimilarityKey(fault, this.#lab),
          ...(typeof service === 'string' ? [`${fault.kind} ${service}`] : []),
        ];
      }),
    );
  }
}
