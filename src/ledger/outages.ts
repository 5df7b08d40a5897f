import type { LedgerRequestEvent } from './ledger-log.ts';

/** A time in which no write of a client was acknowledged. For a read-only client: no read was answered. */
export interface ClientOutage {
  readonly fromNs: number;
  readonly toNs: number;
  /** it was still going on when the clients stopped */
  readonly isOpen: boolean;
}

/** A client that writes starts with a record, so a client with only reads is read-only. */
export function hasOnlyReads(requests: readonly LedgerRequestEvent[]): boolean {
  return requests.every(({ does }) => does === 'read');
}

/**
 * The longest time between two acknowledged writes of a client; the beginning and the end of the window count as such, so that
 * a client that never comes back has the longest outage of all.
 */
export function findLongestOutage(
  requests: readonly LedgerRequestEvent[],
  { fromNs, toNs }: { readonly fromNs: number; readonly toNs: number },
): ClientOutage {
  const counted = hasOnlyReads(requests)
    ? requests
    : requests.filter(({ does }) => does !== 'read');
  const acked = counted
    .filter(({ told, t }) => told === 'acked' && t > fromNs && t <= toNs)
    .map(({ t }) => t)
    .sort((a, b) => a - b);
  let longest: ClientOutage = { fromNs, toNs: fromNs, isOpen: false };
  let lastNs = fromNs;
  const endGapAt = (untilNs: number, isOpen: boolean): void => {
    if (untilNs - lastNs > longest.toNs - longest.fromNs) {
      longest = { fromNs: lastNs, toNs: untilNs, isOpen };
    }
    lastNs = untilNs;
  };
  for (const t of acked) endGapAt(t, false);
  endGapAt(toNs, true);
  return longest;
}
