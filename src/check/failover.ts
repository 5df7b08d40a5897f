import { LAST_FAULT } from '../plan/last-fault.ts';
import type { PlannedCheck } from '../plan/plan.ts';
import { getEpisodes } from './bounds/quantities.ts';
import { getSlowestNs } from './bounds/signal-log.ts';
import { readSegments, readTruth } from './bounds/truth.ts';
import type { CheckContext } from './check-context.ts';
import { formatNs } from './format.ts';
import type { StepTimes } from './run-times.ts';
import { findLastFaultStep } from './windows.ts';

/**
 * A check that counts from the start of a fault tests a failover. Explains why a recovery does not show one: the
 * condition may have been false until chaos cleared that fault, or another one that was active with it. Returns
 * undefined if the recovery counts.
 * @param recoveredNs The time from which the condition was certainly true.
 * @param minStableNs How long a condition that came and went must have been true when the fault ended.
 */
export function explainMissingFailover(
  { form, of, expression }: Extract<PlannedCheck, { form: 'back' | 'eventually' }>,
  { fromNs, recoveredNs, minStableNs }: Record<'fromNs' | 'recoveredNs' | 'minStableNs', number>,
  context: CheckContext,
): string | undefined {
  const { times } = context;
  const anchor = of.of === LAST_FAULT ? findLastFaultStep(of.edge, times) : times.steps.get(of.of);
  if (anchor?.isFault !== true || of.edge !== 'start') return undefined;
  // A condition that was false before the fault is a new event, not a recovery. The fault can drop earlier requests.
  const timeoutNs = getSlowestNs(
    expression,
    context,
    ({ probe, average }) => (probe?.timeoutNs ?? 0) + (average?.overNs ?? 0),
  );
  const before = readSegments(expression, { fromNs: anchor.startNs - timeoutNs - 1, toNs: anchor.startNs }, context);
  if (form === 'eventually' && before.every(({ seen }) => seen === false)) return undefined;
  const getStartNs = ({ scheduled, startNs }: StepTimes): number => scheduled?.start ?? startNs;
  const ends = [...times.steps.values()]
    // A step without a duration, such as a restart, has no time in which a failover could be seen.
    .filter(({ scheduled }) => scheduled?.end !== scheduled?.start)
    .filter((step) => getStartNs(step) <= getStartNs(anchor) + Math.max(0, of.offsetNs))
    .map(({ id, active }) => {
      // In a flap, `back` must survive the last period, while `eventually` can be met in any of them.
      const last = active.findLast((period) => form === 'back' || period.fromNs < recoveredNs);
      return { id, toNs: last?.toNs ?? Infinity };
    })
    .filter(({ toNs }) => toNs > fromNs && toNs < times.endNs);
  for (const { id, toNs } of ends.sort((a, b) => b.toNs - a.toNs)) {
    const truth = readTruth(expression, false, { fromNs, toNs }, context);
    const outage = truth.may.at(-1);
    const neededNs = getEpisodes(truth).high > 1 ? Math.max(1, minStableNs) : 1;
    if (outage === undefined || outage.fromNs > recoveredNs || toNs - outage.toNs >= neededNs) continue;
    const when = outage.toNs < toNs ? `${formatNs(toNs - outage.toNs)} before` : 'when';
    return `no failover was seen: the condition may have recovered only ${when} the fault of step '${id}' ended. Make the step longer than 'within', or use 'of: ${id}.end' to test the recovery after the fault`;
  }
  return undefined;
}
