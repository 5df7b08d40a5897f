/** The logged latency signals cover only the requests that had a response in time. This file adds the others. */
import { maxOf, sumBy } from '../../../base/collections/lists.ts';
import { partitionPoint } from '../../../base/collections/partition-point.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import { delayErrorNs } from '../../../plugins/probe/packets/delay-samples.ts';
import { isTimeoutProblem } from '../../../plugins/probe/requests/failure.ts';
import { isLatency } from '../../../model/signal/signal-timing.ts';
import type { Expression } from '../../../model/signal/expression.ts';
import { evaluate } from '../../../input/scenario/expression/evaluate.ts';
import { fromBounds, type PartialValue } from '../../../input/scenario/expression/partial-value.ts';
import { NS_PER_S } from '../../../input/scenario/units.ts';
import {
  collectRequests,
  decodeRequests,
  getLatencyNs,
  listExtraRequests,
  listRequests,
  listSeconds,
  SEND_TIME_ERROR_NS,
  type SentRequest,
} from '../log/probe-log.ts';
import { listLoggedValues } from '../log/signal-history.ts';
import { toExactChange, type SignalChange } from './assumptions.ts';
import { splitEarlierTerms } from './earlier-terms.ts';
import { replacePeriods, type Replacement } from './replace-periods.ts';
import { getSignalTiming, isRequestResult, type Flow, type SignalLog } from './signal-log.ts';
import type { ProbeSecond } from '../../../model/events/wire-events.ts';

/** The numbers of requests without a response in time. */
export interface Unanswered {
  /** Certainly slower than the timeout. */
  slow: number;
  /** The log does not tell whether they were slow or lost. */
  unclear: number;
  /** Packets that never arrived, and requests that failed in another way. They have no latency. */
  lost: number;
}

const isTimeout = ([, problem]: readonly [number, unknown]): boolean => isTimeoutProblem(problem);

/** A request that failed at a known time cannot be one of the late ones. */
const mayBeLate = (request: SentRequest): boolean => getLatencyNs(request) === null && request.waitNs === undefined;

export function countUnanswered(flow: Flow, span: TimeSpan): Unanswered {
  const counts = { slow: 0, unclear: 0, lost: 0 };
  // A request can start shortly before its second.
  for (const second of listSeconds(flow.seconds, { ...span, toNs: span.toNs + NS_PER_S })) {
    if (second.received === second.sent) continue;
    const { slow, unclear, lost } = countUnansweredInSecond(flow, second, span);
    counts.slow += slow;
    counts.unclear += unclear;
    counts.lost += lost;
  }
  return counts;
}

/**
 * The log counts the late packets of each second, but does not say which ones they were. For example, four packets of a
 * second have failed, three of them were late, and two of the four were sent in the span. At most two late packets lie
 * outside the span, so one packet in it was certainly slow. The other one is unclear.
 */
function countUnansweredInSecond(flow: Flow, second: ProbeSecond, span: TimeSpan): Unanswered {
  const countAll = (requests: readonly SentRequest[]): number => sumBy(requests, (request) => request.count);
  const inSpan = listRequests([second], span);
  const lateCount = second.late + (flow.lateSeconds.get(second.since) ?? 0);
  const counts = { slow: 0, unclear: 0, lost: countAll(inSpan.filter(({ waitNs }) => waitNs !== undefined)) };
  let insideCount = 0;
  for (const { sentNs, slotNs, count } of inSpan.filter(mayBeLate)) {
    const isInside = sentNs >= span.fromNs && sentNs + slotNs <= span.toNs;
    if (isInside) insideCount += count;
    const cause = classifyFailure(flow, sentNs, slotNs);
    // A slow request in a slot at the edge may lie outside the span. Any other failure may be one of the late packets.
    const isClear = cause === 'slow' ? isInside : lateCount === 0;
    counts[isClear ? cause : 'unclear'] += count;
  }
  if (lateCount === 0 || insideCount === 0) return counts;
  const outsideCount = countAll(decodeRequests(second).filter(mayBeLate)) - insideCount;
  // The late count can include duplicates.
  const minLateInside = Math.min(insideCount, lateCount - outsideCount);
  const addedSlowCount = Math.max(0, minLateInside - counts.slow);
  return { ...counts, slow: counts.slow + addedSlowCount, unclear: counts.unclear - addedSlowCount };
}

/**
 * A ledger has no `problem` signal, but logs each request. A custom client can also give up before the probe's
 * timeout.
 */
function classifyByLedger({ ledgerTimeouts, timeoutNs, intervalNs }: Flow, sentNs: number): keyof Unanswered {
  const findIndex = (ns: number): number => partitionPoint(ledgerTimeouts, ({ fromNs }) => fromNs >= ns);
  const pending = ledgerTimeouts
    .slice(findIndex(sentNs - 2 * timeoutNs), findIndex(sentNs + intervalNs / 2))
    .filter(({ toNs }) => toNs > sentNs);
  if (pending.length === 0) return 'lost';
  return pending.some(({ fromNs, toNs }) => toNs - fromNs + delayErrorNs(timeoutNs) >= timeoutNs) ? 'slow' : 'unclear';
}

