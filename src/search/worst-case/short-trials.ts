/**
 * A review holds a failure for much longer than most labs need, to notice a late second outage. Once the written run has
 * shown when its outages end, the trials of other moments end soon after that time.
 */
import { maxOf } from '../../base/collections/lists.ts';
import type { Plan } from '../../experiment/plan/plan.ts';
import { NS_PER_S } from '../../input/scenario/units.ts';
import { getTimeBase, moveSteps } from './move-steps.ts';
import type { Outage } from './outages.ts';

/** Another moment rarely makes an outage more than twice as long. */
const LENGTH_FACTOR = 3;

/** Returns the length that a fault needs for outages like these. It is infinite if they do not show that. */
export function getNeededLengthNs(outages: readonly Outage[]): number {
  const endNs = maxOf([0, ...outages.map(({ endsAfterNs = Infinity }) => endsAfterNs)]);
  return endNs === 0 ? Infinity : LENGTH_FACTOR * Math.max(NS_PER_S, endNs);
}

/** Returns true if the outages of a short trial have ended well before its fault. */
export function haveEnded(outages: readonly Outage[], lengthNs: number): boolean {
  return outages.every(({ endsAfterNs = Infinity }) => endsAfterNs < ((LENGTH_FACTOR - 1) / LENGTH_FACTOR) * lengthNs);
}

/** Shortens the only step of a plan, and leaves out the recovery and all measures except those of the outages. */
export function shortenPlan(plan: Plan, lengthNs: number, outages: readonly Outage[]): Plan {
  const step = plan.steps[0]!;
  return {
    ...moveSteps(plan, { base: getTimeBase(step), ns: step.endNs }, step.startNs + lengthNs - step.endNs),
    recovery: { type: 'time', forNs: 0 },
    measures: plan.measures.filter((measure) => outages.some(({ name }) => name === measure.name)),
  };
}
