import { LAST_FAULT } from '../plan/last-fault.ts';
import type { PlannedCheck } from '../plan/plan.ts';
import { getEpisodes } from './bounds/quantities.ts';
import { getSlowestNs } from './bounds/signal-log.ts';
import { readSegments, readTruth } from './bounds/truth.ts';
import type { CheckContext } from './check-context.ts';
import { formatNs } from './format.ts';
import { findLastFaultStep } from './windows.ts';

/**
 * A check that counts from the start of a fault tests a failover. Explains why a recovery does not show one: the
 * condition may have been false until chaos cleared the fault. Returns undefined if the recovery counts.
 * @param recoveredNs The time from which the condition was certainly true.
 * @param minStableNs How long a condition that came and went must have been true when the fault ended.
 */
export function explainMissingFailover(
  { form, of, expression }: Extract<PlannedCheck, { form: 'back' | 'eventually' }>,
  { fromNs, recoveredNs, minStableNs }: Record<'fromNs' | 'recoveredNs' | 'minStableNs', number>,
  context: CheckContext,
): string | undefined {
  const { times } = context;
  const step = of.of === LAST_FAULT ? findLastFaultStep(of.edge, times) : times.steps.get(of.of);
  // In a flap, `back` must survive the last period, while `eventually` can be met in any of them.
  const toNs = step?.active.findLast((period) => form === 'back' || period.fromNs < recoveredNs)?.toNs ?? Infinity;
  // A step without a duration, such as a restart, has no time in which a failover could be seen.
  const isInstant = step?.scheduled?.end === step?.scheduled?.start;
  if (step === undefined || of.edge !== 'start' || isInstant || toNs <= fromNs || toNs >= times.endNs) return undefined;
  // A condition that was false before the fault is a new event, not a recovery. The fault can drop earlier requests.
  const timeoutNs = getSlowestNs(
    expression,
    context,
    ({ probe, average }) => (probe?.timeoutNs ?? 0) + (average?.overNs ?? 0),
  );
  const before = readSegments(expression, { fromNs: step.startNs - timeoutNs - 1, toNs: step.startNs }, context);
  if (form === 'eventually' && before.every(({ seen }) => seen === false)) return undefined;
  const truth = readTruth(expression, false, { fromNs, toNs }, context);
  const outage = truth.may.at(-1);
  const neededNs = getEpisodes(truth).high > 1 ? Math.max(1, minStableNs) : 1;
  if (outage === undefined || outage.fromNs > recoveredNs || toNs - outage.toNs >= neededNs) return undefined;
  const when = outage.toNs < toNs ? `${formatNs(toNs - outage.toNs)} before` : 'when';
  return `no failover was seen: the condition may have recovered only ${when} the fault of step '${step.id}' ended. Make the step longer than 'within', or use 'of: ${step.id}.end' to test the recovery after the fault`;
}
