/** The rules that `back` and `eventually` share. A check that counts from before the end of a fault tests a failover. */
import { minOf, unique } from '../../../base/collections/lists.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import { LAST_FAULT } from '../../../experiment/plan/time/last-fault.ts';
import type { PlannedCheck, WindowBoundary } from '../../../experiment/plan/plan.ts';
import type { Expression } from '../../../model/signal/expression.ts';
import { withoutRequestsInFlight } from '../bounds/answer-times.ts';
import { belongsToNextFault } from '../bounds/assumptions.ts';
import { getSampledPaths } from '../bounds/earlier-terms.ts';
import { readEpisodes, type Episodes } from '../bounds/episodes.ts';
import { findFlapCutOff } from '../bounds/failover-episodes.ts';
import { getEpisodes } from '../bounds/quantities.ts';
import { getSlowestNs, type SignalLog } from '../bounds/signal-log.ts';
import { readSegments, readTruth } from '../bounds/truth.ts';
import type { Doubt } from '../doubt.ts';
import type { RunTimes, StepTimes } from '../log/run-times.ts';
import { listReportedValues } from '../log/signal-history.ts';
import { findLastFaultStep } from '../windows.ts';

interface Recovery {
  /** The time from which the check counts. */
  readonly fromNs: number;
  /** The time from which the condition was certainly true. */
  readonly recoveredNs: number;
  /** The time from which it may have been true. */
  readonly earliestNs?: number;
  /** How long a condition that came and went must have been true when the fault ended. */
  readonly minStableNs: number;
}

/** Lists the faults until whose end the condition may have been false, the last one first. */
export function listMissingFailovers(
  { form, of, expression }: Extract<PlannedCheck, { form: 'back' | 'eventually' }>,
  { fromNs, recoveredNs, earliestNs = recoveredNs, minStableNs }: Recovery,
  log: SignalLog,
): readonly Doubt[] {
  // In a flap, `back` must survive the last period, while `eventually` must be met in a period, and not after it.
  const moments = form === 'back' ? [Infinity] : [recoveredNs, Math.max(earliestNs, fromNs + 1)];
  const ends = listFaultsToSurvive(of, fromNs, log.times)
    .filter((step) => form === 'back' || !wasFalseBefore(step, expression, log))
    .flatMap(({ id, active }) => {
      const periods = unique(moments.flatMap((atNs) => active.findLast((period) => period.fromNs < atNs) ?? []));
      return periods.map(({ toNs }) => ({ step: id, active, toNs }));
    })
    .filter(({ toNs }) => toNs > fromNs && toNs < log.times.endNs)
    .sort((a, b) => b.toNs - a.toNs);
  return ends.flatMap(({ step, active, toNs }): Doubt[] => {
    const window = withoutRequestsInFlight(expression, { fromNs, toNs }, log);
    const episodes = readEpisodes(expression, false, window, log);
    const cutOff = findFlapCutOff(active, { expression, wanted: false, episodes, lastStartNs: recoveredNs }, log);
    if (cutOff !== undefined) return [{ type: 'no-failover', step, stableNs: 0 }];
    const outage = episodes.cutOff?.episode ?? episodes.truth.may.at(-1);
    if (outage === undefined || outage.fromNs > recoveredNs) return [];
    const stableNs = window.toNs - outage.toNs;
    const isUnstable = getEpisodes(episodes.truth).high > 1 && stableNs < minStableNs;
    return episodes.cutOff !== undefined || isUnstable ? [{ type: 'no-failover', step, stableNs }] : [];
  });
}

/** A condition that was false before the fault is a new event, not a recovery. The fault can drop earlier requests. */
function wasFalseBefore({ startNs }: StepTimes, expression: Expression, log: SignalLog): boolean {
  const reachNs = getSlowestNs(
    expression,
    log,
    ({ probe, average }) => (probe?.timeoutNs ?? 0) + (average?.overNs ?? 0),
  );
  return readSegments(expression, { fromNs: startNs - reachNs - 1, toNs: startNs }, log).every(
    ({ seen }) => seen === false,
  );
}

/**
 * `back` looks no further than the next fault. Lists the faults that were still active when the condition failed after
 * that. The outage may be their late effect.
 */
export function listLateOutages(
  { of, expression }: Extract<PlannedCheck, { form: 'back' }>,
  { fromNs, toNs }: TimeSpan,
  log: SignalLog,
): readonly Doubt[] {
  return listFaultsToSurvive(of, fromNs, log.times).flatMap(({ id, active }): Doubt[] => {
    const period = active.find((each) => each.fromNs < toNs && each.toNs > toNs);
    const rest = period && { fromNs: toNs, toNs: Math.min(period.toNs, log.times.endNs) };
    const outage = rest && readTruth(expression, false, rest, log).seen[0];
    const isLate = outage !== undefined && !belongsToNextFault(outage, toNs, getSlowestNs(expression, log));
    return isLate ? [{ type: 'late-outage', step: id }] : [];
  });
}

/** Returns the signals of a failover check if the fault left no trace in any of them. They may not depend on its target. */
export function listUntouchedSignals(
  expression: Expression,
  of: WindowBoundary,
  { window, truth, delayed }: Episodes,
  { histories, times }: SignalLog,
): readonly string[] {
  const hasOutage = truth.may.length > 0 || delayed.must.some(({ fromNs, toNs }) => toNs - fromNs > 1);
  if (hasOutage || of.edge === 'end' || listFaultsToSurvive(of, window.fromNs, times).length === 0) return [];
  const sinceFault = { ...window, fromNs: window.fromNs - Math.max(0, of.offsetNs) - 1 };
  const paths = getSampledPaths(expression);
  return paths.every((path) => listReportedValues(histories.get(path), sinceFault).length === 1) ? paths : [];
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
