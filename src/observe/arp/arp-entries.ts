import type { TableEntry } from '../tables/table-mirror.ts';

/** A Linux bridge. Its VLAN filtering decides which entries of its MAC table it uses. */
export interface BridgeEntry extends TableEntry {
  readonly index: number;
  readonly filtersVlans: boolean;
}

/** Reduces a list of names to one signal value: the only name, 'none' or 'several'. */
export function summarizeNames(names: readonly string[]): string {
  return new Set(names).size > 1 ? 'several' : (names[0] ?? 'none');
}
