import type { NeighborEntry } from '../tables/neighbor-entries.ts';

/**
 * Returns a key for one entry of a node's tables. A packet trace records the keys that it has read, so that it can be
 * repeated when an entry changes.
 */
export function toDependencyKey(node: string, key: string): string {
  return `${node} ${key}`;
}

/** The neighbor cache and MAC tables of one node. */
export class NeighborTables {
  isKnown: boolean = false;
  readonly #entries = new Map<string, NeighborEntry>();

  get(key: string): NeighborEntry | undefined {
    return this.#entries.get(key);
  }

  /**
   * Stores or deletes an entry. Returns whether it has changed in a way that affects forwarding. Most events only
   * report a new reachability state.
   */
  apply(entry: NeighborEntry): boolean {
    const before = this.#entries.get(entry.key);
    if (!entry.present) return this.#entries.delete(entry.key);
    this.#entries.set(entry.key, entry);
    return before?.mac !== entry.mac || before.index !== entry.index || before.isPermanent !== entry.isPermanent;
  }
}
