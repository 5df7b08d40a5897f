import type { TimeSpan } from '../../../base/collections/time-span.ts';
import { getOrCreate } from '../../../base/collections/maps.ts';
import { findLastIndexAtOrBefore, partitionPoint } from '../../../base/collections/partition-point.ts';
import { formatRequestFailure } from '../../../plugins/probe/requests/failure.ts';
import type { RunEvent, SignalDeclared } from '../../../model/events/events.ts';
import type { SignalValue } from '../../../model/signal/expression.ts';
import {
  isIncomplete,
  isSameValue,
  toShownValue,
  type ReportedValue,
} from '../../../input/scenario/expression/incomplete-value.ts';
import { formatList } from '../../../base/text/format.ts';
import { overlapsAny, uniteSpans } from '../time-spans.ts';
import type { ClientOutages } from './client-outages.ts';

/**
 * The values of a signal (a named time series) over lab time: `values[i]` applies from `fromNs[i]` until
 * `fromNs[i + 1]`. Null means unknown. The value is also unknown before the first entry.
 */
export interface SignalHistory extends ValueHistory<SignalValue> {
  readonly name: string;
  readonly declared: SignalDeclared | null;
  /** Set if the subject of the signal never existed. It gives the reason. */
  readonly absence?: string;
  /** Set if a value was ever incomplete. It is the same history, with those values in place of null or an estimate. */
  readonly reported?: ValueHistory<ReportedValue>;
  /** Set if `withOutages` has added the waits of requests. It is the history that the probe logged. */
  readonly withoutWaits?: SignalHistory;
  /**
   * Set for the `outage` of a ledger's client. The first two histories replace each 0 with the shortest and the longest outage
   * that the requests can have missed. In the third, each slow answer is an outage.
   */
  readonly client?: ClientOutages &
    Readonly<Record<'withShortestUnseen' | 'withLongestUnseen' | 'withSlowAnswers', SignalHistory>>;
  /** By the time of a change, how far the true time can be from it, because the log rounds latencies. */
  readonly timeErrors?: ReadonlyMap<number, Readonly<Record<'earlierNs' | 'laterNs', number>>>;
}

interface ValueHistory<T> {
  readonly fromNs: readonly number[];
  readonly values: readonly T[];
}

export type SignalHistories = ReadonlyMap<string, SignalHistory>;

interface MutableSignalHistory {
  readonly name: string;
  declared: SignalDeclared | null;
  fromNs: number[];
  values: ReportedValue[];
  absence?: string;
}

/** A period in which a source, such as an observer or a probe, delivered no data. */
export interface SignalGap extends TimeSpan {
  readonly source: string;
}

/**
 * Builds the history of every signal of a run. An event with `since` backdates its value and replaces later values.
 * During a `gap` (lost records), the signals of the observer or probe with that name are unknown. If the source is
 * shared, such as the capture or netlink, the signals of all observers are unknown.
 */
export function buildSignalHistories(
  events: readonly RunEvent[],
  observers: ReadonlySet<string>,
  extraGaps: readonly SignalGap[] = [],
): SignalHistories {
  const histories = new Map<string, MutableSignalHistory>();
  const getHistory = (name: string): MutableSignalHistory =>
    getOrCreate(histories, name, () => ({ name, declared: null, fromNs: [], values: [] }));
  const gaps: SignalGap[] = [...extraGaps];
  for (const event of events) {
    if (event.type === 'signal-declared') {
      getHistory(event.signal).declared = event;
    } else if (event.type === 'signal') {
      setValueFrom(getHistory(event.signal), event.since ?? event.t, event.incomplete ?? event.value);
      if (event.absence !== undefined) getHistory(event.signal).absence = event.absence;
    } else if (event.type === 'gap') {
      gaps.push({ source: event.source, fromNs: event.since, toNs: event.t });
    }
  }
  for (const [source, ofSource] of Map.groupBy(gaps, (gap) => gap.source)) {
    const spans = uniteSpans(ofSource);
    for (const history of findDependentSignals(histories, source, observers))
      Object.assign(
        history,
        replaceValues(history, spans, () => null),
      );
  }
  return new Map([...histories].map(([name, history]) => [name, toSignalHistory(history)]));
}

export function toSignalHistory(reported: MutableSignalHistory): SignalHistory {
  if (!reported.values.some(isIncomplete)) return reported as SignalHistory;
  const history: MutableSignalHistory = { ...reported, fromNs: [], values: [] };
  reported.values.forEach((value, i) => appendValue(history, reported.fromNs[i]!, toShownValue(value)));
  return { ...(history as SignalHistory), reported };
}

/** Like `listLoggedValues`, but includes incomplete values. */
export function listReportedValues(
  history: SignalHistory | undefined,
  span: TimeSpan,
): readonly (readonly [atNs: number, value: ReportedValue])[] {
  return listLoggedValues(history?.reported ?? history, span);
}

/** Like `sliceHistory`, but includes incomplete values. */
export function sliceReportedHistory(history: SignalHistory | undefined, span: TimeSpan): ValueHistory<ReportedValue> {
  return sliceHistory<ReportedValue>(history?.reported ?? history, span);
}

/**
 * Keeps the values of signals whose subject never existed. A comparison of two labs needs them, because a session that
 * is missing from one lab is a difference.
 */
export function withoutAbsences(events: readonly RunEvent[]): readonly RunEvent[] {
  return events.filter((event) => event.type !== 'signal' || event.absence === undefined);
}

