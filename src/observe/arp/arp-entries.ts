import type { TableEntry } from '../tables/table-mirror.ts';

/** An entry of a host's neighbour cache, or of a switch's MAC table. */
export interface ArpEntry extends TableEntry {
  /** null: it is of a MAC table */
  readonly address: string | null;
  readonly mac: string;
  /** ifindex of the interface, or of the port */
  readonly index: number;
  /** Only in a MAC table: the ifindex of the bridge, and the VLAN of the entry (0: none). */
  readonly bridge?: number;
  readonly vlan?: number;
}

/** A Linux bridge. Its VLAN filtering decides which entries of its MAC table it uses. */
export interface BridgeEntry extends TableEntry {
  readonly index: number;
  readonly filtersVlans: boolean;
}

/** Any number of names as the value of one signal. */
export function summarizeNames(names: readonly string[]): string {
  return new Set(names).size > 1 ? 'several' : (names[0] ?? 'none');
}
