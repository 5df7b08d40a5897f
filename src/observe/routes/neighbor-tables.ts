import type { NeighborEntry } from '../tables/neighbor-entries.ts';

/** Returns the key that identifies one entry of a node's tables as a dependency of a trace. */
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

  /** Returns whether the entry has changed. Most events only report a new reachability state. */
  apply(entry: NeighborEntry): boolean {
    const before = this.#entries.get(entry.key);
    if (!entry.present) return this.#entries.delete(entry.key);
    this.#entries.set(entry.key, entry);
    return (
      before?.mac !== entry.mac ||
      before.index !== entry.index ||
      before.isPermanent !== entry.isPermanent
    );
  }
}
