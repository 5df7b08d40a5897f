/** What the probes would have logged if the computation that the warp clock missed had taken its time. */
import { maxOf, sumBy, unique } from '../../../base/collections/lists.ts';
import { getOrCreate, memoizeByIdentity } from '../../../base/collections/maps.ts';
import { findLastIndexAtOrBefore, partitionPoint } from '../../../base/collections/partition-point.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import { isIncomplete } from '../../../input/scenario/expression/incomplete-value.ts';
import { NS_PER_S } from '../../../input/scenario/units.ts';
import type { Computation } from '../../../model/events/host-events.ts';
import type { SignalValue } from '../../../model/signal/expression.ts';
import { delayErrorNs, encodeDelays } from '../../../plugins/probe/packets/delay-samples.ts';
import type { CheckContext } from '../check-context.ts';
import { decodeRequests, isAnswer, type Answer } from '../log/probe-log.ts';
import { getSignalFlow, getSignalOwner, toSignalHistory, type SignalHistory } from '../log/signal-history.ts';
import { listOverlapping, overlapsAny, totalNs, uniteSpans } from '../time-spans.ts';
import { getLongestBacklogNs, listBacklogs, selectComputations } from './missed-computation.ts';
import { getSignalTiming, withHistories, type Flow } from './signal-log.ts';
import type { ProbeSecond } from '../../../model/events/wire-events.ts';

interface SlowerFlow {
  readonly seconds: readonly ProbeSecond[];
  readonly changedSeconds: readonly ProbeSecond[];
  /** The send times of the requests that would have failed, although they succeeded. */
  readonly failuresNs: readonly number[];
}

/** All checks and measures of a run share the flows, by their ID. */
const getSlowerFlows = memoizeByIdentity<CheckContext, Map<string, SlowerFlow>>(() => new Map());

/**
 * Returns the logs in which computation takes its time, as far as it affects these signals. One lengthens the outages of
 * any condition, and the other changes the requests of probes. A single log would count the same time twice.
 */
export function listSlowerLogs(paths: readonly string[], context: CheckContext): readonly CheckContext[] {
  const { computations = [] } = context;
  if (computations.length === 0) return [];
  const flows = new Map(
    unique(paths.map(getSignalFlow)).flatMap((id) => {
      const flow = getSignalTiming(`${id}.answered`, context).probe;
      if (flow === undefined) return [];
      return [[id, getOrCreate(getSlowerFlows(context), id, () => slowDown(flow, computations, context))] as const];
    }),
  );
  const histories = paths.flatMap((path) => {
    const history = context.histories.get(path);
    if (history === undefined) return [];
    const change = (each: SignalHistory): SignalHistory => changeHistory(each, flows.get(getSignalFlow(path)), context);
    return { ...change(history), ...(history.withoutWaits && { withoutWaits: change(history.withoutWaits) }) };
  });
  const seconds = new Map([...context.probes.seconds, ...[...flows].map(([id, flow]) => [id, flow.seconds] as const)]);
  return [
    { ...context, countedComputations: computations },
    { ...(withHistories(context, histories) ?? context), probes: { ...context.probes, seconds } },
  ];
}

/** A request fails in the time that an outage is longer, and if it waits for a computation until its timeout. */
function slowDown(flow: Flow, computations: readonly Computation[], context: CheckContext): SlowerFlow {
  const extensions = uniteSpans(
    listFailures(flow).flatMap(({ fromNs, toNs }) => {
      const missedNs = getLongestBacklogNs(selectComputations(computations, { fromNs, toNs }));
      return missedNs > 0 ? { fromNs: toNs, toNs: toNs + missedNs } : [];
    }),
  );
  // The kernel answers packets, and computes nothing.
  const delaying = flow.sendsPackets ? [] : computations;
  const blocked = uniteSpans(listBacklogs(delaying.filter((each) => isServerOf(flow, each, context))));
  const getDelayNs = ({ sentNs, slotNs, delayNs }: Answer): number | 'late' | null => {
    const sent = { fromNs: sentNs, toNs: sentNs + 1 };
    if (overlapsAny(extensions, sent)) return null;
    const pending = { fromNs: sentNs, toNs: sentNs + slotNs + delayNs + delayErrorNs(delayNs) };
    const freeNs = blocked[partitionPoint(blocked, ({ fromNs }) => fromNs > sentNs) - 1]?.toNs ?? 0;
    const addedNs = Math.max(freeNs - sentNs, getLongestBacklogNs(selectComputations(delaying, pending)));
    return addedNs > 0 && delayNs + addedNs > flow.timeoutNs ? 'late' : delayNs + addedNs;
  };
  const failuresNs: number[] = [];
  const seconds = flow.seconds.map((second) => {
    const span = { fromNs: second.since, toNs: second.since + NS_PER_S + flow.timeoutNs };
    const isAffected = overlapsAny(extensions, span) || overlapsAny(blocked, span);
    if (!isAffected && selectComputations(delaying, span).length === 0) return second;
    let { late } = second;
    const requests = decodeRequests(second).flatMap((request) => {
      const slower = isAnswer(request) ? getDelayNs(request) : null;
      // A latency counts a late request, but not a lost one.
      if (slower === 'late') late += request.count;
      const delayNs = slower === 'late' ? null : slower;
      const copies = Array.from({ length: request.count }, () => request.sentNs);
      if (isAnswer(request) && delayNs === null) failuresNs.push(...copies);
      return copies.map((sentNs) => ({ ...request, offsetNs: sentNs - second.since, delayNs }));
    });
    const delays = requests.flatMap(({ delayNs }) => delayNs ?? []);
    const latencies = { delayMeanNs: sumBy(delays, (ns) => ns) / delays.length, delayMaxNs: maxOf(delays) };
    return { ...second, ...encodeDelays(requests), received: delays.length, late, ...(delays.length > 0 && latencies) };
  });
  return { seconds, changedSeconds: seconds.filter((second, i) => second !== flow.seconds[i]), failuresNs };
}

