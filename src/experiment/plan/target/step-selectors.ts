import { getLiveSelectors, type LiveSelector } from '../../../plugins/fault/target-selector.ts';
import type { PlannedStep } from '../plan.ts';

/** Returns the selectors that choose a step's nodes when it starts. */
export function getStepSelectors({ faults, act }: PlannedStep): readonly LiveSelector[] {
  return [...faults.flatMap(({ roles }) => roles?.keys ?? []), ...(act?.as ? [act.as] : [])].flatMap(getLiveSelectors);
}
