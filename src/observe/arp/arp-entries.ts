import type { TableEntry } from '../tables/table-mirror.ts';

/** An entry in a host's neighbor cache or in a switch's MAC table. */
export interface ArpEntry extends TableEntry {
  /** Null for a MAC table entry. */
  readonly address: string | null;
  readonly mac: string;
  /** The ifindex of the interface or bridge port. */
  readonly index: number;
  /** The ifindex of the bridge, and the VLAN of the entry (0 for none). Only MAC table entries have these fields. */
  readonly bridge?: number;
  readonly vlan?: number;
}

/** A Linux bridge. Its VLAN filtering decides which entries of its MAC table it uses. */
export interface BridgeEntry extends TableEntry {
  readonly index: number;
  readonly filtersVlans: boolean;
}

/** Reduces a list of names to one signal value: the only name, 'none' or 'several'. */
export function summarizeNames(names: readonly string[]): string {
  return new Set(names).size > 1 ? 'several' : (names[0] ?? 'none');
}
