/**
 * A review watches a failure and its repair for much longer than most labs need, to notice a late second outage. One
 * trial does that. The trials of other moments end soon after the time in which the outages have ended.
 */
import { maxOf } from '../../base/collections/lists.ts';
import type { Plan } from '../../experiment/plan/plan.ts';
import { NS_PER_S } from '../../input/scenario/units.ts';
import { getTimeBase, moveSteps } from './move-steps.ts';
import type { Outage } from './outages.ts';

/** Another moment rarely makes an outage more than twice as long. */
const LENGTH_FACTOR = 3;
export const SHORTEST_TRIAL_NS = LENGTH_FACTOR * NS_PER_S;

/** Returns how long a trial must continue after a boundary with outages like these. It is infinite if they do not show that. */
export function getNeededLengthNs(outages: readonly Outage[]): number {
  const endNs = maxOf([0, ...outages.map(({ endsAfterNs = Infinity }) => endsAfterNs)]);
  return endNs === 0 ? Infinity : Math.max(SHORTEST_TRIAL_NS, LENGTH_FACTOR * endNs);
}

/** Returns true if the outages of a short trial have ended well before that trial. */
export function haveEnded(outages: readonly Outage[], lengthNs: number): boolean {
  return outages.every(({ endsAfterNs = Infinity }) => endsAfterNs < ((LENGTH_FACTOR - 1) / LENGTH_FACTOR) * lengthNs);
}

/** Shortens the only step of a plan, and leaves out the recovery and its measures. */
export function shortenFault(plan: Plan, lengthNs: number): Plan {
  const step = plan.steps[0]!;
  return {
    ...moveSteps(plan, { base: getTimeBase(step), ns: step.endNs }, step.startNs + lengthNs - step.endNs),
    recovery: { type: 'time', forNs: 0 },
    measures: plan.measures.filter(({ window }) => window.from.edge === 'start'),
  };
}

export function shortenRecovery(plan: Plan, lengthNs: number): Plan {
  return { ...plan, recovery: { type: 'time', forNs: lengthNs } };
}