function classifyFailure(flow: Flow, sentNs: number, slotNs: number): keyof Unanswered {
  const { problem, sendsPackets, timeoutNs } = flow;
  if (problem === undefined) return sendsPackets ? 'lost' : classifyByLedger(flow, sentNs + slotNs);
  const fromNs = sentNs + SEND_TIME_ERROR_NS;
  if (listLoggedValues(problem, { fromNs, toNs: fromNs + slotNs }).every(isTimeout)) return 'slow';
  // Older logs date `problem` from the end of a request.
  return listLoggedValues(problem, { fromNs, toNs: fromNs + timeoutNs + NS_PER_S }).some(isTimeout)
    ? 'unclear'
    : 'lost';
}

/**
 * Returns the flow of a latency signal whose unanswered requests matter. They do not matter if the condition has its own
 * rule for them, as in `not ping.answered or ping.rtt < 5ms`.
 */
export function findLatencyFlow(path: string, condition: Expression, log: SignalLog): Flow | undefined {
  const { kind, probe } = getSignalTiming(path, log);
  if (probe === undefined || !isLatency(kind)) return undefined;
  const withoutAnswer = evaluate(splitEarlierTerms(condition).expression, (each) => {
    const timing = getSignalTiming(each, log);
    return timing.probe?.id === probe.id && isRequestResult(timing) ? false : null;
  });
  return withoutAnswer === null ? probe : undefined;
}

/**
 * Returns the possible values of a latency signal for a span, or undefined if its responses decide it. A request that
 * failed without a response counts only if it had waited longer than all responses.
 */
export function findLatencyRange(flow: Flow, span: TimeSpan, isMax: boolean): PartialValue | undefined {
  const extras = isMax ? listExtraRequests(flow.seconds, span) : [];
  const isSlow = (extra: SentRequest): boolean => mayBeLate(extra) && classifyFailure(flow, extra.sentNs, 0) === 'slow';
  if (extras.some(isSlow)) return fromBounds(flow.timeoutNs + 1, Infinity);
  const { slow, unclear, lost } = countUnanswered(flow, span);
  if (slow + unclear + lost === 0) return undefined;
  const { delayCounts, waitCounts } = collectRequests(flow.seconds, span);
  const slowestNs = maxOf([...delayCounts.keys()]);
  const waits = [...waitCounts].filter(([waitNs]) => waitNs > slowestNs);
  const least = [...delayCounts, ...waits];
  if (slow > 0) least.push([flow.timeoutNs + 1, slow]);
  if (least.length === 0 || slow + unclear + waits.length === 0) return undefined;
  const mean = sumBy(least, ([delayNs, count]) => delayNs * count) / sumBy(least, ([, count]) => count);
  const low = isMax
    ? maxOf([...least.map(([delayNs]) => delayNs), ...extras.map((extra) => getLatencyNs(extra) ?? 0)])
    : mean;
  return fromBounds(low, slow + unclear === 0 && delayCounts.size > 0 ? low : Infinity);
}

/** Replaces the latency of each second that had a slow request with its lower bound. */
export function withSlowRequests(
  changes: readonly SignalChange[],
  path: string,
  expression: Expression,
  window: TimeSpan,
  log: SignalLog,
): readonly SignalChange[] {
  const flow = findLatencyFlow(path, expression, log);
  if (flow === undefined) return changes;
  const { kind, isSingleRequest } = getSignalTiming(path, log);
  if (isSingleRequest)
    return changes.flatMap((change, i) =>
      splitByRequest(change, changes[i + 1]?.atNs ?? window.toNs, flow, kind === 'max-latency'),
    );
  const endNs = Math.min(window.toNs, log.times.endNs);
  const replacements = listSeconds(flow.seconds, { ...window, toNs: endNs }).flatMap(({ since }): Replacement[] => {
    const [fromNs, toNs] = [Math.max(since, window.fromNs), Math.min(since + NS_PER_S, endNs)];
    // At an edge, the value is that of the first or last whole second of the window.
    const startNs = Math.max(window.fromNs, Math.min(fromNs, endNs - NS_PER_S));
    const range = findLatencyRange(
      flow,
      { fromNs: startNs, toNs: Math.min(startNs + NS_PER_S, endNs) },
      kind === 'max-latency',
    );
    if (range === undefined) return [];
    return [{ start: { ...toExactChange(path, null, fromNs), range }, end: toExactChange(path, null, toNs) }];
  });
  return replacePeriods(changes, replacements);
}

/** A slow probe logs one change to null for all failed requests in a row. Returns one change for each of them. */
function splitByRequest(change: SignalChange, toNs: number, flow: Flow, isMax: boolean): readonly SignalChange[] {
  if (change.value !== null) return [change];
  const span = { fromNs: change.atNs, toNs };
  const requests = [...listRequests(flow.seconds, span), ...(isMax ? listExtraRequests(flow.seconds, span) : [])];
  const split = requests
    .sort((a, b) => a.sentNs - b.sentNs)
    .map(({ sentNs }): SignalChange => {
      const range = findLatencyRange(flow, { fromNs: sentNs, toNs: sentNs + 1 }, true);
      const earliestNs = Math.max(change.earliestNs, sentNs - flow.intervalNs + 1);
      return { ...toExactChange(change.path, null, sentNs), earliestNs, ...(range && { range }) };
    });
  return split[0]?.atNs === change.atNs ? split : [change, ...split];
}
