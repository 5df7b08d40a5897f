import { groupBy } from '../../collections/group-by.ts';
import { maxOf } from '../../collections/lists.ts';
import type { RunEvent } from '../../events/events.ts';
import { isSingleRequestSignal, PER_SECOND_SIGNAL, TRAFFIC_RATE_SIGNAL } from '../../plan/checks/averages.ts';
import type { Plan } from '../../plan/plan.ts';
import type { Expression } from '../../scenario/expression/ast.ts';
import { getSignalPaths } from '../../scenario/expression/evaluate.ts';
import { isMap } from '../../scenario/is-map.ts';
import { NS_PER_S } from '../../scenario/units.ts';
import type { ProbeLog } from '../log/probe-log.ts';
import type { RunTimes } from '../log/run-times.ts';
import { getSignalFlow, getSignalOwner, getSignalResolutionNs, type SignalHistories } from '../log/signal-history.ts';

/** The records of a run from which the possible values of its signals follow. */
export interface SignalLog {
  readonly histories: SignalHistories;
  readonly times: RunTimes;
  readonly probes: ProbeLog;
  /** The observers and probes, by ID. */
  readonly sources: ReadonlyMap<string, SignalSource>;
}

export interface SignalSource {
  readonly kind: string;
  /** Set for a probe. `okWindowNs` is the length of the trailing window of its `ok` signal. */
  readonly probe?: { readonly timeoutNs: number; readonly okWindowNs: number };
  /** The extra polls. Each one sampled `signal`, or all signals, at or after `since`, and had its results by `t`. */
  readonly polls: readonly { readonly since: number; readonly t: number; readonly signal?: string | undefined }[];
}

/** How the logged times of a signal relate to the times of real events. */
export interface SignalTiming {
  /** The longest time between two samples. */
  readonly resolutionNs: number;
  /** How long the signal can still show an earlier state, because it summarizes a trailing window. */
  readonly lagNs: number;
  /** Set for the signals of a probe. They refer to the send time of a request, and `intervalNs` separates two requests. */
  readonly probe?: { readonly id: string; readonly timeoutNs: number; readonly intervalNs: number } | undefined;
  /** Set if each value describes a period of `overNs`. The value is logged `loggedAfterNs` after that period starts. */
  readonly average?: { readonly overNs: number; readonly loggedAfterNs: number } | undefined;
  /** Whether a per-second signal describes a single request, because its probe sends at most one a second. */
  readonly isSingleRequest?: boolean;
}

export function listSignalSources(
  { observers, probes }: Pick<Plan, 'observers' | 'probes'>,
  events: readonly RunEvent[],
): ReadonlyMap<string, SignalSource> {
  const polls = groupBy(
    events.filter((event) => event.type === 'polled'),
    ({ source }) => source,
  );
  const sources = new Map<string, SignalSource>();
  for (const { id, kind } of observers) sources.set(id, { kind, polls: polls.get(id) ?? [] });
  for (const { id, kind, params, ok } of probes) {
    const timeoutNs = isMap(params) && typeof params['timeout'] === 'number' ? params['timeout'] : 0;
    sources.set(id, { kind, polls: polls.get(id) ?? [], probe: { timeoutNs, okWindowNs: ok.windowNs } });
  }
  return sources;
}

export const LATENCY_SIGNAL = /^[^[]+\.(?:rtt|delay|latency)(?:-max)?$/u;

export function getSignalTiming(path: string, { histories, sources }: SignalLog): SignalTiming {
  const id = getSignalFlow(path);
  const name = path.slice(id.length);
  const resolutionNs = getSignalResolutionNs(histories.get(path));
  const { kind, probe } = sources.get(getSignalOwner(path)) ?? {};
  if (probe === undefined) {
    const isRate = kind === 'traffic' && TRAFFIC_RATE_SIGNAL.test(name);
    return { resolutionNs, lagNs: 0, average: isRate ? { overNs: resolutionNs, loggedAfterNs: 0 } : undefined };
  }
  const intervalNs = histories.get(`${id}.answered`)?.declared?.resolutionNs ?? resolutionNs;
  const isPerSecond = PER_SECOND_SIGNAL.test(name);
  const isSingleRequest = isSingleRequestSignal(name, intervalNs);
  return {
    resolutionNs,
    // All signals of a matrix are computed from the `ok` of its pairs.
    lagNs: name === '.ok' || kind === 'matrix' ? probe.okWindowNs : 0,
    probe: { id, timeoutNs: probe.timeoutNs, intervalNs },
    average: isPerSecond && !isSingleRequest ? { overNs: NS_PER_S, loggedAfterNs: NS_PER_S } : undefined,
    isSingleRequest,
  };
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
