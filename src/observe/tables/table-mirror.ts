/** An entry of a kernel's table, as an event or a dump tells of it. */
export interface TableEntry {
  readonly key: string;
  /** false: it is gone */
  readonly present: boolean;
}

/** Who follows a table of each of several nodes. Times are lab ns. */
export interface TableReducer<E> {
  /** Also while the table is not known: what has been told then adds up to it when `onKnown` comes. */
  onEntry(node: string, entry: E, tNs: number): void;
  /** All entries have been told, and agree with a dump. */
  onKnown(node: string, tNs: number): void;
  /** Changes were missed. */
  onLost(node: string, tNs: number): void;
}

/**
 * A copy of a kernel's table, kept by events and held against dumps. The two come by different sockets, in no order: so a dump
 * counts only for the entries of which no event has told since it began.
 */
export class TableMirror<E extends TableEntry> {
  readonly #entries = new Map<string, E>();
  readonly #hasChanged: (before: E, after: E) => boolean;
  /** null: no dump is under way */
  #touched: Set<string> | null = null;

  /** @param hasChanged between the two in a way that an event should have told */
  constructor(hasChanged: (before: E, after: E) => boolean) {
    this.#hasChanged = hasChanged;
  }

  apply(entry: E): void {
    this.#touched?.add(entry.key);
    if (entry.present) this.#entries.set(entry.key, entry);
    else this.#entries.delete(entry.key);
  }

  beginDump(): void {
    this.#touched = new Set();
  }

  /**
   * To be called when all events up to the end of the dump have been applied. Gives the entries for which the dump counts, those
   * that are gone too, and how many came, went or changed without an event.
   */
  endDump(dump: readonly E[]): { readonly entries: readonly E[]; readonly missed: number } {
    const touched = this.#touched ?? new Set();
    this.#touched = null;
    const keys = new Set(dump.map(({ key }) => key));
    const listed = dump.filter(({ key }) => !touched.has(key));
    const gone = [...this.#entries.values()]
      .filter(({ key }) => !keys.has(key) && !touched.has(key))
      .map((entry) => ({ ...entry, present: false }));
    const changed = listed.filter((entry) => {
      const before = this.#entries.get(entry.key);
      return before === undefined || this.#hasChanged(before, entry);
    });
    const entries = [...gone, ...listed];
    for (const entry of entries) this.apply(entry);
    return { entries, missed: gone.length + changed.length };
  }
}
