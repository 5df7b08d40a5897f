import { minOf } from '../../collections/lists.ts';
import type { TimeSpan } from '../../collections/time-span.ts';
import { LAST_FAULT } from '../../plan/time/last-fault.ts';
import type { PlannedCheck, WindowBoundary } from '../../plan/plan.ts';
import { getEpisodes } from '../bounds/quantities.ts';
import { getSlowestNs } from '../bounds/signal-log.ts';
import { readSegments, readTruth } from '../bounds/truth.ts';
import type { CheckContext } from '../check-context.ts';
import { formatNs } from '../format.ts';
import type { RunTimes, StepTimes } from '../log/run-times.ts';
import { findLastFaultStep } from '../windows.ts';

/**
 * A check that counts from a moment before the end of a fault tests a failover. Explains why a recovery does not show
 * one: the condition may have been false until chaos cleared that fault. Returns undefined if the recovery counts.
 * @param recoveredNs The time from which the condition was certainly true.
 * @param minStableNs How long a condition that came and went must have been true when the fault ended.
 */
export function explainMissingFailover(
  { form, of, expression }: Extract<PlannedCheck, { form: 'back' | 'eventually' }>,
  { fromNs, recoveredNs, minStableNs }: Record<'fromNs' | 'recoveredNs' | 'minStableNs', number>,
  context: CheckContext,
): string | undefined {
  const { times } = context;
  // A condition that was false before the fault is a new event, not a recovery. The fault can drop earlier requests.
  const timeoutNs = getSlowestNs(
    expression,
    context,
    ({ probe, average }) => (probe?.timeoutNs ?? 0) + (average?.overNs ?? 0),
  );
  const isNewEvent = ({ startNs }: StepTimes): boolean =>
    readSegments(expression, { fromNs: startNs - timeoutNs - 1, toNs: startNs }, context).every(
      ({ seen }) => seen === false,
    );
  const ends = listFaultsToSurvive(of, fromNs, times)
    .filter((step) => form === 'back' || !isNewEvent(step))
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

/**
 * `back` looks no further than the next fault. Explains that the condition held until then, but failed afterwards while
 * the first fault was still active. That may be a late effect of the first fault.
 */
export function explainLateOutage(
  { of, expression }: Extract<PlannedCheck, { form: 'back' }>,
  { fromNs, toNs }: TimeSpan,
  context: CheckContext,
): string | undefined {
  for (const { id, active } of listFaultsToSurvive(of, fromNs, context.times)) {
    const period = active.find((each) => each.fromNs < toNs && each.toNs > toNs);
    const rest = period && { fromNs: toNs, toNs: Math.min(period.toNs, context.times.endNs) };
    const outage = rest && readTruth(expression, false, rest, context).seen[0];
    // "Outages of the next fault": an outage that the very next sample shows belongs to the other fault.
    if (outage === undefined || outage.fromNs <= toNs + getSlowestNs(expression, context)) continue;
    return `the condition first failed after another fault had started or ended, so the outage may be a late effect of step '${id}'. Test the two faults in separate runs`;
  }
  return undefined;
}

/**
 * Lists the faults that are active at the moment from which a check counts, or else the first ones of the run. A check
 * that counts from the end of a step does not have to survive the faults that end with it.
 */
function listFaultsToSurvive(of: WindowBoundary, fromNs: number, times: RunTimes): readonly StepTimes[] {
  const named = of.of === LAST_FAULT ? findLastFaultStep(of.edge, times) : times.steps.get(of.of);
  const edgeNs = named?.scheduled?.[of.edge] ?? fromNs - of.offsetNs;
  const faults = [...times.steps.values()].filter(({ isFault }) => isFault);
  const getStartNs = ({ scheduled, startNs }: StepTimes): number => scheduled?.start ?? startNs;
  const lastStartNs = Math.max(edgeNs + Math.max(0, of.offsetNs), minOf(faults.map(getStartNs)));
  // A step without a duration, such as a restart, has no time in which a failover could be seen.
  return faults
    .filter(({ scheduled: { start, end } = {} }) => end !== start && (end ?? Infinity) > edgeNs)
    .filter((step) => getStartNs(step) <= lastStartNs && (step.active.at(-1)?.toNs ?? 0) > fromNs);
}
