import type { TimeSpan } from '../collections/time-span.ts';
import type { LedgerRequestEvent } from './ledger-log.ts';

/**
 * A period in which no write of a client was acknowledged. For a read-only client, a period in which no read was
 * answered.
 */
export interface ClientOutage extends TimeSpan {
  /** True if the outage had not ended when the clients stopped. */
  readonly isOngoing: boolean;
}

/** Shorter pauses are normal for a database, or for a client that sends `rate` requests per second. */
export function getMinOutageNs(rate: number): number {
  return Math.max(1e9, 2e9 / rate);
}

/** Returns whether the requests come from a read-only client. A writing client always starts by appending a record. */
export function hasOnlyReads(requests: readonly LedgerRequestEvent[]): boolean {
  return requests.every(({ does }) => does === 'read');
}

/**
 * Returns the longest gap between two acknowledged writes of a client. The start and end of the window also bound a
 * gap, so an outage counts even if the client never recovers. The time before the first request does not count.
 */
export function findLongestOutage(requests: readonly LedgerRequestEvent[], window: TimeSpan): ClientOutage {
  const { toNs } = window;
  const fromNs = Math.min(toNs, Math.max(window.fromNs, requests[0]?.since ?? -Infinity));
  const relevantRequests = hasOnlyReads(requests) ? requests : requests.filter(({ does }) => does !== 'read');
  const ackTimesNs = relevantRequests
    .filter(({ told, t }) => told === 'acked' && t > fromNs && t <= toNs)
    .map(({ t }) => t)
    .sort((a, b) => a - b);
  let longest: ClientOutage = { fromNs, toNs: fromNs, isOngoing: false };
  let lastNs = fromNs;
  const endGapAt = (untilNs: number, isOpen: boolean): void => {
    if (untilNs - lastNs > longest.toNs - longest.fromNs) {
      longest = { fromNs: lastNs, toNs: untilNs, isOngoing: isOpen };
    }
    lastNs = untilNs;
  };
  for (const t of ackTimesNs) endGapAt(t, false);
  endGapAt(toNs, true);
  return longest;
}
