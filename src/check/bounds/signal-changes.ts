import { minOf } from '../../collections/lists.ts';
import { collectRequests } from '../log/probe-log.ts';
import { partitionPoint } from '../../collections/partition-point.ts';
import type { TimeSpan } from '../../collections/time-span.ts';
import type { Expression } from '../../scenario/expression/ast.ts';
import { isIncomplete, toPartialValue } from '../../scenario/expression/incomplete-value.ts';
import { findFaultBoundaryAt } from '../log/run-times.ts';
import { findLastChangeIndex, listReportedValues } from '../log/signal-history.ts';
import { getEarliestChangeNs, toExactChange, type SignalChange } from './assumptions.ts';
import { dateByRequest, readAverageChanges, summarizeRequests } from './averages.ts';
import { findFinalPoll, getSignalTiming, listPolls, type SignalLog, type SignalTiming } from './signal-log.ts';
import { listSlowRequests, withSlowRequests } from './slow-requests.ts';

/** The log rounds the send times of individual requests to this precision. */
const SEND_TIME_ERROR_NS = 1000;

/** Returns the changes of a signal that can affect a window, in order. The first one gives the initial value. */
export function readChanges(
  path: string,
  expression: Expression,
  window: TimeSpan,
  log: SignalLog,
): readonly SignalChange[] {
  const timing = getSignalTiming(path, log);
  const changes =
    timing.average === undefined
      ? readSampledChanges(path, window, timing.resolutionNs, log)
      : withSlowRequests(readAverageChanges(path, window, timing, log), path, expression, window, log);
  const inFlightFromNs = findInFlightStartNs(changes, timing, window, log);
  return changes.map((change) =>
    change.atNs >= inFlightFromNs && change.atNs > window.fromNs
      ? { ...change, latestNs: Math.max(change.latestNs, window.toNs) }
      : change,
  );
}

/**
 * Returns the changes of a signal that can affect one moment. A signal that summarizes the past shows the state at that
 * moment only later.
 */
export function readChangesAt(
  path: string,
  expression: Expression,
  atNs: number,
  log: SignalLog,
): readonly SignalChange[] {
  const { resolutionNs, lagNs, average } = getSignalTiming(path, log);
  const changes = readSampledChanges(path, { fromNs: atNs, toNs: atNs + 1 }, Math.max(resolutionNs, lagNs), log);
  if (average === undefined) return changes;
  // The second that ends at this moment can differ from both of the fixed seconds that it overlaps.
  const second = { fromNs: atNs - average.overNs, toNs: atNs };
  const slow = listSlowRequests(path, second, log, expression).length > 0 ? [Infinity] : [];
  const values = [summarizeRequests(path, second, log), ...slow].filter((value) => value !== undefined);
  return [...changes, ...values.map((value) => ({ ...toExactChange(path, value, Infinity), earliestNs: atNs }))];
}

/** Dates each change between the sample that showed it and the previous sample. */
function readSampledChanges(path: string, window: TimeSpan, reachNs: number, log: SignalLog): SignalChange[] {
  const { endNs } = log.times;
  const polls = listPolls(path, log);
  const finalPoll = findFinalPoll(path, log);
  const history =
    getSignalTiming(path, log).isSingleRequest === true ? dateByRequest(path, log) : log.histories.get(path);
  const toNs = window.toNs + reachNs;
  let previousNs = -Infinity;
  return listReportedValues(history, { fromNs: window.fromNs, toNs }).flatMap(([loggedNs, reported]) => {
    const [value, range] = isIncomplete(reported) ? [null, toPartialValue(reported)] : [reported];
    // The poll after the end of the observation stands for the end itself.
    const isFinal = loggedNs <= (finalPoll?.t ?? -Infinity) && loggedNs - reachNs < endNs;
    const atNs = isFinal ? Math.min(loggedNs, endNs) : loggedNs;
    // A source that is shut down afterwards has missed nothing.
    if (atNs > endNs && value === null) return [];
    const lastPollNs = polls[partitionPoint(polls, ({ t }) => t >= loggedNs) - 1]?.since ?? -Infinity;
    const earliestNs = Math.max(getEarliestChangeNs(loggedNs, reachNs, window), previousNs + 1, lastPollNs + 1);
    previousNs = atNs;
    return { ...toExactChange(path, value, atNs), ...(range && { range }), earliestNs: Math.min(earliestNs, atNs) };
  });
}

/**
 * Returns the time from which the changes of a probe's signal may belong to the time after the window. A request that
 * is in flight can be dropped by a fault that starts there, or be answered only because a fault ends there.
 */
function findInFlightStartNs(
  changes: readonly SignalChange[],
  { probe, average, resolutionNs }: SignalTiming,
  { toNs }: TimeSpan,
  { histories, times, probes }: SignalLog,
): number {
  const boundary = findFaultBoundaryAt(times, toNs);
  if (probe === undefined || boundary === undefined) return Infinity;
  const { fromNs = [], values = [] } = histories.get(`${probe.id}.answered`) ?? histories.get(`${probe.id}.ok`) ?? {};
  const index = findLastChangeIndex(fromNs, toNs - 1);
  const changedNs = fromNs[index] ?? -Infinity;
  const isInFlight = values[index] === (boundary.edge === 'end') && changedNs >= toNs - probe.timeoutNs;
  // A request from the first half of the remaining time that took less than the other half was answered in time.
  const halfNs = (toNs - changedNs) / 2;
  const wasAnsweredInTime = (): boolean => {
    const span = { fromNs: changedNs - SEND_TIME_ERROR_NS, toNs: changedNs + halfNs };
    return minOf(collectRequests(probes.seconds.get(probe.id) ?? [], span).delayCounts.keys()) < halfNs;
  };
  if (isInFlight && (boundary.edge === 'start' || !wasAnsweredInTime())) {
    return changedNs - (average?.overNs ?? (resolutionNs > probe.intervalNs ? resolutionNs : 0));
  }
  // A signal that is coarser than the requests, such as a ledger's `outage`, is dated from the last good request.
  const lastNs = changes.findLast(({ atNs }) => atNs < toNs)?.atNs ?? -Infinity;
  const isBackdated = average === undefined && resolutionNs > probe.intervalNs && lastNs > toNs - resolutionNs;
  return isBackdated ? lastNs : Infinity;
}
