import { maxOf } from '../../../base/collections/lists.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import type { RunEvent } from '../../../model/events/events.ts';
import type { Computation } from '../../../model/events/host-events.ts';
import type { ProbeSecond, ProbeWait } from '../../../model/events/wire-events.ts';
import { selectEvents } from '../../../model/events/select-events.ts';
import { isAverageKind, summarizesRequests, type TimingKind } from '../../../model/signal/signal-timing.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import type { Expression } from '../../../model/signal/expression.ts';
import { getSignalPaths } from '../../../input/scenario/expression/evaluate.ts';
import { isMap } from '../../../base/collections/is-map.ts';
import { NS_PER_S } from '../../../input/scenario/units.ts';
import { getDefaultHttpPort } from '../../../plugins/probe/http/http-request.ts';
import { findOldTiming } from '../log/old-timings.ts';
import type { ProbeLog } from '../log/probe-log.ts';
import type { RunTimes } from '../log/run-times.ts';
import {
  getSignalFlow,
  getSignalOwner,
  getSignalResolutionNs,
  type SignalHistories,
  type SignalHistory,
} from '../log/signal-history.ts';
import { getSampledPaths } from './earlier-terms.ts';

/** The records of a run from which the possible values of its signals follow. */
export interface SignalLog {
  readonly histories: SignalHistories;
  readonly times: RunTimes;
  readonly probes: ProbeLog;
  /** The observers and probes, by ID. */
  readonly sources: ReadonlyMap<string, SignalSource>;
  /** The longest time that the permanent delays of all links can add to one packet. */
  readonly linkDelayNs: number;
  /** Whether a delay or a rate limit was active in a period, and no other fault. */
  readonly hasOnlySlowLinks: (period: TimeSpan) => boolean;
  readonly randomLoss: RandomLoss;
  /** By ledger, the waits of all its clients. */
  readonly clientWaits?: ReadonlyMap<string, readonly Wait[]>;
  /** If set, every slow answer counts as an outage. */
  readonly countsSlowAnswers?: boolean;
  /** If set, the outages in which these computations lie are longer by their time. */
  readonly countedComputations?: readonly Computation[];
}

/** A period in which requests waited, and no answer arrived. */
export interface Wait extends TimeSpan {
  /** The log rounds its times. The start can be this much earlier, and the end this much earlier or later. */
  readonly startErrorNs: number;
  readonly endErrorNs: number;
  /** The usual latency. The answer arrived this long after the end of the period. */
  readonly latencyNs: number;
  /** The answer that ended the wait had waited too. Otherwise, only some requests may have been slow. */
  readonly isStall: boolean;
  /** False for a slow answer, which may be an outage or only latency. */
  readonly isOutage: boolean;
}

/** The light random loss of a run. */
export interface RandomLoss {
  /** The highest share of its round trips that a flow can lose to it. */
  readonly maxRatio: number;
  /** Whether the links had this loss in a period, and no other step was active in or just before it. */
  readonly isOnlyFault: (period: TimeSpan) => boolean;
  /** The same, but a step that removes something counts only just after it starts or ends. */
  readonly isOnlyDisturbance: (period: TimeSpan) => boolean;
}

export interface SignalSource {
  readonly kind: string;
  /** The key with which a scenario sets the time between an observer's samples. */
  readonly intervalKey?: string | undefined;
  /** Set for a probe. `okWindowNs` is the length of the trailing window of its `ok` signal. */
  readonly probe?: { readonly timeoutNs: number; readonly okWindowNs: number; readonly flowCount?: number };
  /** Set for a probe that connects to a known TCP port. */
  readonly server?: { readonly to: unknown; readonly port: number };
  /** The extra polls. Each one sampled `signal`, or all signals, at or after `since`, and had its results by `t`. */
  readonly polls: readonly { readonly since: number; readonly t: number; readonly signal?: string | undefined }[];
  /** The reasons that an observer gave for unknown signals, each with the time at which it first applied. */
  readonly unknownReasons?: readonly { readonly t: number; readonly reason: string }[];
}

