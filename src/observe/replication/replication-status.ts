import type { ServerRole } from './replication.ts';

/** What a server says of itself. Positions are bytes of its log since the beginning of the database. */
export interface ReplicationStatus {
  readonly role: Exclude<ServerRole, 'down'>;
  /** made once and copied with it, where there is such an id: histories of two databases have the same numbers */
  readonly database?: string;
  /** the history that it writes or follows, by its name: a promotion begins a new one */
  readonly history: string;
  /** where histories are numbered */
  readonly timeline?: number;
  /** what it has written (a primary) or received */
  readonly position: number;
  /** another number after each look since which data were written; absent: the position moves by nothing else */
  readonly writes?: number;
  /** of a primary: where its history has left each earlier one */
  readonly branches: ReadonlyMap<string, number>;
}
