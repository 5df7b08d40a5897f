import { z } from 'zod';
import type { Stored } from '../../base/collections/stored.ts';
import { maxOf } from '../../base/collections/lists.ts';
import type { WrittenFault } from '../../experiment/plan/plan-hunt.ts';
import { formatDuration } from '../../input/scenario/quantity-format.ts';
import { NS_PER_MS } from '../../input/scenario/units.ts';

/** One generated step. Its times do not refer to other steps, so any step can be removed or moved by itself. */
const stepSchema = z.strictObject({
  fault: z.strictObject({ kind: z.string(), settings: z.record(z.string(), z.unknown()) }),
  atMs: z.number(),
  forMs: z.number(),
});
export type ScheduleStep = Stored<typeof stepSchema>;

/** A generated timeline with the seed of its run. The steps are sorted by `atMs`. */
export const scheduleSchema = z.strictObject({ seed: z.int(), steps: z.array(stepSchema) });
export type Schedule = Stored<typeof scheduleSchema> & {
  /** The time for which the run continues after the last step, instead of the scenario's recovery. It is not stored. */
  readonly idleMs?: number;
};

/** The seed of the run without faults. */
export const BASELINE_SEED = 1;

/** A schedule with its position in a hunt, from 1. */
export interface NumberedSchedule {
  readonly number: number;
  readonly schedule: Schedule;
}

export function withSteps({ seed }: Pick<Schedule, 'seed'>, steps: readonly ScheduleStep[]): Schedule {
  return { seed, steps: steps.toSorted((a, b) => a.atMs - b.atMs) };
}

/**
 * Returns a schedule without faults that lasts as long as a given run. A step can seem necessary only because it makes
 * the run long enough for a timer to expire.
 */
export function withoutFaults({ seed }: Schedule, labMs: number): Schedule {
  return { seed, steps: [], idleMs: Math.max(1, Math.ceil(labMs / 1000)) * 1000 };
}

export function getStepEndMs({ atMs, forMs }: ScheduleStep): number {
  return atMs + forMs;
}

export function getScheduleEndMs({ steps }: Pick<Schedule, 'steps'>): number {
  return Math.max(0, maxOf(steps.map(getStepEndMs)));
}

export function listFaults({ steps }: Schedule): readonly WrittenFault[] {
  return steps.map(({ fault }) => fault);
}

export function getStepId(index: number): string {
  return `step-${index + 1}`;
}

/** Removes the suffix that `during: each step` adds to the name of a check. */
export function withoutStepSuffix(checkName: string): string {
  return checkName.replace(/\[step-\d+\]$/u, '');
}

/** Formats a duration in scenario syntax. */
export function formatScenarioMs(ms: number): string {
  return formatDuration(ms * NS_PER_MS);
}

/** Returns the `timeline` section of a scenario. */
export function toTimeline({ steps }: Pick<Schedule, 'steps'>): readonly Readonly<Record<string, unknown>>[] {
  return steps.map(({ fault, atMs, forMs }, index) => ({
    id: getStepId(index),
    at: formatScenarioMs(atMs),
    for: formatScenarioMs(forMs),
    [fault.kind]: fault.settings,
  }));
}

/** Returns a text that is equal for schedules that give the same run. */
export function getScheduleKey(schedule: Schedule): string {
  return JSON.stringify([schedule.seed, toTimeline(schedule)]);
}
