/**
 * The definition of an outage: the time in which a probe got no service, because its requests failed or waited.
 *
 * A probe logs only failures. `withOutages` adds the waits to its `answered` and `ok` signals once, when the log is read.
 * Checks, measures, convergence, reports and searches all read these signals. Code that counts or explains failed
 * requests must use `withFailuresOnly` or a flow's `succeeded` instead.
 */
import { maxOf, minOf } from '../../../base/collections/lists.ts';
import { memoizeByIdentity } from '../../../base/collections/maps.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import { NS_PER_S } from '../../../input/scenario/units.ts';
import type { ProbeSecond, ProbeWait } from '../../../model/events/wire-events.ts';
import { delayErrorNs } from '../../../plugins/probe/packets/delay-samples.ts';
import { isWait, MIN_WAIT_RATIO, USUAL_LATENCY_SAMPLES } from '../../../plugins/probe/packets/is-wait.ts';
import { SEND_TIME_ERROR_NS } from '../log/probe-log.ts';
import { listFaultPeriods } from '../log/run-times.ts';
import { getSignalValueAt, listLoggedValues, replaceValues, type SignalHistory } from '../log/signal-history.ts';
import { listOverlapping, totalNs, uniteSpans } from '../time-spans.ts';
import { getJitterNs, getMinOutageWaitNs } from './assumptions.ts';
import { isMatrixTotal, recountMatrixTotal } from './matrix-totals.ts';
import { withoutRetransmissions } from './retransmissions.ts';
import { getSignalTiming, isRequestResult, withHistories, type Flow, type SignalLog, type Wait } from './signal-log.ts';
import { readSilences, type Silence } from './silences.ts';

/** Returns the log in which the result of a request is also false while the request waits out an outage. */
export function withOutages<Log extends SignalLog>(log: Log): Log {
  const affected = [...log.histories.values()].flatMap((history) => {
    const timing = getSignalTiming(history.name, log);
    if (timing.probe === undefined || !isRequestResult(timing)) return [];
    const flow = timing.probe;
    const waits = flow.loggedWaits.length > 0 ? listStalls(history, flow, log) : listWaits(flow, log);
    const outages = waits.filter(({ isOutage }) => isOutage);
    if (outages.length === 0) return [];
    const errors = outages.flatMap(({ fromNs, toNs, startErrorNs, endErrorNs, latencyNs }) => [
      [fromNs, { earlierNs: startErrorNs, laterNs: 0 }] as const,
      [toNs, { earlierNs: endErrorNs, laterNs: endErrorNs + getSessionGapNs(flow, latencyNs) }] as const,
    ]);
    const marked: SignalHistory = { ...history, timeErrors: new Map(errors), withoutWaits: history };
    return { history: marked, spans: uniteSpans(outages), flow };
  });
  const results = affected
    .filter(({ history }) => !isMatrixTotal(history))
    .map(({ history, spans }) => replaceValues(history, spans, () => false));
  const withResults = withHistories(log, results) ?? log;
  const totals = affected
    .filter(({ history }) => isMatrixTotal(history))
    .map(({ history, spans, flow }) => recountMatrixTotal(history, spans, flow, withResults));
  return withHistories(withResults, totals) ?? withResults;
}

/** Returns the log in which only failed requests make these signals false, or undefined if no request waited. */
export function withFailuresOnly<Log extends SignalLog>(paths: readonly string[], log: Log): Log | undefined {
  return withHistories(
    log,
    paths.flatMap((path) => log.histories.get(path)?.withoutWaits ?? []),
  );
}

/** A run can have thousands of windows, which all need the same waits. */
const knownWaits = new WeakMap<readonly ProbeSecond[], readonly Wait[]>();

/**
 * Lists the waits of a flow in order. They do not overlap.
 * @param path A signal of the flow. For one pair of a matrix, only the waits of that pair count.
 */
