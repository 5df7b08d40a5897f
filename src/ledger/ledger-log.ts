import type { RunEvent } from '../events/events.ts';

export type LedgerRequestEvent = Extract<RunEvent, { type: 'store-request' }>;
export type LedgerContentEvent = Extract<RunEvent, { type: 'store-content' }>;

/** All that the event log says of one ledger. Times in ns of one clock. */
export interface LedgerLog {
  readonly ledger: string;
  readonly requests: readonly LedgerRequestEvent[];
  /** of every member that was to be read in the end */
  readonly contents: readonly LedgerContentEvent[];
  /** when the clients stopped; null: the log ends before that, and requests may be missing */
  readonly closedNs: number | null;
}

/** The ledgers of a run, in the order of their first event. */
export function extractLedgerLogs(events: readonly RunEvent[]): readonly LedgerLog[] {
  const logs = new Map<
    string,
    { requests: LedgerRequestEvent[]; contents: LedgerContentEvent[]; closedNs: number | null }
  >();
  for (const event of events) {
    if (
      event.type !== 'store-request' &&
      event.type !== 'store-content' &&
      event.type !== 'store-closed'
    )
      continue;
    let log = logs.get(event.ledger);
    if (log === undefined)
      logs.set(event.ledger, (log = { requests: [], contents: [], closedNs: null }));
    if (event.type === 'store-request') log.requests.push(event);
    else if (event.type === 'store-content') log.contents.push(event);
    else log.closedNs = event.t;
  }
  return [...logs].map(([ledger, log]) => ({ ledger, ...log }));
}
