import { increment } from '../../../base/collections/maps.ts';
import { getFaultKeys } from '../../../input/scenario/rules.ts';
import type { StepData } from '../../../input/scenario/schema/schema-step.ts';
import { duration } from '../../../input/scenario/units.ts';

/** Matches the names of steps and functions in a time, but not units or parameters. */
const NAMES_AND_SPACES = /(?<![\w$-])[A-Za-z_][\w-]*|\s/gu;
const DURATIONS = /(?<![\w$])\d[\w.µ]*/gu;
const durationSchema = duration();

/**
 * Names the random numbers of steps. Renaming a step must not change a run, so a name is made from the kinds of the
 * step's faults and its start. Steps that agree in both are numbered.
 */
export class RandomKeys {
  readonly #counts = new Map<string, number>();

  /** Returns the name for what the step draws once its start is known: flaps, bursts and targets. */
  takeForStart(step: StepData, startNs: number): string {
    return this.#take(step, String(startNs));
  }

  /** Returns the name for the step's random start and duration. It depends on the numbers in `at` or `after`. */
  takeForTimes(step: StepData): string {
    const text = (step.at ?? step.after ?? step.when?.after ?? '').replaceAll(NAMES_AND_SPACES, '');
    const toNs = (word: string): string => String(durationSchema.safeParse(word).data ?? word);
    return this.#take(step, text.replaceAll(DURATIONS, toNs));
  }

  #take(step: StepData, start: string): string {
    const kinds = [...getFaultKeys(step), ...(step.faults ?? []).flatMap((fault) => Object.keys(fault))];
    const content = `${kinds.join(',')}@${start}`;
    increment(this.#counts, content);
    return `${content}#${String(this.#counts.get(content))}`;
  }
}
