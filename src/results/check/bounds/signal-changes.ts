import { findLastIndexAtOrBefore, partitionPoint } from '../../../base/collections/partition-point.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import { isInconclusiveProblem } from '../../../plugins/probe/requests/failure.ts';
import type { Expression } from '../../../model/signal/expression.ts';
import { isIncomplete, toPartialValue, toShownValue } from '../../../input/scenario/expression/incomplete-value.ts';
import { getStringLiterals } from '../../../input/scenario/expression/operands.ts';
import { findFaultBoundaryAt } from '../log/run-times.ts';
import { listLoggedValues, sliceReportedHistory, type SignalHistory } from '../log/signal-history.ts';
import { listOverlapping } from '../time-spans.ts';
import { findFirstAnswerNs } from './answer-times.ts';
import { dateByCause, getEarliestChangeNs, toExactChange, type SignalChange } from './assumptions.ts';
import { readAverageChanges, summarizeRequests } from './averages.ts';
import { listWaits } from './outages.ts';
import { replacePeriods } from './replace-periods.ts';
import {
  findFinalPoll,
  getSignalTiming,
  isRequestResult,
  listPolls,
  type SignalLog,
  type SignalTiming,
} from './signal-log.ts';
import { dateByRequest } from './single-requests.ts';
import { findLatencyFlow, findLatencyRange, withSlowRequests } from './slow-requests.ts';

/** Returns the changes of a signal that can affect a window, in order. The first one gives the initial value. */
export function readChanges(
  path: string,
  expression: Expression,
  window: TimeSpan,
  log: SignalLog,
): readonly SignalChange[] {
  const timing = getSignalTiming(path, log);
  const logged =
    timing.average === undefined
      ? withoutInconclusiveProblems(
          dateByCause(readSampledChanges(path, window, timing.resolutionNs, log), log),
          timing,
          expression,
        )
      : readAverageChanges(path, window, timing, log);
  const completed = [
    ...withSlowRequests(logged, path, expression, window, log),
    ...listUnsampledEnd(path, logged, timing, log),
  ];
  const changes = log.countsSlowAnswers === true ? withSlowAnswers(completed, path, timing, window, log) : completed;
  const inFlightFromNs = findInFlightStartNs(path, changes, timing, window, log);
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
  const timing = getSignalTiming(path, log);
  const { kind, resolutionNs, lagNs, average, probe } = timing;
  const moment = { fromNs: atNs, toNs: atNs + 1 };
  const logged = readSampledChanges(path, moment, Math.max(resolutionNs, lagNs), log);
  const changes = withoutInconclusiveProblems(dateByCause(logged, log), timing, expression);
  if (probe === undefined) return [...changes, ...listUnsampledEnd(path, changes, timing, log)];
  if (average === undefined)
    return withSlowRequests(changes, path, expression, { ...moment, toNs: atNs + resolutionNs }, log);
  // The second that ends at this moment can differ from both of the fixed seconds that it overlaps.
  const second = { fromNs: atNs - average.overNs, toNs: atNs };
  const flow = findLatencyFlow(path, expression, log);
  const range = flow && findLatencyRange(flow, second, kind === 'max-latency');
  if (range !== undefined) return [{ ...toExactChange(path, null, atNs), range }];
  const value = summarizeRequests(path, second, log);
  return value === undefined ? changes : [...changes, { ...toExactChange(path, value, Infinity), earliestNs: atNs }];
}

/**
 * A request without a result could have had any problem, unless the condition asks for its very reason. Otherwise,
 * `never: db.problem == "exit"` would pass although the program never ran.
 */
function withoutInconclusiveProblems(
  changes: readonly SignalChange[],
  { kind }: SignalTiming,
  expression: Expression,
): readonly SignalChange[] {
  if (kind !== 'problem' || (expression.type === 'signal' && expression.definition === undefined)) return changes;
  const named = new Set<unknown>(getStringLiterals(expression));
  return changes.map((change) =>
    isInconclusiveProblem(change.value) && !named.has(change.value) ? { ...change, value: null } : change,
  );
}

/** Makes the result of a request false during every wait. The signals that follow from the results are then unknown. */
function withSlowAnswers(
  changes: readonly SignalChange[],
  path: string,
  timing: SignalTiming,
  window: TimeSpan,
  log: SignalLog,
): readonly SignalChange[] {
  const { kind, probe } = timing;
  if (probe === undefined || !['answered', 'ok', 'loss', 'problem'].includes(kind ?? '')) return changes;
  const isKnownOutage = (wait: TimeSpan): boolean =>
    isRequestResult(timing) && listLoggedValues(log.histories.get(path), wait).every(([, value]) => value === false);
  const waits = listOverlapping(listWaits(probe, log, path), window).filter((wait) => !isKnownOutage(wait));
  // The waits of a matrix may be those of another pair.
  const value = isRequestResult(timing) && probe.answered !== undefined ? false : null;
  const replacements = waits.map(({ fromNs, toNs, startErrorNs, endErrorNs, latencyNs }) => ({
    start: {
      ...toExactChange(path, value, fromNs),
      earliestNs: getEarliestChangeNs(fromNs, probe.intervalNs + startErrorNs),
    },
    end: {
      atNs: toNs,
      sampledNs: toNs,
      earliestNs: Math.max(fromNs + 1, toNs - probe.intervalNs - endErrorNs),
      latestNs: toNs + latencyNs + endErrorNs,
    },
  }));
  return replacePeriods(changes, replacements);
}

