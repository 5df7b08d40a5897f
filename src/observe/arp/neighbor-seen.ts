import type { TableEntry } from '../tables/table-mirror.ts';

/** An entry of a host's neighbour cache, or of a switch's MAC table. */
export interface NeighborSeen extends TableEntry {
  /** null: it is of a MAC table */
  readonly address: string | null;
  readonly mac: string;
  /** ifindex of the interface, or of the port */
  readonly index: number;
}

/** Any number of names as the value of one signal. */
export function soleName(names: readonly string[]): string {
  return new Set(names).size > 1 ? 'several' : (names[0] ?? 'none');
}
