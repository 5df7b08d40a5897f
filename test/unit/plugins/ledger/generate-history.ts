import type { RunEvent } from '../../../../src/model/events/events.ts';
import type { LedgerLog, LedgerRequestEvent } from '../../../../src/plugins/ledger/ledger-log.ts';
import { formatNumberRanges } from '../../../../src/plugins/ledger/number-ranges.ts';

/** Returns a seeded generator of integers in [0, n) (mulberry32). */
export function createRandom(seed: number): (n: number) => number {
  let state = seed;
  return (n) => {
    state = (state + 0x6d2b79f5) | 0;
    let t = Math.imul(state ^ (state >>> 15), 1 | state);
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t;
    return Math.floor((((t ^ (t >>> 14)) >>> 0) / 4294967296) * n);
  };
}

export type HistoryAnomaly = 'none' | 'lost' | 'duplicated' | 'stale' | 'reordered';

/**
 * Simulates a correct database with overlapping requests, some of which fail or get no response, and then injects the
 * given anomaly. Returns the log and the number of injected anomalies.
 */
export function generateHistory(seed: number, anomaly: HistoryAnomaly): { log: LedgerLog; anomalyCount: number } {
  const randomBelow = createRandom(seed);
  const requests: LedgerRequestEvent[] = [];
  const stored: { atNs: number; client: string; record: number }[] = [];
  const writes: { atNs: number; register: string; value: string }[] = [];
  const reads: { atNs: number; register: string; index: number }[] = [];
  for (const client of ['a', 'b', 'c']) {
    let nowNs = randomBelow(50);
    let record = 0;
    for (let round = 0; round < 30; round += 1) {
      const since = nowNs;
      const t = since + 1 + randomBelow(60);
      const atNs = since + randomBelow(t - since + 1);
      nowNs = t + 1 + randomBelow(40);
      const roll = randomBelow(20);
      const outcome = roll === 0 ? 'failed' : roll === 1 ? 'unknown' : 'acked';
      const isApplied = outcome === 'acked' || (outcome === 'unknown' && randomBelow(2) === 0);
      const base = {
        type: 'store-request',
        ledger: 'l',
        client,
        member: 'm1',
        since,
        t,
        told: outcome,
      } as const;
      const register = `r${String(randomBelow(2))}`;
      if (round % 3 === 0) {
        record += 1;
        requests.push({ ...base, does: 'append', record });
        if (isApplied) stored.push({ atNs, client, record });
      } else if (round % 3 === 1) {
        const value = `${client}${String(round)}`;
        requests.push({ ...base, does: 'write', register, value });
        if (isApplied) writes.push({ atNs, register, value });
      } else {
        reads.push({ atNs, register, index: requests.length });
        requests.push({ ...base, does: 'read', register, value: null });
      }
    }
  }
  writes.sort((a, b) => a.atNs - b.atNs);
  for (const { atNs, register, index } of reads) {
    const value = writes.findLast((w) => w.register === register && w.atNs <= atNs)?.value ?? null;
    requests[index] = { ...requests[index]!, does: 'read', register, value };
  }
  stored.sort((a, b) => a.atNs - b.atNs);
  let anomalyCount = 0;
  if (anomaly === 'stale') anomalyCount = injectStaleRead(requests, randomBelow);
  const order = new Map(
    ['a', 'b', 'c'].map((client) => [
      client,
      stored.filter((entry) => entry.client === client).map((entry) => entry.record),
    ]),
  );
  const isAcknowledged = (client: string, record: number): boolean =>
    requests.some((r) => r.does === 'append' && r.client === client && r.record === record && r.told === 'acked');
  const client = ['a', 'b', 'c'][randomBelow(3)]!;
  const clientRecords = order.get(client)!;
  const ackedRecords = clientRecords.filter((record) => isAcknowledged(client, record));
  if (anomaly === 'lost') {
    anomalyCount = 1 + randomBelow(3);
    const lostRecords = ackedRecords.slice(-anomalyCount);
    order.set(
      client,
      clientRecords.filter((record) => !lostRecords.includes(record)),
    );
  } else if (anomaly === 'duplicated') {
    anomalyCount = 1;
    clientRecords.splice(randomBelow(clientRecords.length), 0, ackedRecords[randomBelow(ackedRecords.length)]!);
    clientRecords.sort((a, b) => a - b);
  } else if (anomaly === 'reordered') {
    anomalyCount = 1;
    const [first, second] = [ackedRecords[2]!, ackedRecords[3]!];
    clientRecords.splice(clientRecords.indexOf(first), 1);
    clientRecords.splice(clientRecords.indexOf(second) + 1, 0, first);
  }
  const records = Object.fromEntries([...order].map(([name, all]) => [name, formatNumberRanges(all)]));
  const endNs = Math.max(...requests.map(({ t }) => t));
  const content = { type: 'store-content', ledger: 'l', since: endNs, t: endNs } as const;
  return {
    anomalyCount,
    log: {
      ledger: 'l',
      requests: requests.sort((a, b) => a.t - b.t),
      contents: ['m1', 'm2'].map((member) => ({ ...content, member, records })),
      closedNs: endNs,
    },
  };
}

/** Makes one read return a value that was overwritten before it began. Returns the number of changed reads, 0 or 1. */
function injectStaleRead(requests: LedgerRequestEvent[], randomBelow: (n: number) => number): number {
  const written = requests.filter((r) => r.does === 'write' && r.told === 'acked');
  const candidates = requests.flatMap((read, index) => {
    if (read.does !== 'read' || read.told !== 'acked') return [];
    const completed = written.filter((w) => w.does === 'write' && w.register === read.register && w.t < read.since);
    return completed.flatMap((old) =>
      completed.some((newer) => old.t < newer.since) && old.does === 'write' ? [{ index, value: old.value }] : [],
    );
  });
  if (candidates.length === 0) return 0;
  const { index, value } = candidates[randomBelow(candidates.length)]!;
  requests[index] = { ...requests[index]!, value } as LedgerRequestEvent;
  return 1;
}

/** Returns the events of a log in the order in which a run writes them. */
export function toRunEvents({ requests, contents, closedNs }: LedgerLog): RunEvent[] {
  return [
    ...requests,
    ...(closedNs === null ? [] : [{ type: 'store-closed', ledger: 'l', t: closedNs } as const]),
    ...contents,
  ];
}