/** A run that was cut short has no final poll, so an observer's signal may have changed since its last sample. */
function listUnsampledEnd(
  path: string,
  changes: readonly SignalChange[],
  { probe, resolutionNs }: SignalTiming,
  log: SignalLog,
): readonly SignalChange[] {
  const { reason, endNs } = log.times;
  const lastNs = Math.max(changes.at(-1)?.atNs ?? -Infinity, listPolls(path, log).at(-1)?.since ?? -Infinity);
  if (reason === 'completed' || probe !== undefined || lastNs >= endNs) return [];
  return [{ ...toExactChange(path, null, endNs + 1), earliestNs: Math.max(endNs - resolutionNs, lastNs) + 1 }];
}

/** The log rounds the end of a wait. If that end can lie after the start of a window, the value before it matters too. */
function getReadStartNs(history: SignalHistory | undefined, fromNs: number): number {
  if (history?.timeErrors === undefined) return fromNs;
  const changedNs = history.fromNs[findLastIndexAtOrBefore(history.fromNs, fromNs)] ?? -Infinity;
  return changedNs + (history.timeErrors.get(changedNs)?.laterNs ?? 0) > fromNs ? changedNs - 1 : fromNs;
}

/** Dates each change between the sample that showed it and the previous sample. */
function readSampledChanges(path: string, window: TimeSpan, reachNs: number, log: SignalLog): SignalChange[] {
  const { endNs } = log.times;
  const polls = listPolls(path, log);
  const finalPoll = findFinalPoll(path, log);
  const history = getSignalTiming(path, log).isSingleRequest ? dateByRequest(path, log) : log.histories.get(path);
  const toNs = window.toNs + reachNs;
  let previousNs = -Infinity;
  const changes: SignalChange[] = [];
  const logged = sliceReportedHistory(history, { fromNs: getReadStartNs(history, window.fromNs), toNs });
  for (let i = 0; i < logged.fromNs.length; i++) {
    const loggedNs = logged.fromNs[i]!;
    const reported = logged.values[i] ?? null;
    const value = toShownValue(reported);
    const range = isIncomplete(reported) ? toPartialValue(reported) : undefined;
    // The poll after the end of the observation stands for the end itself.
    const isFinal = loggedNs <= (finalPoll?.t ?? -Infinity) && loggedNs - reachNs < endNs;
    const atNs = isFinal ? Math.min(loggedNs, endNs) : loggedNs;
    // A source that is shut down afterwards has missed nothing.
    if (atNs > endNs && value === null) continue;
    const pollCount = partitionPoint(polls, ({ t }) => t >= loggedNs);
    const lastPollNs = pollCount === 0 ? -Infinity : (polls[pollCount - 1]?.since ?? -Infinity);
    const { earlierNs = 0, laterNs = 0 } = history?.timeErrors?.get(loggedNs) ?? {};
    const earliestNs = Math.max(getEarliestChangeNs(loggedNs, reachNs + earlierNs), previousNs + 1, lastPollNs + 1);
    previousNs = atNs;
    const change = {
      path,
      value,
      atNs,
      sampledNs: atNs,
      earliestNs: Math.min(earliestNs, atNs),
      latestNs: atNs + laterNs,
    };
    changes.push(range ? { ...change, range } : change);
  }
  return changes;
}

/**
 * Returns the time from which the changes of a probe's signal may belong to the time after the window. A request that
 * is in flight can be dropped by a fault that starts there, or be answered only because a fault ends there.
 *
 * For example, a window ends at 5 s, when a fault starts, and the probe's timeout is 100 ms. If the losses begin with the
 * ping of 4.95 s, the outage may have begun only at 5 s. If they begin with that of 4.85 s, it has begun in the window.
 */
function findInFlightStartNs(
  path: string,
  changes: readonly SignalChange[],
  { probe, average, resolutionNs }: SignalTiming,
  { toNs }: TimeSpan,
  { histories, times }: SignalLog,
): number {
  const boundary = findFaultBoundaryAt(times, toNs);
  if (probe === undefined || boundary === undefined) return Infinity;
  // Each pair of a matrix has its own packets.
  const results = probe.answered ?? histories.get(path.endsWith(']') ? path : `${probe.id}.ok`);
  const { fromNs = [], values = [] } = results ?? {};
  const index = findLastIndexAtOrBefore(fromNs, toNs - 1);
  const changedNs = fromNs[index] ?? -Infinity;
  const isCoarserThanRequests = resolutionNs > probe.intervalNs;

  // The start of a fault can explain a change to false, and its end a change to true.
  const fitsBoundary = values[index] === (boundary.edge === 'end');
  const isWithinTimeout = changedNs >= toNs - probe.timeoutNs;
  const wasAnsweredInTime = (): boolean => (findFirstAnswerNs(probe, changedNs) ?? Infinity) < boundary.beganNs;
  const wasInFlight = fitsBoundary && isWithinTimeout && (boundary.edge === 'start' || !wasAnsweredInTime());
  if (wasInFlight) {
    // An average or a coarse signal can show the result of a request before its send time.
    const leadNs = average?.overNs ?? (isCoarserThanRequests ? resolutionNs : 0);
    return changedNs - leadNs;
  }

  // A signal that is coarser than the requests, such as a ledger's `outage`, can be dated from a request in flight.
  const lastNs = changes.findLast(({ atNs }) => atNs < toNs)?.atNs ?? -Infinity;
  const isBackdated = average === undefined && isCoarserThanRequests && lastNs > toNs - resolutionNs;
  return isBackdated ? lastNs : Infinity;
}