/** Returns the value at a given time. At the exact time of a change, returns the new value. */
export function getSignalValueAt<T>(history: ValueHistory<T> | undefined, atNs: number): T | null {
  if (history === undefined) return null;
  const index = findLastIndexAtOrBefore(history.fromNs, atNs);
  return index < 0 ? null : (history.values[index] ?? null);
}

/** Returns the timing precision of a signal, or 0 if the log does not declare it. */
export function getSignalResolutionNs(history: SignalHistory | undefined): number {
  return history?.declared?.resolutionNs ?? 0;
}

/** Returns the value at the start of a span and each later change in it, with the times from which they were logged. */
export function listLoggedValues<T>(
  history: ValueHistory<T> | undefined,
  span: TimeSpan,
): readonly (readonly [atNs: number, value: T | null])[] {
  const { fromNs, values } = sliceHistory(history, span);
  return fromNs.map((atNs, i) => [atNs, values[i] ?? null]);
}

/** Like `listLoggedValues`, but returns two lists, which is much faster for a long history. */
function sliceHistory<T>(history: ValueHistory<T> | undefined, { fromNs, toNs }: TimeSpan): ValueHistory<T | null> {
  const { fromNs: times = [], values = [] } = history ?? {};
  const first = findLastIndexAtOrBefore(times, fromNs);
  const end = Math.max(
    first + 1,
    partitionPoint(times, (ns) => ns >= toNs),
  );
  if (first >= 0) return { fromNs: times.slice(first, end), values: values.slice(first, end) };
  const unknown: (T | null)[] = [null];
  return { fromNs: [-Infinity].concat(times.slice(0, end)), values: unknown.concat(values.slice(0, end)) };
}

/** Returns the logged values of a signal in a span, for display. Verdicts use `readTruth` instead. */
export function getSignalIntervals(
  path: string,
  histories: SignalHistories,
  span: TimeSpan,
): readonly (TimeSpan & { readonly value: SignalValue })[] {
  const values = span.toNs > span.fromNs ? listLoggedValues(histories.get(path), span) : [];
  return values.map(([atNs, value], i) => ({
    fromNs: Math.max(atNs, span.fromNs),
    toNs: values[i + 1]?.[0] ?? span.toNs,
    value,
  }));
}

/**
 * Lists signals that had no value, for example 'web.latency (the last request of web failed: refused)'. A probe whose
 * requests all fail has no latency, but it reports the reason.
 * @param isProbe Needed because an observer may have a derived signal named `problem`.
 */
export function formatUnknownSignals(
  paths: readonly string[],
  histories: SignalHistories,
  toNs: number,
  isProbe: (id: string) => boolean,
): string {
  const texts = paths.map((path) => {
    const absence = histories.get(path)?.absence;
    if (absence !== undefined) return `${path} (${absence})`;
    const [source = ''] = path.split('.');
    const problem = getSignalValueAt(histories.get(`${source}.problem`), toNs);
    const hasProblem = isProbe(source) && typeof problem === 'string' && problem !== 'none';
    return hasProblem ? `${path} (the last request of ${source} ${formatRequestFailure({ problem })})` : path;
  });
  return formatList(texts);
}

function setValueFrom(history: MutableSignalHistory, fromNs: number, value: ReportedValue): void {
  while (history.fromNs.length > 0 && (history.fromNs.at(-1) ?? 0) >= fromNs) {
    history.fromNs.pop();
    history.values.pop();
  }
  appendValue(history, fromNs, value);
}

/** Appends a value, unless it repeats the last one. */
function appendValue(
  history: Pick<MutableSignalHistory, 'fromNs' | 'values'>,
  fromNs: number,
  value: ReportedValue,
): void {
  if (isSameValue(history.values.at(-1), value)) return;
  history.fromNs.push(fromNs);
  history.values.push(value);
}

function findDependentSignals(
  histories: ReadonlyMap<string, MutableSignalHistory>,
  source: string,
  observers: ReadonlySet<string>,
): readonly MutableSignalHistory[] {
  const all = [...histories.values()];
  const sourceSignals = all.filter((history) => getSignalOwner(history.name) === source);
  return sourceSignals.length > 0
    ? sourceSignals
    : all.filter((history) => observers.has(getSignalOwner(history.name)));
}

/** Returns the observer or probe of a signal, for example 'gw' for 'gw.masters'. */
export function getSignalOwner(signal: string): string {
  const end = signal.search(/[.[]/);
  return end === -1 ? signal : signal.slice(0, end);
}

/**
 * Returns the name under which a probe logs the packets behind a signal: 'ping' for 'ping.loss', and 'stream.tv' for
 * 'stream.tv.loss', which is about one of several receivers.
 */
export function getSignalFlow(signal: string): string {
  return (
    /^([^[]+)\.(?:ok|answered|loss|duplicates|(?:rtt|delay)(?:-max)?)$/u.exec(signal)?.[1] ?? getSignalOwner(signal)
  );
}

/**
 * Returns a history that has other values in some periods. They can change where the history does.
 * @param spans Sorted and disjoint.
 */
export function replaceValues<History extends ValueHistory<ReportedValue>>(
  history: History,
  spans: readonly TimeSpan[],
  getValue: (atNs: number) => SignalValue,
): History {
  const times = [...history.fromNs, ...spans.flatMap(({ fromNs, toNs }) => [fromNs, toNs])].sort((a, b) => a - b);
  const replaced: Pick<MutableSignalHistory, 'fromNs' | 'values'> = { fromNs: [], values: [] };
  for (const ns of times) {
    const isReplaced = overlapsAny(spans, { fromNs: ns, toNs: ns + 1 });
    appendValue(replaced, ns, isReplaced ? getValue(ns) : getSignalValueAt(history, ns));
  }
  return { ...history, ...replaced };
}
