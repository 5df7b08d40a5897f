import type { ServerRole } from './replication.ts';

/**
 * The replication status that a server reports. Positions are byte offsets in its log since the database was created.
 */
export interface ReplicationStatus {
  readonly role: Exclude<ServerRole, 'down'>;
  /**
   * The database ID, if there is one. Replicas copy it. It is needed because different databases use the same timeline
   * numbers.
   */
  readonly databaseId?: string;
  /** The ID of the history that the server writes or follows. A promotion starts a new history. */
  readonly historyId: string;
  /** Set if the histories are numbered. */
  readonly timeline?: number;
  /** The position that a primary has written, or that a replica has received. */
  readonly position: number;
  /** A number that changes if data was written since the last poll. Absent if only writes advance the position. */
  readonly writeVersion?: number;
  /** For a primary, the position at which its history branched from each earlier history. */
  readonly branchPositions: ReadonlyMap<string, number>;
}