/** The packets or requests of a probe, or those to one of its receivers. */
export interface Flow {
  readonly id: string;
  readonly timeoutNs: number;
  /** The time between two requests. */
  readonly intervalNs: number;
  /** A late packet is still noticed, while a request is given up at its timeout. */
  readonly sendsPackets: boolean;
  /** Whether requests share a connection, and are sent one at a time. */
  readonly isSession: boolean;
  /** With the parameter `flows`, a request in the log is a round of this many. */
  readonly flowCount: number;
  readonly seconds: readonly ProbeSecond[];
  readonly lateSeconds: ReadonlyMap<number, number>;
  readonly loggedWaits: readonly ProbeWait[];
  readonly ledgerTimeouts: readonly TimeSpan[];
  readonly answered: SignalHistory | undefined;
  /** Like `answered`, but false only for the requests that failed, and not for those that waited out an outage. */
  readonly succeeded: SignalHistory | undefined;
  readonly problem: SignalHistory | undefined;
}

/** How the logged times of a signal relate to the times of real events. */
export interface SignalTiming {
  readonly kind: TimingKind | undefined;
  /** The longest time between two samples. */
  readonly resolutionNs: number;
  /** How long the signal can still show an earlier state, because it summarizes a trailing window. */
  readonly lagNs: number;
  /** Set for the signals of a probe. They refer to the send time of a request. */
  readonly probe: Flow | undefined;
  /** Set if each value describes a period of `overNs`. The value is logged `loggedAfterNs` after that period starts. */
  readonly average: { readonly overNs: number; readonly loggedAfterNs: number } | undefined;
  /** Whether a per-second signal describes a single request, because its probe sends at most one a second. */
  readonly isSingleRequest: boolean;
}

export function listSignalSources(
  { observers, probes }: Pick<Plan, 'observers' | 'probes'>,
  events: readonly RunEvent[],
): ReadonlyMap<string, SignalSource> {
  const polls = Map.groupBy(selectEvents(events, 'polled'), ({ source }) => source);
  const notices = selectEvents(events, 'notice');
  const sources = new Map<string, SignalSource>();
  for (const { id, kind, params } of observers) {
    const intervalKey = ['poll', 'every'].find((key) => isMap(params) && key in params);
    const unknownReasons = notices.flatMap(({ t, unknown }) => (unknown?.source === id ? { t, ...unknown } : []));
    sources.set(id, { kind, intervalKey, polls: polls.get(id) ?? [], unknownReasons });
  }
  for (const { id, kind, params, ok } of probes) {
    const timeoutNs = isMap(params) && typeof params['timeout'] === 'number' ? params['timeout'] : 0;
    const flowCount = isMap(params) && typeof params['flows'] === 'number' ? params['flows'] : 1;
    const probe = { timeoutNs, okWindowNs: ok.windowNs, flowCount };
    sources.set(id, { kind, polls: polls.get(id) ?? [], probe, ...findServer(kind, params) });
  }
  return sources;
}

function findServer(kind: string, params: unknown): Pick<SignalSource, 'server'> {
  if (!['http', 'tcp'].includes(kind) || !isMap(params)) return {};
  const { to, port = kind === 'http' ? getDefaultHttpPort(params) : undefined } = params;
  return typeof port === 'number' ? { server: { to, port } } : {};
}

const NO_SECONDS: ReadonlyMap<number, number> = new Map();

