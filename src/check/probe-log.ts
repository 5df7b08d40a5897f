import { groupBy } from '../collections/group-by.ts';
import type { DatabaseProblemEvent } from '../events/ledger-events.ts';
import type { ProbeSecond, RequestFailed, RunEvent } from '../events/events.ts';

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
