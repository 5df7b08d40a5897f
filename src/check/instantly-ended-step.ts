import type { RunEvent } from '../events/events.ts';
import type { Plan } from '../plan/plan.ts';
import type { RunTimes } from './run-times.ts';
import { formatNs } from './format.ts';

/**
 * Describes the first step whose `until` condition was already true at its start and never became false. Such a step
 * ends before it can have any effect. Returns undefined if there is none.
 */
export function findInstantlyEndedStep(
  { steps }: Pick<Plan, 'steps'>,
  events: readonly RunEvent[],
  times: RunTimes,
): string | undefined {
  for (const event of events) {
    if (event.type !== 'triggered' || event.edge !== 'end') continue;
    const ends = steps.find(({ id }) => id === event.step)?.ends;
    const stepTimes = times.steps.get(event.step);
    if (ends?.type !== 'condition' || stepTimes?.endNs == null) continue;
    const hadTimeToAct = ends.holdNs > (ends.leftoverNs ?? 0);
    if (hadTimeToAct || event.since > stepTimes.startNs) continue;
    const lengthNs = stepTimes.endNs - stepTimes.startNs;
    return `step '${event.step}' lasted only ${formatNs(lengthNs)}: its end condition ${event.text} was already true when it started`;
  }
  return undefined;
}
