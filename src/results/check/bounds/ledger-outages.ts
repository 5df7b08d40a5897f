/**
 * Applies the definition of an outage to each client of a ledger. The probe's own signals mix the requests of all
 * clients, so the answers to one client would hide the wait of another.
 */
import { maxOf, minOf, sumBy, unique } from '../../../base/collections/lists.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import type { ReportedValue } from '../../../input/scenario/expression/incomplete-value.ts';
import { NS_PER_S } from '../../../input/scenario/units.ts';
import type { SignalValue } from '../../../model/signal/expression.ts';
import type { LedgerRequestEvent } from '../../../plugins/ledger/ledger-log.ts';
import { instancePath } from '../../../plugins/observe/signal-path.ts';
import { encodeDelays } from '../../../plugins/probe/packets/delay-samples.ts';
import type { ClientOutages } from '../log/client-outages.ts';
import { getSignalResolutionNs, getSignalValueAt, toSignalHistory, type SignalHistory } from '../log/signal-history.ts';
import { listOverlapping, longestNs, subtract, totalNs, uniteSpans } from '../time-spans.ts';
import { readEpisodes } from './episodes.ts';
import { listWaits, withOutages } from './outages.ts';
import { getSignalTiming, withHistories, type SignalLog, type Wait } from './signal-log.ts';
import type { ProbeSecond } from '../../../model/events/wire-events.ts';

/**
 * Returns the log in which the `outage` signal of each client follows from its requests, and in which a ledger has the
 * waits of all its clients. Call it before `withOutages`.
 */
export function withLedgerOutages<Log extends SignalLog>(log: Log): Log {
  const histories: SignalHistory[] = [];
  const clientWaits = new Map<string, readonly Wait[]>();
  for (const [id, requests] of log.times.ready ? log.probes.ledgerRequests : []) {
    const waits = [...Map.groupBy(requests, ({ client }) => client)].flatMap(([client, own]) => {
      const logged = log.histories.get(instancePath(`${id}.outage`, client));
      if (logged === undefined) return [];
      const clientLog = withOutages(toClientLog(id, client, own, log));
      histories.push(toOutageHistory(logged, readClientOutages(`${id}.answered`, clientLog), log.times.endNs));
      const flow = getSignalTiming(`${id}.answered`, clientLog).probe;
      return flow === undefined ? [] : listWaits(flow, clientLog);
    });
    clientWaits.set(id, joinWaits(waits));
  }
  return { ...(withHistories(log, histories) ?? log), clientWaits };
}

/** Returns the log that the ledger would have written with this client alone. The requests are sorted by their start. */
function toClientLog(id: string, client: string, requests: readonly LedgerRequestEvent[], log: SignalLog): SignalLog {
  const name = `${id}.answered`;
  const [shared, told] = [name, instancePath(`${id}.told`, client)].map((path) => log.histories.get(path));
  const hasReadsBetweenWrites = new Set(requests.map(({ does }) => does === 'read')).size > 1;
  // A read between two writes does not show whether the client can write. It can only make the next write wait.
  let isServed = true;
  const results = requests.map(
    ({ does, told: outcome }) => (isServed = hasReadsBetweenWrites && does === 'read' ? isServed : outcome === 'acked'),
  );
  const own = { fromNs: requests.map(({ since }) => since), values: results };
  const getResult = (atNs: number): SignalValue => {
    const isAnswered = getSignalValueAt(shared, atNs);
    if (isAnswered === null) return null;
    // A client that is powered off sends nothing, and the ledger counts its requests as failed.
    if (getSignalValueAt(told, atNs) === null) return isAnswered === false ? false : null;
    return getSignalValueAt(own, atNs);
  };
  const changesNs = own.fromNs.filter((_, i) => results[i] !== results[i - 1]);
  const resolutionNs = getSignalResolutionNs(shared) * (hasReadsBetweenWrites ? 2 : 1);
  const answered: SignalHistory = {
    name,
    declared: shared?.declared ? { ...shared.declared, resolutionNs } : null,
    ...toChanges([...changesNs, ...(shared?.fromNs ?? []), ...(told?.fromNs ?? [])], getResult),
  };
  const latency = { name: `${id}.latency`, declared: null, fromNs: [], values: [] };
  return {
    ...log,
    histories: new Map([answered, latency].map((history) => [history.name, history])),
    probes: { ...log.probes, seconds: new Map([[id, toSeconds(id, requests, results)]]) },
  };
}

function toSeconds(
  probe: string,
  requests: readonly LedgerRequestEvent[],
  results: readonly boolean[],
): readonly ProbeSecond[] {
  const sent = requests.map(({ since, t }, i) => ({ sentNs: since, delayNs: results[i] ? t - since : null }));
  return [...Map.groupBy(sent, ({ sentNs }) => Math.floor(sentNs / NS_PER_S) * NS_PER_S)].map(([since, own]) => {
    const delays = own.flatMap(({ delayNs }) => delayNs ?? []);
    const hasAnswer = delays.length > 0;
    return {
      type: 'probe',
      probe,
      since,
      sent: own.length,
      received: delays.length,
      late: 0,
      delayMinNs: hasAnswer ? minOf(delays) : null,
      delayMeanNs: hasAnswer ? sumBy(delays, (ns) => ns) / delays.length : null,
      delayMaxNs: hasAnswer ? maxOf(delays) : null,
      ...encodeDelays(own.map(({ sentNs, delayNs }) => ({ offsetNs: sentNs - since, delayNs }))),
    };
  });
}

