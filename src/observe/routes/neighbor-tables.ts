import type { TableEntry } from '../tables/table-mirror.ts';

/** An entry in a node's neighbor cache, or in the MAC table of one of its bridges. */
export interface NeighborEntry extends TableEntry {
  readonly mac: string;
  /** The ifindex of the neighbor's interface, or of the bridge port. */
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
