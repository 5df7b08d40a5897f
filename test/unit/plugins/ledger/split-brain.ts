import type { RunEvent } from '../../../../src/model/events/events.ts';
import type { DatabaseRequestOutcome } from '../../../../src/model/events/ledger-events.ts';
import { formatNumberRanges } from '../../../../src/plugins/ledger/number-ranges.ts';

const S = 1e9;

/**
 * Simulates two sites with one database each. The link between them is cut at 30 s, so client b cannot write. Database
 * b is promoted at 40 s, database a keeps acknowledging until 80 s, and only b's rows survive.
 */
export function splitBrainEvents(): RunEvent[] {
  const events: RunEvent[] = [];
  const stored = { 'client-a': [] as number[], 'client-b': [] as number[] };
  const addRequest = (
    client: keyof typeof stored,
    member: string,
    record: number,
    atS: number,
    outcome: DatabaseRequestOutcome,
  ): void => {
    const t = atS * S + 1e7;
    events.push({
      t,
      type: 'store-request',
      ledger: 'orders',
      client,
      member,
      since: atS * S,
      told: outcome,
      does: 'append',
      record,
    });
    if (outcome === 'acked' && (member === 'db-b' || atS < 30)) stored[client].push(record);
  };
  for (let i = 0; i < 1000; i += 1) {
    const atS = i / 10;
    addRequest('client-a', 'db-a', i + 1, atS, atS < 80 ? 'acked' : atS < 81 ? 'unknown' : 'failed');
    const isServed = atS < 30 || atS >= 40;
    addRequest('client-b', atS < 30 ? 'db-a' : 'db-b', i + 1, atS, isServed ? 'acked' : 'failed');
  }
  events.push({ t: 100 * S, type: 'store-closed', ledger: 'orders' });
  const records = Object.fromEntries(Object.entries(stored).map(([name, all]) => [name, formatNumberRanges(all)]));
  events.push({ t: 100 * S, type: 'store-content', ledger: 'orders', member: 'db-b', since: 100 * S, records });
  return events;
}
