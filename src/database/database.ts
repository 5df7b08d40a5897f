import type { Socket } from 'node:net';

/** The static description of a supported database. */
export interface DatabaseKind {
  readonly about: string;
  /** The default port. */
  readonly port: number;
  /** Loads the client code. It is only loaded if a scenario uses this database. */
  load(): Promise<DatabaseAdapter>;
}

/** A record that a client wrote, identified by the client's name and the record's sequence number. */
export interface StoredRecord {
  readonly client: string;
  readonly record: number;
}

/**
 * One connection to one database member (server), for one request at a time. A register is a key that all clients
 * share. On failure, methods reject with the original error.
 */
export interface DatabaseSession {
  /** Resolves when the database has acknowledged the record. */
  append(record: StoredRecord): Promise<void>;
  write(register: string, value: string): Promise<void>;
  /** Resolves to null if the register has never been written. */
  read(register: string): Promise<string | null>;
  /**
   * Returns the version number of the value from the last `write` or `read`, or 0 if there was no value. Implement this
   * only if the version of a key increases with every write, consistently on all members.
   */
  getLastRevision?(): number;
  /** Returns the records in this member's local data, in write order and including duplicates. */
  records(): Promise<readonly StoredRecord[]>;
  /**
   * Removes the probe's records and registers, and drops their tables if nothing else uses them. Succeeds if there is
   * no data.
   */
  removeData(): Promise<void>;
  close(): void;
}

/** The meaning of a database error code. */
export interface DatabaseErrorInfo {
  /** The outcome for the client. 'failed' means that the request was definitely not applied. */
  readonly told: 'failed' | 'unknown';
  readonly problem: string;
}

/** The client code for one type of database, as used by the `ledger` probe. */
export interface DatabaseAdapter {
  /**
   * @param socket a connected socket
   * @param ledger the key that separates this probe's records from others in the same database
   */
  open(socket: Socket, ledger: string): Promise<DatabaseSession>;
  /** Returns undefined if the error did not come from the database, which means that the connection failed. */
  classifyError(error: unknown): DatabaseErrorInfo | undefined;
}
