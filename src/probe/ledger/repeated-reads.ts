import { getOrCreate, increment } from '../../collections/maps.ts';
import { mapValues } from '../../collections/map-values.ts';
import type { DatabaseContentEvent } from '../../events/ledger-events.ts';
import { formatNumberRanges, parseNumberRanges } from '../../ledger/number-ranges.ts';

export interface RepeatedReadOptions {
  /** Reads every copy of the data once. `isComplete: false` asks for another read even if the copies are equal. */
  readonly read: () => Promise<{ readonly contents: readonly DatabaseContentEvent[]; readonly isComplete?: boolean }>;
  readonly isTimeUp: () => boolean;
  readonly pause: () => Promise<unknown>;
}

/**
 * Repeats the final read until all copies are complete and equal, or until the time is up. A copy may catch up, but a
 * later read does not erase the duplicates or the vanished records that an earlier read has shown.
 */
export async function readUntilSettled(options: RepeatedReadOptions): Promise<readonly DatabaseContentEvent[]> {
  const histories = new Map<string, ReadHistory>();
  // A good read after a bad one needs confirmation, because a proxy may only have chosen another server.
  for (let wasSettled = true; ;) {
    const { contents, isComplete = true } = await options.read();
    const results = contents.map((content) =>
      // Any member may answer for a single shared copy.
      getOrCreate(histories, contents.length === 1 ? '' : content.member, () => new ReadHistory()).add(content),
    );
    const isSettled = isComplete && haveSameRecords(contents);
    if ((isSettled && wasSettled) || options.isTimeUp()) return results;
    wasSettled = isSettled;
    await options.pause();
  }
}

function haveSameRecords(contents: readonly DatabaseContentEvent[]): boolean {
  const serialized = new Set(contents.map(({ records }) => JSON.stringify(records)));
  return serialized.size <= 1 && !serialized.has('null');
}

/** The reads of one copy of the data. Records are keyed by their description, such as 'record 7 of client-a'. */
class ReadHistory {
  /** The highest number of times that each record occurred in one read. */
  readonly #maxCounts = new Map<string, number>();
  readonly #vanished = new Set<string>();

  /** Returns the content with the duplicates of earlier reads, or as unread if the reads contradict each other. */
  add(content: DatabaseContentEvent): DatabaseContentEvent {
    if (content.records === null) return content;
    const counts = new Map<string, number>();
    const records = mapValues(content.records, (ranges, client) => {
      const numbers = parseNumberRanges(ranges);
      const toKey = (number: number): string => `record ${number} of ${client}`;
      for (const number of numbers) increment(counts, toKey(number));
      const earlierDuplicates = numbers.filter(
        (number) => counts.get(toKey(number)) === 1 && (this.#maxCounts.get(toKey(number)) ?? 0) > 1,
      );
      return formatNumberRanges([...numbers, ...earlierDuplicates]);
    });
    for (const key of this.#maxCounts.keys()) if (!counts.has(key)) this.#vanished.add(key);
    for (const [key, count] of counts) this.#maxCounts.set(key, Math.max(count, this.#maxCounts.get(key) ?? 0));
    const returned = [...this.#vanished].find((key) => counts.has(key));
    if (returned === undefined) return { ...content, records };
    return { ...content, records: null, problem: `${returned} disappeared between two reads and then came back` };
  }
}
