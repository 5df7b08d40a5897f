import { maxOf } from '../../../base/collections/lists.ts';
import { getOrCreate, increment } from '../../../base/collections/maps.ts';
import { mapValues } from '../../../base/collections/map-values.ts';
import type { StoredRecord } from '../../../lab/database/database.ts';
import type { DatabaseContentEvent } from '../../../model/events/ledger-events.ts';
import { formatNumberRanges, parseNumberRanges } from '../../ledger/number-ranges.ts';

export interface RepeatedReadOptions {
  /** Reads every copy of the data once. */
  readonly read: () => Promise<readonly DatabaseContentEvent[]>;
  readonly acked: readonly StoredRecord[];
  /** Whether to read again while acknowledged records are missing, even if the copies are equal. */
  readonly waitsForAcked: boolean;
  readonly isTimeUp: () => boolean;
  readonly signal: AbortSignal;
  readonly pause: () => Promise<unknown>;
}

const STILL_CATCHING_UP = "it was still catching up when 'settle' ended; make 'settle' longer";

/**
 * Repeats the final read until all copies are complete and equal, or until the time is up. A copy may catch up, but a
 * later read does not erase the duplicates or the vanished records that an earlier read has shown. A copy that is
 * still catching up at the end counts as unread, because its missing records may only be late.
 */
export async function readUntilSettled(options: RepeatedReadOptions): Promise<readonly DatabaseContentEvent[]> {
  const histories = new Map<string, ReadHistory>();
  const { acked } = options;
  const readCopies = async (): Promise<readonly Copy[]> =>
    (await options.read()).map((content, _, { length }) => {
      // Any member may answer for a single shared copy.
      const history = getOrCreate(histories, length === 1 ? '' : content.member, () => new ReadHistory(acked));
      return { content, result: history.add(content), history };
    });
  // A good read after a bad one needs confirmation, because a proxy may only have chosen another server.
  for (let [wasSettled, pauseCount] = [true, 0]; ; pauseCount++) {
    const copies = await readCopies();
    const areEqual = haveSameRecords(copies.map(({ content }) => content));
    const isSettled = areEqual && (!options.waitsForAcked || copies.every(({ history }) => history.isComplete));
    if ((isSettled && wasSettled) || options.isTimeUp()) {
      // A copy has caught up if it equals one that no longer changes.
      const hasCaughtUp = isSettled || (areEqual && copies.some(({ history }) => !history.isCatchingUp));
      const late = hasCaughtUp ? [] : await findLateCopies(copies, readCopies, pauseCount, options);
      return copies.map((copy) =>
        late.includes(copy) ? { ...copy.result, records: null, problem: STILL_CATCHING_UP } : copy.result,
      );
    }
    wasSettled = isSettled;
    await options.pause();
  }
}

interface Copy {
  readonly content: DatabaseContentEvent;
  /** The content with the findings of the earlier reads. */
  readonly result: DatabaseContentEvent;
  readonly history: ReadHistory;
}

/** A copy that is only behind gets one more read, after five times `settle`, but after a minute of pauses at most. */
const [GRACE_FACTOR, MAX_GRACE_PAUSES] = [5, 120];

/** Returns the copies that still receive records. A replica that has paused looks like a broken one until it resumes. */
async function findLateCopies(
  copies: readonly Copy[],
  readAgain: () => Promise<unknown>,
  pauseCount: number,
  { pause, signal }: RepeatedReadOptions,
): Promise<readonly Copy[]> {
  const read = copies.filter(({ result }) => result.records !== null);
  const catchingUp = read.filter(({ history }) => history.isCatchingUp);
  const behind = new Map(
    read.filter(({ history }) => history.isBehind).map((copy) => [copy, copy.history.missingCount]),
  );
  const hasSource = read.some(({ history }) => history.isComplete);
  if (catchingUp.length > 0 || behind.size === 0 || !hasSource || pauseCount === 0) return catchingUp;
  for (let i = 0; i < Math.min(GRACE_FACTOR * pauseCount, MAX_GRACE_PAUSES) && !signal.aborted; i++) await pause();
  if (signal.aborted) return [...behind.keys()];
  await readAgain();
  return [...behind].flatMap(([copy, missingCount]) => (copy.history.missingCount < missingCount ? copy : []));
}

function haveSameRecords(contents: readonly DatabaseContentEvent[]): boolean {
  const serialized = new Set(contents.map(({ records }) => JSON.stringify(records)));
  return serialized.size <= 1 && !serialized.has('null');
}

const toRecordKey = (client: string, record: number): string => `record ${record} of ${client}`;

/** The reads of one copy of the data. */
class ReadHistory {
  /** The highest number of times that each record occurred in one read. */
  readonly #maxCounts = new Map<string, number>();
  readonly #vanished = new Set<string>();
  readonly #acked: readonly StoredRecord[];
  /** The number of acknowledged records that each successful read lacked. */
  readonly #missingCounts: number[] = [];
  /** Whether the last read lacked a record, but had a later one of the same client. */
  #hasGap = false;

  constructor(acked: readonly StoredRecord[]) {
    this.#acked = acked;
  }

  /** NaN before the first successful read. */
  get missingCount(): number {
    return this.#missingCounts.at(-1) ?? NaN;
  }

  get isComplete(): boolean {
    return this.missingCount === 0;
  }

  /** Whether only the newest records are missing, as on a replica that has paused. */
  get isBehind(): boolean {
    return this.missingCount > 0 && !this.#hasGap;
  }

  /** Whether records are missing, but some have arrived during the second half of the reads. */
  get isCatchingUp(): boolean {
    const halfway = this.#missingCounts[Math.floor((this.#missingCounts.length - 1) / 2)] ?? 0;
    return !this.isComplete && this.missingCount < halfway;
  }

  /** Returns the content with the duplicates of earlier reads, or as unread if the reads contradict each other. */
  add(content: DatabaseContentEvent): DatabaseContentEvent {
    if (content.records === null) return content;
    const counts = new Map<string, number>();
    const newest = new Map<string, number>();
    const records = mapValues(content.records, (ranges, client) => {
      const numbers = parseNumberRanges(ranges);
      newest.set(client, maxOf(numbers));
      const toKey = (number: number): string => toRecordKey(client, number);
      for (const number of numbers) increment(counts, toKey(number));
      const earlierDuplicates = numbers.filter(
        (number) => counts.get(toKey(number)) === 1 && (this.#maxCounts.get(toKey(number)) ?? 0) > 1,
      );
      return formatNumberRanges([...numbers, ...earlierDuplicates]);
    });
    const missing = this.#acked.filter(({ client, record }) => !counts.has(toRecordKey(client, record)));
    this.#missingCounts.push(missing.length);
    this.#hasGap = missing.some(({ client, record }) => record < (newest.get(client) ?? -Infinity));
    for (const key of this.#maxCounts.keys()) if (!counts.has(key)) this.#vanished.add(key);
    for (const [key, count] of counts) this.#maxCounts.set(key, Math.max(count, this.#maxCounts.get(key) ?? 0));
    const returned = [...this.#vanished].find((key) => counts.has(key));
    if (returned === undefined) return { ...content, records };
    return { ...content, records: null, problem: `${returned} disappeared between two reads and then came back` };
  }
}
