import type { StoredRecord } from '../../../../lab/database/database.ts';

/** Names the records that a custom client stores, and recognizes them in the final read. */
export class ElementNames {
  readonly #prefix: string;
  /** Matches the records of any run of this probe, if records have the run's key in their name. */
  readonly #anyRunPattern: RegExp | undefined;
  readonly #recordsByElement = new Map<string, StoredRecord>();

  /**
   * @param ledgerKey the probe's ID, with a UUID appended if the store may hold records of an earlier run. The names
   *   then include the key, so that an old record cannot hide a lost one.
   */
  constructor(id: string, ledgerKey: string) {
    const isUnique = ledgerKey !== id;
    this.#prefix = isUnique ? `${ledgerKey}-` : '';
    this.#anyRunPattern = isUnique ? new RegExp(`^${id}-[\\da-f-]{36}-`) : undefined;
  }

  /** Returns the name of a record that is about to be sent, such as 'client-a-17'. */
  register(record: StoredRecord): string {
    const element = `${this.#prefix}${record.client}-${record.record}`;
    this.#recordsByElement.set(element, record);
    return element;
  }

  /** Returns the records in their order, without those of earlier runs, or else the first element that was never sent. */
  resolve(
    elements: readonly string[],
  ): { readonly records: readonly StoredRecord[] } | { readonly unexpected: string } {
    const records: StoredRecord[] = [];
    for (const element of elements) {
      const record = this.#recordsByElement.get(element);
      if (record !== undefined) records.push(record);
      else if (element.startsWith(this.#prefix) || !this.#anyRunPattern?.test(element)) return { unexpected: element };
    }
    return { records };
  }
}
