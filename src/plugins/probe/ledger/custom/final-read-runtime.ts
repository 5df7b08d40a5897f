import { setTimeout as sleep } from 'node:timers/promises';
import type { StoredRecord } from '../../../../lab/database/database.ts';
import type { DatabaseContentEvent } from '../../../../model/events/ledger-events.ts';
import type { WatchContext } from '../../../observe/watch.ts';
import { formatRecordsByClient } from '../read-members-runtime.ts';
import { readUntilSettled } from '../repeated-reads.ts';
import type { CustomStore } from './custom-store.ts';

/** The result of one read of all records. 'failed' means that the read has certainly not removed any records. */
export type RecordsReply =
  | { readonly told: 'acked'; readonly records: readonly StoredRecord[]; readonly isEmpty: boolean }
  | { readonly told: 'failed' | 'unknown'; readonly problem: string };

export interface FinalReadOptions {
  readonly members: readonly string[];
  readonly read: (member: string) => Promise<RecordsReply>;
  readonly acked: readonly StoredRecord[];
  /** How long to wait for acknowledged records that are still missing, in nanoseconds. */
  readonly settleNs: number;
  readonly context: Pick<WatchContext, 'id' | 'signal'> & { readonly linkNamespace: { now(): number } };
  /** Returns true if further reads are pointless, because a client has failed. */
  readonly isAbandoned: () => boolean;
  /** Replaces the timer in tests. */
  readonly wait?: (ms: number) => Promise<unknown>;
}

const POLL_INTERVAL_MS = 500;
/** The pause between two reads of a queue that is not empty. Without it, the warp clock would never reach `settle`. */
const DRAIN_INTERVAL_MS = 1;
/** Stops a drain early if its reads return the same records again and again. */
const MAX_DRAINED_RECORDS = 1_000_000;

/** Reads the records of a custom store at the end of the run. Returns one event for each copy of the data. */
export function readFinalRecords(
  mode: CustomStore['final-read'],
  options: FinalReadOptions,
): Promise<readonly DatabaseContentEvent[]> {
  const reader = new FinalReader(options);
  switch (mode) {
    case 'each-member':
      return reader.readUntilComplete(() => reader.readEachMember());
    case 'shared':
      return reader.readUntilComplete(() => reader.readAnyMember());
    case 'drain':
      return reader.drain().then((copy) => [reader.toEvent(copy)]);
    default:
      return mode satisfies never;
  }
}

/** One copy of the data, or the reason why it could not be read. */
type Copy = { readonly member: string; readonly since: number } & (
  { readonly records: readonly StoredRecord[] } | { readonly problem: string }
);

class FinalReader {
  readonly #options: FinalReadOptions;
  readonly #wait: (ms: number) => Promise<unknown>;
  readonly #deadlineNs: number;

  constructor(options: FinalReadOptions) {
    this.#options = options;
    this.#wait = options.wait ?? sleep;
    this.#deadlineNs = this.#now() + options.settleNs;
  }

  /** Repeats the read until all copies are equal and have every acknowledged record, or until the time is up. */
  readUntilComplete(readCopies: () => Promise<readonly Copy[]>): Promise<readonly DatabaseContentEvent[]> {
    return readUntilSettled({
      read: async () => (await readCopies()).map((copy) => this.toEvent(copy)),
      acked: this.#options.acked,
      waitsForAcked: true,
      isTimeUp: () => this.#isTimeUp(),
      signal: this.#options.context.signal,
      pause: () => this.#wait(POLL_INTERVAL_MS),
    });
  }

  /** The reads are sequential, because a client gets one request at a time. */
  async readEachMember(): Promise<readonly Copy[]> {
    const copies: Copy[] = [];
    for (const member of this.#options.members) copies.push(await this.#readCopy(member));
    return copies;
  }

  async readAnyMember(): Promise<readonly Copy[]> {
    const failures: Copy[] = [];
    for (const member of this.#options.members) {
      const copy = await this.#readCopy(member);
      if ('records' in copy) return [copy];
      failures.push(copy);
    }
    return failures;
  }

  /** Collects the results of all reads, until the queue is empty and either no record is missing or the time is up. */
  async drain(): Promise<Copy> {
    const { members, read } = this.#options;
    const since = this.#now();
    const records: StoredRecord[] = [];
    let memberIndex = 0;
    /** The number of reads after the deadline. A few are allowed, so that a slow read is not the last one. */
    let lateReadCount = 0;
    for (;;) {
      const member = members[memberIndex % members.length]!;
      if (this.#isTimeUp()) lateReadCount += 1;
      const isLastRead = lateReadCount > members.length;
      const reply = await read(member);
      if (reply.told === 'unknown') {
        return { member, since, problem: `a read may have removed records without returning them: ${reply.problem}` };
      }
      if (reply.told !== 'acked') {
        if (isLastRead) return { member, since, problem: reply.problem };
        memberIndex += 1;
      } else if (reply.isEmpty) {
        if (lateReadCount > 0 || this.#hasAllAcked(records)) return { member, since, records };
      } else {
        for (const record of reply.records) records.push(record);
        if (isLastRead || records.length > MAX_DRAINED_RECORDS) {
          const problem = `the queue was still not empty after ${records.length} records; a read must remove the records that it returns, and 'settle' must be long enough`;
          return { member, since, problem };
        }
      }
      await this.#wait(reply.told === 'acked' && !reply.isEmpty ? DRAIN_INTERVAL_MS : POLL_INTERVAL_MS);
    }
  }

  toEvent(copy: Copy): DatabaseContentEvent {
    const { member, since } = copy;
    const base = { type: 'store-content', ledger: this.#options.context.id, member, since } as const;
    return 'records' in copy
      ? { ...base, records: formatRecordsByClient(copy.records) }
      : { ...base, records: null, problem: copy.problem };
  }

  async #readCopy(member: string): Promise<Copy> {
    const since = this.#now();
    const reply = await this.#options.read(member);
    return reply.told === 'acked'
      ? { member, since, records: reply.records }
      : { member, since, problem: reply.problem };
  }

  #hasAllAcked(records: readonly StoredRecord[]): boolean {
    const toKey = ({ client, record }: StoredRecord): string => `${record} ${client}`;
    const stored = new Set(records.map(toKey));
    return this.#options.acked.every((record) => stored.has(toKey(record)));
  }

  #isTimeUp(): boolean {
    const { context, isAbandoned } = this.#options;
    return this.#now() >= this.#deadlineNs || context.signal.aborted || isAbandoned();
  }

  #now(): number {
    return this.#options.context.linkNamespace.now();
  }
}
