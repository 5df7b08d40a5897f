import type { Socket } from 'node:net';

/** The static description of a supported database. */
export interface DatabaseKind {
  readonly about: string;
  /** The default port. */
  readonly port: number;
  /** Loads the client code. It is only loaded if a scenario uses this database. */
  load(): Promise<DatabaseAdapter>;
}

/** A numbered record of a client. */
export interface StoredRecord {
  readonly client: string;
  readonly record: number;
}

/** One connection to one member, for one request at a time. On failure, methods reject with the original error. */
export interface DatabaseSession {
  /** Resolves when the database has acknowledged the record. */
  append(record: StoredRecord): Promise<void>;
  write(register: string, value: string): Promise<void>;
  /** Resolves to null if the register has never been written. */
  read(register: string): Promise<string | null>;
  /**
   * Returns the version number of the value that the last `write` stored or the last `read` returned, or 0 if there was
   * no value. Only for databases that give each later write of a key a higher number, on all members.
   */
  getLastRevision?(): number;
  /** Returns the records in this member's local data, in write order and including duplicates. */
  records(): Promise<readonly StoredRecord[]>;
  /**
   * Removes the ledger's data, and the tables created for it if nothing else uses them. Succeeds if there is no data.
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

export interface DatabaseAdapter {
  /**
   * @param socket a connected socket
   * @param ledger the key that separates this probe's records from others in the same database
   */
  open(socket: Socket, ledger: string): Promise<DatabaseSession>;
  /** Returns undefined if the error did not come from the database, which means that the connection failed. */
  classifyError(error: unknown): DatabaseErrorInfo | undefined;
}
