import type { TableEntry } from '../tables/table-mirror.ts';

/** A Linux bridge. Its VLAN filtering decides which entries of its MAC table it uses. */
export interface BridgeEntry extends TableEntry {
  readonly index: number;
  readonly filtersVlans: boolean;
}
