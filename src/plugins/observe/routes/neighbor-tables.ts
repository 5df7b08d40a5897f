import { getOrCreate } from '../../../base/collections/maps.ts';
import { remotesKey, type NeighborEntry } from '../tables/neighbor-entries.ts';

/**
 * Returns a key for one entry of a node's tables. A packet trace records the keys that it has read, so that it can be
 * repeated when an entry changes.
 */
export function toDependencyKey(node: string, key: string): string {
  return `${node} ${key}`;
}

const FORWARDING_FIELDS = ['mac', 'index', 'isPermanent', 'remote'] as const;

/** The neighbor cache and MAC tables of one node. */
export class NeighborTables {
  isKnown: boolean = false;
  readonly #entries = new Map<string, NeighborEntry>();
  /** The entries of VXLAN interfaces, by `remotesKey` and then by their own key. */
  readonly #remotes = new Map<string, Map<string, NeighborEntry>>();

  listRemotes(key: string): readonly NeighborEntry[] {
    return [...(this.#remotes.get(key)?.values() ?? [])];
  }

  get(key: string): NeighborEntry | undefined {
    return this.#entries.get(key);
  }

  /**
   * Stores or deletes an entry. Returns the key for lookups if the entry has changed in a way that affects forwarding.
   * Most events only report a new reachability state.
   */
  apply(entry: NeighborEntry): string | undefined {
    const isRemote = entry.remote !== undefined;
    const key = isRemote ? remotesKey(entry.index, entry.mac) : entry.key;
    const entries = isRemote ? getOrCreate(this.#remotes, key, () => new Map()) : this.#entries;
    const before = entries.get(entry.key);
    if (entry.present) entries.set(entry.key, entry);
    else entries.delete(entry.key);
    if (entries.size === 0) this.#remotes.delete(key);
    const after = entries.get(entry.key);
    return FORWARDING_FIELDS.every((field) => before?.[field] === after?.[field]) ? undefined : key;
  }
}