function readClientOutages(path: string, log: SignalLog): ClientOutages {
  const answered = { type: 'signal', path, offset: 0, length: 0 } as const;
  const { truth, waits, unseenBreaks } = readEpisodes(answered, false, { fromNs: 0, toNs: log.times.endNs }, log);
  const [certain, possible] = [subtract(truth.must, unseenBreaks), uniteSpans(truth.may, waits)];
  const outages = truth.seen.map(({ fromNs, toNs }) => ({
    fromNs,
    toNs,
    // A request has shown the outage, so it cannot vanish.
    minNs: Math.max(1, longestNs(listOverlapping(certain, { fromNs, toNs }))),
    maxNs: longestNs(listOverlapping(possible, { fromNs, toNs })),
  }));
  return {
    outages,
    possible,
    waits,
    unknown: truth.unknown,
    resolutionNs: getSignalResolutionNs(log.histories.get(path)),
  };
}

/** The logged values steered the run, and show only failed requests. They stay in place before the lab was ready. */
function toOutageHistory(logged: SignalHistory, client: ClientOutages, endNs: number): SignalHistory {
  const { outages, possible, waits, unknown, resolutionNs } = client;
  const edgesNs = [...outages, ...possible, ...waits, ...unknown].flatMap(({ fromNs, toNs }) => [fromNs, toNs]);
  const timesNs = [...logged.fromNs.filter((ns) => ns < 0), 0, ...edgesNs.filter((ns) => ns < endNs)];
  // The values change with the client's requests, and not once a second like the logged ones.
  const declared = logged.declared && { ...logged.declared, resolutionNs };
  const build = (getLength: (moment: TimeSpan) => ReportedValue): SignalHistory => {
    const changes = toChanges(timesNs, (atNs) => {
      const moment = { fromNs: atNs, toNs: atNs + 1 };
      if (atNs < 0) return getSignalValueAt(logged, atNs);
      return listOverlapping(unknown, moment).length > 0 ? null : getLength(moment);
    });
    return toSignalHistory({ name: logged.name, declared, ...changes });
  };
  const lengths = new Map(
    outages.map((outage) => [
      outage,
      { silent: [], min: outage.minNs, max: outage.maxNs, estimate: totalNs([outage]) },
    ]),
  );
  const findLength = (moment: TimeSpan): ReportedValue | undefined => {
    const [outage] = listOverlapping(outages, moment);
    return outage && lengths.get(outage);
  };
  const getUnseenNs = (moment: TimeSpan): number =>
    Math.max(resolutionNs - 1, longestNs(listOverlapping(possible, moment)));
  return {
    ...build((moment) => findLength(moment) ?? 0),
    client: {
      ...client,
      withShortestUnseen: build((moment) => findLength(moment) ?? 1),
      withLongestUnseen: build((moment) => findLength(moment) ?? getUnseenNs(moment)),
      withSlowAnswers: build((moment) => findLength(moment) ?? longestNs(listOverlapping(waits, moment))),
    },
  };
}

/** Evaluates a signal at these times, and keeps its changes. */
function toChanges<T>(timesNs: readonly number[], getValue: (atNs: number) => T): { fromNs: number[]; values: T[] } {
  const changes = unique(timesNs)
    .toSorted((a, b) => a - b)
    .map((atNs) => ({ atNs, value: getValue(atNs) }))
    .filter(({ value }, i, all) => i === 0 || value !== all[i - 1]?.value);
  return { fromNs: changes.map(({ atNs }) => atNs), values: changes.map(({ value }) => value) };
}

/** Returns the waits of several clients in order and without overlaps. An outage takes precedence over a slow answer. */
function joinWaits(waits: readonly Wait[]): readonly Wait[] {
  const outages = uniteWaits(waits.filter(({ isOutage }) => isOutage));
  const slow = uniteWaits(waits.filter(({ isOutage }) => !isOutage)).flatMap((wait) =>
    subtract([wait], listOverlapping(outages, wait)).map((span) => ({ ...wait, ...span })),
  );
  return [...outages, ...slow].sort((a, b) => a.fromNs - b.fromNs);
}

function uniteWaits(waits: readonly Wait[]): readonly Wait[] {
  const united: Wait[] = [];
  for (const wait of waits.toSorted((a, b) => a.fromNs - b.fromNs)) {
    const last = united.at(-1);
    if (last === undefined || last.toNs <= wait.fromNs) united.push(wait);
    else if (last.toNs < wait.toNs)
      united[united.length - 1] = { ...wait, fromNs: last.fromNs, startErrorNs: last.startErrorNs };
  }
  return united;
}
