import { increment } from '../../../base/collections/maps.ts';
import { partitionPoint } from '../../../base/collections/partition-point.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import type { LedgerRequestEvent } from '../../../plugins/ledger/ledger-log.ts';
import { decodeDelays, type DelaySample } from '../../../plugins/probe/packets/delay-samples.ts';
import { NS_PER_S } from '../../../input/scenario/units.ts';
import type { DatabaseProblemEvent } from '../../../model/events/ledger-events.ts';
import type { RunEvent } from '../../../model/events/events.ts';
import type { ProbeSecond, ProbeWait, RequestFailed } from '../../../model/events/wire-events.ts';
import { selectEvents } from '../../../model/events/select-events.ts';

/** The one-second result buckets and the request failures of all probes, keyed by probe name and in time order. */
export interface ProbeLog {
  readonly seconds: ReadonlyMap<string, readonly ProbeSecond[]>;
  readonly failures: ReadonlyMap<string, readonly RequestFailed[]>;
  /** By the start of each second, the number of its packets that arrived so late that the bucket does not count them. */
  readonly lateSeconds: ReadonlyMap<string, ReadonlyMap<number, number>>;
  readonly waits: ReadonlyMap<string, readonly ProbeWait[]>;
  /** The requests of each ledger, sorted by their start. */
  readonly ledgerRequests: ReadonlyMap<string, readonly LedgerRequestEvent[]>;
  /** The requests of each ledger that timed out, sorted by their start. */
  readonly ledgerTimeouts: ReadonlyMap<string, readonly TimeSpan[]>;
  readonly ledgerProblems: readonly DatabaseProblemEvent[];
}

export function buildProbeLog(events: readonly RunEvent[]): ProbeLog {
  // The buckets that are still open at the end of the run can be logged before the one that precedes them.
  const buckets = selectEvents(events, 'probe').toSorted((a, b) => a.since - b.since);
  const failures = selectEvents(events, 'request-failed');
  const timeouts = Map.groupBy(
    failures.filter(({ problem }) => problem === 'timeout'),
    ({ probe }) => probe,
  );
  const waits = selectEvents(events, 'probe-wait');
  const ledgerRequests = selectEvents(events, 'store-request').toSorted((a, b) => a.since - b.since);
  const ledgerTimeouts = ledgerRequests
    .filter(({ problem }) => problem === 'timeout')
    .map(({ ledger, since, t }) => ({ ledger, fromNs: since, toNs: t }));
  return {
    seconds: Map.groupBy(buckets, ({ probe }) => probe),
    failures: Map.groupBy(failures, ({ probe }) => probe),
    lateSeconds: new Map([...timeouts].map(([probe, all]) => [probe, countBySecond(all)])),
    waits: Map.groupBy(waits, ({ probe }) => probe),
    ledgerRequests: Map.groupBy(ledgerRequests, ({ ledger }) => ledger),
    ledgerTimeouts: Map.groupBy(ledgerTimeouts, ({ ledger }) => ledger),
    ledgerProblems: selectEvents(events, 'store-problem'),
  };
}

function countBySecond(failures: readonly RequestFailed[]): ReadonlyMap<number, number> {
  const counts = new Map<number, number>();
  for (const { since, count } of failures) increment(counts, since, count);
  return counts;
}

/** Returns the one-second buckets that overlap a span. */
export function listSeconds(buckets: readonly ProbeSecond[], { fromNs, toNs }: TimeSpan): readonly ProbeSecond[] {
  const first = partitionPoint(buckets, ({ since }) => since + NS_PER_S > fromNs);
  const end = partitionPoint(buckets, ({ since }) => since >= toNs);
  return buckets.slice(first, end);
}

/** The log rounds the send times of individual requests to this precision. */
export const SEND_TIME_ERROR_NS = 1000;

/** `count` packets or requests with the same result. They were sent at `sentNs`, or up to `slotNs` later. */
export interface SentRequest extends Omit<DelaySample, 'offsetNs'> {
  readonly sentNs: number;
  readonly slotNs: number;
}

/** A request that succeeded. */
export type Answer = SentRequest & { readonly delayNs: number };

export const isAnswer = (request: SentRequest): request is Answer => request.delayNs !== null;
/** Returns the latency of a complete response, which may be an error. Returns null if there was none in time. */
export const getLatencyNs = ({ delayNs, errorNs }: Omit<DelaySample, 'offsetNs'>): number | null =>
  delayNs ?? errorNs ?? null;
export const getArrivalNs = ({ sentNs, delayNs }: Answer): number => sentNs + delayNs;

export function decodeRequests(bucket: ProbeSecond): readonly SentRequest[] {
  const { since, delays = '', delaySlotNs: slotNs = 0 } = bucket;
  return decodeDelays(delays, bucket).map(({ offsetNs, ...result }) => ({
    sentNs: since + offsetNs,
    slotNs,
    ...result,
  }));
}

/** Yields the requests that may have been sent in a span, in order. */
export function* readRequests(buckets: readonly ProbeSecond[], { fromNs, toNs }: TimeSpan): Iterable<SentRequest> {
  // A request can start shortly before the start of its one-second bucket, so also read the bucket after the span.
  for (const bucket of listSeconds(buckets, { fromNs, toNs: toNs + NS_PER_S })) {
    yield* decodeRequests(bucket).filter(
      ({ sentNs, slotNs }) => sentNs + Math.max(1, slotNs) > fromNs && sentNs < toNs,
    );
  }
}

/** Like `readRequests`, for a short span. */
export function listRequests(buckets: readonly ProbeSecond[], span: TimeSpan): readonly SentRequest[] {
  return [...readRequests(buckets, span)];
}

/** Returns the extra requests that sampled short faults in a span. No other function includes them. */
export function listExtraRequests(buckets: readonly ProbeSecond[], span: TimeSpan): readonly SentRequest[] {
  const extras = listSeconds(buckets, { ...span, toNs: span.toNs + NS_PER_S }).flatMap(({ extraDelays, ...bucket }) =>
    extraDelays === undefined ? [] : { ...bucket, delays: extraDelays, delaySlotNs: 0 },
  );
  return listRequests(extras, span);
}

export interface RequestResults {
  /** The number of complete responses for each latency in ns. It includes error responses. */
  readonly delayCounts: Map<number, number>;
  /** The number of requests that failed without a response, for each time in ns that they had waited. */
  readonly waitCounts: Map<number, number>;
  sentCount: number;
  failedCount: number;
  /**
   * At high rates, the log groups packets into time slots. A slot that crosses a window boundary is excluded. This is
   * the length of such a slot, or 0 if there is none.
   */
  excludedSlotNs: number;
}

/** Collects the results of the packets or requests that a probe sent in a span. */
export function collectRequests(buckets: readonly ProbeSecond[], { fromNs, toNs }: TimeSpan): RequestResults {
  const results: RequestResults = {
    delayCounts: new Map(),
    waitCounts: new Map(),
    sentCount: 0,
    failedCount: 0,
    excludedSlotNs: 0,
  };
  for (const request of readRequests(buckets, { fromNs, toNs })) {
    const { sentNs, slotNs, waitNs, count } = request;
    if (sentNs < fromNs || sentNs + slotNs > toNs) {
      results.excludedSlotNs = slotNs;
      continue;
    }
    const latencyNs = getLatencyNs(request);
    results.sentCount += count;
    if (!isAnswer(request)) results.failedCount += count;
    if (latencyNs !== null) increment(results.delayCounts, latencyNs, count);
    if (waitNs !== undefined) increment(results.waitCounts, waitNs, count);
  }
  return results;
}