export function listWaits(flow: Flow, log: SignalLog, path: string = ''): readonly Wait[] {
  const { seconds, loggedWaits } = flow;
  if (loggedWaits.length > 0) {
    // A matrix joins the waits of all pairs. `listStalls` has those that are outages.
    const spans = loggedWaits
      .filter(({ pairs }) => !path.endsWith(']') || pairs.includes(path))
      .flatMap(({ since, lengthNs, usualNs }) => {
        const span = { fromNs: since, toNs: since + lengthNs };
        // As in `classify`, packets that stay slow under a delay fault are only latency.
        return usualNs === undefined && log.hasOnlySlowLinks(span) ? [] : span;
      });
    const unknown = { startErrorNs: 0, endErrorNs: 0, latencyNs: 0, isStall: false, isOutage: false };
    return uniteSpans(spans).map((span) => ({ ...span, ...unknown }));
  }
  const waits =
    log.clientWaits?.get(flow.id) ?? knownWaits.get(seconds) ?? withoutRetransmissions(findWaits(flow, log), flow, log);
  knownWaits.set(seconds, waits);
  return waits;
}

/** Returns whether the requests of a flow waited out an outage at some time in a span. */
export function hasWaitedOutage(flow: Flow, span: TimeSpan, log: SignalLog): boolean {
  return listOverlapping(listWaits(flow, log), span).some(({ isOutage }) => isOutage);
}

/**
 * Returns the highest latency of a second, if it says how long a request is normally in flight. The time until an error
 * or until the end of an outage does not.
 */
export function findNormalLatencyNs(second: ProbeSecond, flow: Flow, log: SignalLog): number | undefined {
  const { since, errors, delayMaxNs } = second;
  if (errors !== undefined || typeof delayMaxNs !== 'number') return undefined;
  return hasWaitedOutage(flow, { fromNs: since, toNs: since + NS_PER_S + delayMaxNs }, log) ? undefined : delayMaxNs;
}

/** The latency of a flow before a silence. */
interface Earlier {
  readonly previousNs: number;
  readonly slowestNs: number;
  readonly jitterNs: number;
  /** Whether the previous answer of a session may have been a stall too. */
  readonly wasSlow: boolean;
}

/** "Usual latency" and "Slow answers": tells an outage from a wait that may be one. Returns undefined for latency. */
function classify(silence: Silence, earlier: Earlier, flow: Flow, log: SignalLog): 'outage' | 'slow' | undefined {
  const { fromNs, toNs, followsFailure, staysSlow } = silence;
  const { previousNs, slowestNs, jitterNs, wasSlow } = earlier;
  const { intervalNs } = flow;
  const waitedNs = toNs - fromNs - slowestNs;
  const prolongsFailure = followsFailure && !staysSlow && waitedNs > MIN_WAIT_RATIO * intervalNs;
  if (!prolongsFailure && !isWait(toNs - fromNs, previousNs, intervalNs, jitterNs)) return undefined;
  // In real time, a busy host delays the answers and the next requests together.
  if (flow.answered && listLoggedValues(flow.answered, silence).some(([, value]) => value === null)) return 'slow';
  if (prolongsFailure) return 'outage';
  if (log.hasOnlySlowLinks(silence)) return staysSlow && !followsFailure ? undefined : 'slow';
  const minOutageNs = getMinOutageWaitNs(intervalNs);
  if (waitedNs <= Math.max(Math.min(slowestNs, jitterNs), minOutageNs)) return 'slow';
  if (!staysSlow && !wasSlow) return 'outage';
  const outlastsFault = listFaultPeriods(log.times).some(
    (fault) =>
      fault.fromNs > fromNs - intervalNs - slowestNs && fault.toNs > fromNs && fault.toNs <= toNs + minOutageNs,
  );
  return outlastsFault ? 'outage' : 'slow';
}