export function getSignalTiming(path: string, log: SignalLog): SignalTiming {
  const id = getSignalFlow(path);
  const history = log.histories.get(path);
  const resolutionNs = getSignalResolutionNs(history);
  const source = log.sources.get(getSignalOwner(path));
  const kind = history?.declared?.timing ?? findOldTiming(source?.kind ?? '', path.slice(id.length));
  const probe = source?.probe && getFlow(id, source.probe, resolutionNs, log);
  const isAverage = isAverageKind(kind, probe?.intervalNs ?? 0);
  const average =
    kind === 'rate' ? { overNs: resolutionNs, loggedAfterNs: 0 } : { overNs: NS_PER_S, loggedAfterNs: NS_PER_S };
  return {
    kind,
    resolutionNs,
    lagNs: kind === 'ok' ? (source?.probe?.okWindowNs ?? 0) : 0,
    probe,
    average: isAverage ? average : undefined,
    isSingleRequest: summarizesRequests(kind) && !isAverage,
  };
}

function getFlow(
  id: string,
  { timeoutNs, flowCount = 1 }: NonNullable<SignalSource['probe']>,
  resolutionNs: number,
  { histories, probes, sources }: SignalLog,
): Flow {
  const answered = histories.get(`${id}.answered`);
  const sendsPackets = !histories.has(`${id}.latency`);
  return {
    id,
    timeoutNs,
    intervalNs: answered?.declared?.resolutionNs ?? resolutionNs,
    sendsPackets,
    flowCount,
    isSession: histories.has(`${id}.session`) || sources.get(id)?.kind === 'ledger',
    seconds: probes.seconds.get(id) ?? [],
    lateSeconds: (sendsPackets ? probes.lateSeconds.get(id) : undefined) ?? NO_SECONDS,
    loggedWaits: probes.waits.get(id) ?? [],
    ledgerTimeouts: probes.ledgerTimeouts.get(id) ?? [],
    answered,
    succeeded: answered?.withoutWaits ?? answered,
    problem: histories.get(`${id}.problem`),
  };
}

export function listFlows(expression: Expression, log: SignalLog): readonly Flow[] {
  const flows = getSampledPaths(expression).flatMap((path) => getSignalTiming(path, log).probe ?? []);
  return [...new Map(flows.map((flow) => [flow.id, flow])).values()];
}

/** Returns whether a signal is true for each request that succeeded, and false for each one that failed. */
export function isRequestResult({ kind, lagNs }: SignalTiming): boolean {
  return kind === 'answered' || (kind === 'ok' && lagNs === 0);
}

/** Returns the length of the longest state that no sample of an expression would show. A rate counts every event. */
export function getSampleGapNs(expression: Expression, log: SignalLog): number {
  return getSlowestNs(expression, log, ({ kind, probe, resolutionNs }) =>
    kind === 'rate' ? 0 : (probe?.intervalNs ?? resolutionNs) - 1,
  );
}

/** Returns the highest value of a timing property among the signals of an expression, or 0 if it has no signal. */
export function getSlowestNs(
  expression: Expression,
  log: SignalLog,
  select: (timing: SignalTiming) => number = ({ resolutionNs }) => resolutionNs,
): number {
  return Math.max(0, maxOf(getSignalPaths(expression).map((path) => select(getSignalTiming(path, log)))));
}

/** Returns how long an expression can still show its old value after a change, such as the start of a fault. */
export function getStalenessNs(expression: Expression, log: SignalLog): number {
  return getSlowestNs(expression, log, ({ resolutionNs, lagNs }) => Math.max(resolutionNs, lagNs));
}

export function listPolls(path: string, { sources }: SignalLog): SignalSource['polls'] {
  return sources.get(getSignalOwner(path))?.polls.filter(({ signal = path }) => signal === path) ?? [];
}

/** Returns the extra poll with which the observation of a signal ended, if there was one. */
export function findFinalPoll(path: string, log: SignalLog): SignalSource['polls'][number] | undefined {
  return listPolls(path, log).find(({ since }) => since >= log.times.endNs);
}

/** Returns the log with these histories replaced, or undefined if there are none. */
export function withHistories<Log extends SignalLog>(log: Log, changed: readonly SignalHistory[]): Log | undefined {
  if (changed.length === 0) return undefined;
  return { ...log, histories: new Map([...log.histories, ...changed.map((each) => [each.name, each] as const)]) };
}
