import { groupBy } from '../../collections/group-by.ts';
import { increment } from '../../collections/maps.ts';
import { partitionPoint } from '../../collections/partition-point.ts';
import type { TimeSpan } from '../../collections/time-span.ts';
import { decodeDelays } from '../../probe/packets/delay-samples.ts';
import { NS_PER_S } from '../../scenario/units.ts';
import type { DatabaseProblemEvent } from '../../events/ledger-events.ts';
import type { ProbeSecond, RequestFailed, RunEvent } from '../../events/events.ts';

/** The one-second result buckets and the request failures of all probes, keyed by probe name and in log order. */
export interface ProbeLog {
  readonly seconds: ReadonlyMap<string, readonly ProbeSecond[]>;
  readonly failures: ReadonlyMap<string, readonly RequestFailed[]>;
  readonly ledgerProblems: readonly DatabaseProblemEvent[];
}

export function buildProbeLog(events: readonly RunEvent[]): ProbeLog {
  const buckets = events.filter((event) => event.type === 'probe');
  const failures = events.filter((event) => event.type === 'request-failed');
  return {
    seconds: groupBy(buckets, ({ probe }) => probe),
    failures: groupBy(failures, ({ probe }) => probe),
    ledgerProblems: events.filter((event) => event.type === 'store-problem'),
  };
}

/** Returns the one-second buckets that overlap a span. */
export function listSeconds(buckets: readonly ProbeSecond[], { fromNs, toNs }: TimeSpan): readonly ProbeSecond[] {
  const first = partitionPoint(buckets, ({ since }) => since + NS_PER_S > fromNs);
  const end = partitionPoint(buckets, ({ since }) => since >= toNs);
  return buckets.slice(first, end);
}

interface RequestResults {
  /** The number of answered requests for each delay in ns. */
  readonly delayCounts: Map<number, number>;
  lostCount: number;
  /**
   * At high rates, the log groups packets into time slots. A slot that crosses a window boundary is excluded. This is
   * the length of such a slot, or 0 if there is none.
   */
  excludedSlotNs: number;
}

/** Collects the results of the packets or requests that a probe sent in a span. */
export function collectRequests(buckets: readonly ProbeSecond[], { fromNs, toNs }: TimeSpan): RequestResults {
  const results: RequestResults = { delayCounts: new Map(), lostCount: 0, excludedSlotNs: 0 };
  // A request can start shortly before the start of its one-second bucket, so also read the bucket after the window.
  for (const bucket of listSeconds(buckets, { fromNs, toNs: toNs + NS_PER_S })) {
    const { since, delays = '', delaySlotNs = 0 } = bucket;
    for (const { offsetNs, delayNs, count } of decodeDelays(delays, bucket)) {
      const startNs = since + offsetNs;
      const endNs = startNs + Math.max(1, delaySlotNs);
      if (endNs <= fromNs || startNs >= toNs) continue;
      if (startNs < fromNs || endNs > toNs) results.excludedSlotNs = delaySlotNs;
      else if (delayNs === null) results.lostCount += count;
      else increment(results.delayCounts, delayNs, count);
    }
  }
  return results;
}
