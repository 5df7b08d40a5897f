import { unique } from '../../../base/collections/lists.ts';
import { DISTRIBUTION_NAMES } from '../../../model/signal/expression.ts';
import type { StepData } from '../../../input/scenario/schema/schema-step.ts';
import type { PlanContext } from '../plan-context.ts';
import type { PlannedStep } from '../plan.ts';

const DISTRIBUTION_CALL = new RegExp(`\\b(?:${DISTRIBUTION_NAMES.join('|')})\\s*\\(`, 'u');

/** Returns whether a step's start, end or flap periods are drawn from a distribution. */
export function hasRandomTimes(step: StepData): boolean {
  return DISTRIBUTION_CALL.test([joinTimes(step), step.flap?.on, step.flap?.off].join(' '));
}

function joinTimes({ at, after, for: length, until, when }: StepData): string {
  return [at, after, length, when?.after, typeof until === 'string' ? until : ''].join(' ');
}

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
    const step = stepById.get(name);
    if (step === undefined) continue;
    const text = joinTimes(step);
    if (DISTRIBUTION_CALL.test(text)) return formatSeedHint(seed, drawn);
    for (const other of text.match(/[A-Za-z_][\w-]*/gu) ?? []) names.add(other);
  }
  return undefined;
}

/** Like `getSeedHint`, for a problem with the periods in which faults are active. These also depend on `flap`. */
export function getActivePeriodHint(context: PlanContext, ids: readonly string[], drawn: string): string | undefined {
  const names = ids.map(getStepName);
  const isRandom = context.scenario.data.timeline?.some((step) => names.includes(step.id) && hasRandomTimes(step));
  return isRandom === true ? formatSeedHint(context.seed, drawn) : getSeedHint(context, ids, drawn);
}

function formatSeedHint(seed: number, drawn: string): string {
  return `with seed ${seed}, ${drawn}; random times must be valid for every seed that you run`;
}

/** Explains an overlap that the times in the file do not show, because a step has `keep` or random times. */
export function getOverlapHint(context: PlanContext, steps: readonly PlannedStep[]): string | undefined {
  const ids = unique(steps.map(({ id }) => id));
  if (ids.length < 2) return undefined;
  const keptNames = unique(steps.filter(({ keep }) => keep).map(({ id }) => getStepName(id)));
  const hints = [
    ...keptNames.map((name) => `step '${name}' has 'keep: true', so its faults stay active until the run ends`),
    getActivePeriodHint(context, ids, 'these steps overlap'),
  ].filter((hint) => hint !== undefined);
  return hints.length > 0 ? hints.join('; ') : undefined;
}

/** Returns the name of a step without the number of its repetition. */
export function getStepName(id: string): string {
  return id.replace(/\[\d+\]$/u, '');
}