/** A request that only waited does not fail if its outage is longer. */
function listFailures({ succeeded }: Flow): readonly TimeSpan[] {
  const { fromNs = [], values = [] } = succeeded ?? {};
  return fromNs.slice(1).flatMap((toNs, i) => (values[i] === false ? { fromNs: fromNs[i]!, toNs } : []));
}

/** An address does not tell the node, so the port decides unless the probe names another node. */
function isServerOf({ id }: Flow, { hostname, ports }: Computation, { sources, nodeNames }: CheckContext): boolean {
  const server = sources.get(getSignalOwner(id))?.server;
  if (server === undefined || !ports.includes(server.port)) return false;
  return server.to === hostname || !nodeNames.has(hostname) || !nodeNames.has(String(server.to));
}

function changeHistory(history: SignalHistory, flow: SlowerFlow | undefined, context: CheckContext): SignalHistory {
  const { kind, lagNs, probe } = getSignalTiming(history.name, context);
  if (kind === 'outage') return lengthenOutages(history, context.computations ?? []);
  if (flow === undefined || probe === undefined) return history;
  const { changedSeconds, failuresNs } = flow;
  const failures = uniteSpans(failuresNs.map((fromNs) => ({ fromNs, toNs: fromNs + probe.intervalNs })));
  if (kind === 'answered' || kind === 'problem' || kind === 'ok') {
    // An `ok` with a threshold certainly turns false only if its whole window fails.
    const spans = failures.filter((span) => totalNs([span]) >= lagNs);
    const timesNs = spans.flatMap(({ fromNs, toNs }) => [fromNs, toNs]);
    const isFailing = (atNs: number): boolean => listOverlapping(spans, { fromNs: atNs, toNs: atNs + 1 }).length > 0;
    return mapHistory(history, timesNs, (value, atNs) => (isFailing(atNs) ? kind === 'problem' && 'timeout' : value));
  }
  if (kind === 'loss') return raiseSeconds(history, changedSeconds, ({ sent, received }) => 1 - received / sent);
  if (kind === 'mean-latency') return raiseSeconds(history, changedSeconds, ({ delayMeanNs }) => delayMeanNs ?? 0);
  if (kind === 'max-latency') return raiseSeconds(history, changedSeconds, ({ delayMaxNs }) => delayMaxNs ?? 0);
  if (history.name !== `${probe.id}.failed`) return history;
  return mapHistory(history, failuresNs, (value, atNs) =>
    typeof value === 'number' ? value + partitionPoint(failuresNs, (ns) => ns > atNs) : value,
  );
}

/** Maps the values of a history, which can then also change at these times. */
function mapHistory(
  history: SignalHistory,
  timesNs: readonly number[],
  map: (value: SignalValue, atNs: number) => SignalValue,
): SignalHistory {
  const changes = unique([...history.fromNs, ...timesNs])
    .sort((a, b) => a - b)
    .map((atNs) => ({ atNs, value: map(history.values[findLastIndexAtOrBefore(history.fromNs, atNs)] ?? null, atNs) }))
    .filter(({ value }, i, all) => value !== all[i - 1]?.value);
  return { ...history, fromNs: changes.map(({ atNs }) => atNs), values: changes.map(({ value }) => value) };
}

/** The summary of a second is logged at its end. */
function raiseSeconds(
  history: SignalHistory,
  seconds: readonly ProbeSecond[],
  summarize: (second: ProbeSecond) => number,
): SignalHistory {
  const raised = new Map(seconds.map((second) => [second.since + NS_PER_S, summarize(second)]));
  const timesNs = [...raised.keys()].flatMap((ns) => [ns, ns + NS_PER_S]);
  return mapHistory(history, timesNs, (value, atNs) =>
    typeof value === 'number' ? Math.max(value, raised.get(atNs) ?? 0) : value,
  );
}

/** During an outage, a ledger's signal has the length of that outage. */
function lengthenOutages(history: SignalHistory, computations: readonly Computation[]): SignalHistory {
  const { name, declared } = history;
  const { fromNs, values } = history.reported ?? history;
  const lengthened = values.map((value, i) => {
    if (!isIncomplete(value)) return value;
    const { min = 0, max = Infinity, estimate = 0 } = value;
    const span = { fromNs: fromNs[i]!, toNs: fromNs[i]! + estimate };
    const addedNs = getLongestBacklogNs(selectComputations(computations, span));
    return { ...value, min: min + addedNs, max: max + addedNs, estimate: estimate + addedNs };
  });
  return { ...history, ...toSignalHistory({ name, declared, fromNs: [...fromNs], values: lengthened }) };
}
