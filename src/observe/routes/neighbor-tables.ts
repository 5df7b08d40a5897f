import type { TableEntry } from '../tables/table-mirror.ts';

/** An entry of a node's neighbour cache, or of the MAC table of one of its bridges. */
export interface NeighborEntry extends TableEntry {
  readonly mac: string;
  /** The interface of the neighbour, or the bridge port. */
  readonly index: number;
  readonly isPermanent: boolean;
}

export function neighborKey(ifindex: number, address: string): string {
  return `${ifindex} ${address}`;
}

/** `vlan` is 0 for a bridge without VLAN filtering. */
export function macKey(bridge: number, vlan: number, mac: string): string {
  return `${bridge} ${vlan} ${mac}`;
}

/** Names one entry of a node's tables, as something that a result depends on. */
export function toDependencyKey(node: string, key: string): string {
  return `${node} ${key}`;
}

/** The neighbour cache and MAC tables of one node. */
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
