/**
 * Events of a ledger probe, which writes to a database and checks that no acknowledged write is lost. They record each
 * client request, its outcome, and the final content of the database. `ledger` is the ID of the probe.
 */

/**
 * The outcome that a client saw. 'failed' means certainly not applied. 'unknown' means no response, or an ambiguous
 * one.
 */
export type DatabaseRequestOutcome = 'acked' | 'failed' | 'unknown';

/**
 * A database operation, named by `does`. It appends a numbered record, or writes or reads a register (a key with a
 * single value).
 */
export type DatabaseOperation =
  | { readonly does: 'append'; readonly record: number }
  | ({ readonly does: 'write'; readonly value: string } & RegisterAccess)
  /** A null value means that the register was never written. */
  | ({ readonly does: 'read'; readonly value: string | null } & RegisterAccess);

interface RegisterAccess {
  readonly register: string;
  /** The database's version number of the value. Absent if the database has none or did not acknowledge the request. */
  readonly revision?: number;
}

/** A client request, logged when its outcome is known. `since` is when it started. */
export type DatabaseRequestEvent = {
  readonly type: 'store-request';
  readonly ledger: string;
  readonly client: string;
  /** The node or address that received the request. */
  readonly member: string;
  readonly since: number;
  /** The outcome that the client saw. */
  readonly told: DatabaseRequestOutcome;
  /** Why the request was not acknowledged: an error code of the database or the connection. */
  readonly problem?: string;
} & DatabaseOperation;

/** The content of a database member, read after the last request. */
export interface DatabaseContentEvent {
  readonly type: 'store-content';
  readonly ledger: string;
  readonly member: string;
  readonly since: number;
  /**
   * The record numbers of each client in database order, as ranges such as '1-120,122,121'. Null if the member could
   * not be read.
   */
  readonly records: Readonly<Record<string, string>> | null;
  readonly problem?: string;
}

/** All clients have stopped. Requests without an outcome are logged as unknown. */
export interface DatabaseClosedEvent {
  readonly type: 'store-closed';
  readonly ledger: string;
}

/** A problem with a user's own client or with the final read of a shard, which prevents a result. */
export interface DatabaseProblemEvent {
  readonly type: 'store-problem';
  readonly ledger: string;
  /**
   * 'run': The client has misbehaved, so the whole run is inconclusive. 'records': Only the signals about the stored
   * records, such as `lost`, are unknown.
   */
  readonly scope: 'run' | 'records';
  readonly message: string;
}