function findWaits(flow: Flow, log: SignalLog): readonly Wait[] {
  const { seconds, intervalNs, isSession } = flow;
  // Most flows have no wait, and decoding all their requests takes time.
  const spreadNs =
    maxOf(seconds.map(({ delayMaxNs }) => delayMaxNs ?? 0)) -
    minOf(seconds.map(({ delayMinNs }) => delayMinNs ?? Infinity));
  if (spreadNs <= MIN_WAIT_RATIO * intervalNs) return [];
  const waits: Wait[] = [];
  /** The latest times to an answer, without outages. */
  const recentNs: number[] = [];
  let [previousNs, jitterNs, wasSlow] = [Infinity, Infinity, false];
  const mayWait = (delayNs: number, followsFailure: boolean): boolean =>
    previousNs === Infinity || followsFailure || isWait(delayNs, previousNs, intervalNs, jitterNs);
  for (const silence of readSilences(flow, mayWait)) {
    const [lengthNs, slowestNs] = [totalNs([silence]), recentNs.length > 0 ? maxOf(recentNs) : Infinity];
    const kind = classify(silence, { previousNs, slowestNs, jitterNs, wasSlow }, flow, log);
    if (kind !== undefined) {
      const sent = toWait(silence, Math.min(previousNs, slowestNs), flow, kind === 'outage');
      const wait = silence.followsFailure ? sent : moveToFault(sent, intervalNs, log);
      const fromNs = Math.max(wait.fromNs, waits.at(-1)?.toNs ?? -Infinity);
      if (wait.toNs > fromNs) waits.push({ ...wait, fromNs });
    }
    // A session sends one request at a time, so a series of stalls looks like a slow path.
    const mayRecur: boolean =
      isSession && kind !== undefined && lengthNs > getMinOutageWaitNs(intervalNs) && !log.hasOnlySlowLinks(silence);
    wasSlow = mayRecur && kind === 'slow';
    if (mayRecur) continue;
    // The first requests may have waited for the lab to start.
    const isUsual = kind !== 'outage' && previousNs < Infinity;
    previousNs = silence.fastestNs;
    if (isUsual && recentNs.push(lengthNs) > USUAL_LATENCY_SAMPLES) recentNs.shift();
    if (recentNs.length === USUAL_LATENCY_SAMPLES) jitterNs = getJitterNs(recentNs);
  }
  return waits;
}

const getStallsByPair = memoizeByIdentity((waits: readonly ProbeWait[]) =>
  Map.groupBy(
    waits.filter(({ usualNs }) => usualNs !== undefined),
    ({ pairs }) => pairs[0],
  ),
);

/** Lists the stalls that a matrix has logged for one pair, or for all pairs. They can overlap. */
function listStalls({ name }: SignalHistory, flow: Flow, log: SignalLog): readonly Wait[] {
  const byPair = getStallsByPair(flow.loggedWaits);
  const stalls = name.endsWith(']') ? (byPair.get(name) ?? []) : [...byPair.values()].flat();
  return stalls.map(({ since, lengthNs, usualNs = 0, pairs: [pair = ''] }) => {
    // The pair's signal can turn true slightly before the send time of this packet.
    const followsFailure = getSignalValueAt(log.histories.get(pair), since - SEND_TIME_ERROR_NS) === false;
    const span = { fromNs: since, toNs: since + lengthNs, slotNs: 0 };
    const silence = { ...span, lastNs: usualNs, fastestNs: usualNs, followsFailure, staysSlow: false };
    const earlier = { previousNs: usualNs, slowestNs: usualNs, jitterNs: Infinity, wasSlow: false };
    const kind = classify(silence, earlier, flow, log);
    return toWait(silence, usualNs, flow, kind === 'outage');
  });
}

/** A signal is dated by send time, so the usual latency is no part of a wait. */
function toWait({ fromNs, toNs, slotNs, lastNs }: Silence, latencyNs: number, flow: Flow, isOutage: boolean): Wait {
  // The fastest request stands for its slot, so the wait began up to one slot earlier, and ended up to one slot later.
  const halfSlotNs = slotNs / 2;
  return {
    fromNs: fromNs - SEND_TIME_ERROR_NS,
    toNs: toNs - latencyNs + halfSlotNs,
    startErrorNs: slotNs + getSessionGapNs(flow, latencyNs),
    endErrorNs: halfSlotNs + Math.round(delayErrorNs(lastNs)),
    latencyNs,
    isStall: isWait(lastNs, latencyNs, flow.intervalNs),
    isOutage,
  };
}

/** A session sends nothing while it waits for an answer, so on a slow path it samples less often than its rate says. */
function getSessionGapNs({ isSession, intervalNs }: Flow, latencyNs: number): number {
  return isSession && latencyNs > intervalNs ? latencyNs : 0;
}

/** "Cause before effect": on a slow path, requests that were in flight when a fault started have waited only since then. */
function moveToFault(wait: Wait, intervalNs: number, { times }: SignalLog): Wait {
  const { fromNs, toNs, latencyNs, isOutage } = wait;
  if (!isOutage || latencyNs <= intervalNs) return wait;
  const delaysNs = listFaultPeriods(times).map((fault) => fault.fromNs - fromNs);
  const shiftNs = minOf(delaysNs.filter((ns) => ns > 0 && ns <= latencyNs));
  return shiftNs === Infinity ? wait : { ...wait, fromNs: fromNs + shiftNs, toNs: toNs + shiftNs };
}
