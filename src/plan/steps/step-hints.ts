import { unique } from '../../collections/lists.ts';
import { DISTRIBUTION_NAMES } from '../../scenario/expression/ast.ts';
import type { PlanContext } from '../plan-context.ts';
import type { PlannedStep } from '../plan.ts';

const DISTRIBUTION_CALL = new RegExp(`\\b(?:${DISTRIBUTION_NAMES.join('|')})\\s*\\(`, 'u');

/**
 * Returns a hint that names the seed if the times of these steps are random, or depend on a step with random times.
 * @param drawn The result of the draw, such as "the step lasts 2 s".
 */
export function getSeedHint(
  { scenario, seed }: PlanContext,
  ids: readonly string[],
  drawn: string,
): string | undefined {
  const stepById = new Map(scenario.data.timeline?.map((step) => [step.id, step]));
  // The loop also visits the names that it adds to the set.
  const names = new Set(ids.map(getStepName));
  for (const name of names) {
    const { at, after, for: length, until, when } = stepById.get(name) ?? {};
    const text = [at, after, length, when?.after, typeof until === 'string' ? until : ''].join(' ');
    if (DISTRIBUTION_CALL.test(text)) {
      return `with seed ${seed}, ${drawn}; random times must be valid for every seed that you run`;
    }
    for (const other of text.match(/[A-Za-z_][\w-]*/gu) ?? []) names.add(other);
  }
  return undefined;
}

/** Explains an overlap that the times in the file do not show, because a step has `keep` or random times. */
export function getOverlapHint(context: PlanContext, steps: readonly PlannedStep[]): string | undefined {
  const ids = unique(steps.map(({ id }) => id));
  if (ids.length < 2) return undefined;
  const keptNames = unique(steps.filter(({ keep }) => keep).map(({ id }) => getStepName(id)));
  const hints = [
    ...keptNames.map((name) => `step '${name}' has 'keep: true', so its faults stay active until the run ends`),
    getSeedHint(context, ids, 'these steps overlap'),
  ].filter((hint) => hint !== undefined);
  return hints.length > 0 ? hints.join('; ') : undefined;
}

/** Returns the name of a step without the number of its repetition. */
export function getStepName(id: string): string {
  return id.replace(/\[\d+\]$/u, '');
}
