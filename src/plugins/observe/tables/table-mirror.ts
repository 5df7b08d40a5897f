/** An entry in a kernel table, from an event or a dump. */
export interface TableEntry {
  readonly key: string;
  /** False if the entry was deleted. */
  readonly present: boolean;
}

/** Consumes one kernel table from each of several nodes. Times are lab time in nanoseconds. */
export interface TableReducer<E> {
  /** Called for each added, changed or deleted entry, even while the table is out of sync. */
  onEntry(node: string, entry: E, tNs: number): void;
  /** Called when the reported entries form the complete table, as verified by a dump. */
  onSynced(node: string, tNs: number): void;
  /** Called when changes were missed, so the table is out of sync. */
  onOutOfSync(node: string, tNs: number): void;
}

/**
 * A copy of a kernel table that is updated by events and verified against dumps. Events and dumps arrive on different
 * sockets in no defined order, so a dump applies only to entries that have had no event since it began.
 */
export class TableMirror<E extends TableEntry> {
  readonly #entries = new Map<string, E>();
  readonly #hasChanged: (before: E, after: E) => boolean;
  /** The keys that have had an event since the dump began. Null if no dump is in progress. */
  #keysChangedDuringDump: Set<string> | null = null;

  /** @param hasChanged returns whether the two entries differ in a way that should have caused an event */
  constructor(hasChanged: (before: E, after: E) => boolean) {
    this.#hasChanged = hasChanged;
  }

  apply(entry: E): void {
    this.#keysChangedDuringDump?.add(entry.key);
    if (entry.present) this.#entries.set(entry.key, entry);
    else this.#entries.delete(entry.key);
  }

  beginDump(): void {
    this.#keysChangedDuringDump = new Set();
  }

  /**
   * Merges a dump into the mirror. Call this after all events up to the end of the dump have been applied. Returns the
   * entries that were taken from the dump or deleted because of it, and the number of changes for which no event had
   * arrived.
   */
  endDump(dump: readonly E[]): { readonly entries: readonly E[]; readonly missed: number } {
    const keysWithEvents = this.#keysChangedDuringDump ?? new Set();
    this.#keysChangedDuringDump = null;
    const dumpedKeys = new Set(dump.map(({ key }) => key));
    const dumpedEntries = dump.filter(({ key }) => !keysWithEvents.has(key));
    const deletedEntries = [...this.#entries.values()]
      .filter(({ key }) => !dumpedKeys.has(key) && !keysWithEvents.has(key))
      .map((entry) => ({ ...entry, present: false }));
    const changed = dumpedEntries.filter((entry) => {
      const before = this.#entries.get(entry.key);
      return before === undefined || this.#hasChanged(before, entry);
    });
    const entries = [...deletedEntries, ...dumpedEntries];
    for (const entry of entries) this.apply(entry);
    return { entries, missed: deletedEntries.length + changed.length };
  }
}
