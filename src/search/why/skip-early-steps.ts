import { maxOf } from '../../base/collections/lists.ts';
import type { Plan } from '../../experiment/plan/plan.ts';
import { findEarlierValues } from '../../input/scenario/expression/operands.ts';
import { NS_PER_MS } from '../../input/scenario/units.ts';
import { getTimeBase, moveSteps } from '../worst-case/move-steps.ts';
import { listCheckTimes } from './check-times.ts';
import type { TrialVariant } from './trial.ts';

/** A shorter timeline, which lacks the first steps and the time that they take. */
export interface LateTimeline extends Required<TrialVariant> {
  readonly plan: Plan;
}

/**
 * Removes the steps of a pinned plan that have ended before the step of its check begins, and moves the others forward.
 * Returns undefined if the check may depend on that time, or if the result is not less than half as long.
 */
export function skipEarlySteps(plan: Plan): LateTimeline | undefined {
  const { steps, recovery } = plan;
  const [check, otherCheck] = plan.checks;
  if (check === undefined || otherCheck !== undefined || findEarlierValues(check.expression).length > 0)
    return undefined;
  const [from, to] = listCheckTimes(check);
  if (from === undefined || from.offsetNs < 0 || recovery.type !== 'time') return undefined;
  const anchorIndex = steps.findIndex(({ id }) => id === from.of);
  const getEndNs = (count: number): number => maxOf(steps.slice(0, count).map(({ endNs }) => endNs));
  const count = steps.findLastIndex(({ startNs }, index) => index <= anchorIndex && getEndNs(index) <= startNs);
  const without = steps.slice(0, count).map(({ id }) => id);
  if (count <= 0 || without.some((id) => id === to?.of)) return undefined;
  const first = steps[count]!;
  // A restarted daemon can be fragile for a while. One that has just booted gets at least as much time as before.
  const startNs = Math.max(steps[0]!.startNs, first.startNs - getEndNs(count));
  const earlierNs = Math.floor((first.startNs - startNs) / NS_PER_MS) * NS_PER_MS;
  if (2 * earlierNs <= getEndNs(steps.length) + (recovery.extendedNs ?? recovery.forNs)) return undefined;
  const moved = moveSteps(
    { ...plan, steps: steps.slice(count) },
    { base: getTimeBase(first), ns: first.startNs },
    -earlierNs,
  );
  return { without, earlierMs: earlierNs / NS_PER_MS, plan: moved };
}
