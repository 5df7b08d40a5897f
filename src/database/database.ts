import type { Socket } from 'node:net';

/** What is known of a store before anything runs. */
export interface DatabaseKind {
  readonly about: string;
  /** its usual one */
  readonly port: number;
  /** how it is spoken to (`x-run.ts`): loaded when a scenario has such a store */
  load(): Promise<DatabaseAdapter>;
}

/** A numbered record of a client. */
export interface StoredRecord {
  readonly client: string;
  readonly record: number;
}

/** One connection to one member. Whatever fails rejects, with the error as it came. One request at a time. */
export interface DatabaseSession {
  /** resolves when the store has acknowledged it */
  append(record: StoredRecord): Promise<void>;
  write(register: string, value: string): Promise<void>;
  /** null: nothing was ever written there */
  read(register: string): Promise<string | null>;
  /**
   * The version number of the value that the last `write` stored or the last `read` returned; 0 if there was no value. Only for
   * stores that give each later write of a key a higher number, on all members.
   */
  lastRevision?(): number;
  /** every record that this member itself holds, as often as it holds it, in the order of their writing */
  records(): Promise<readonly StoredRecord[]>;
  /** Remove all of it, and what was made for it if nobody else needs that; where there is nothing, that is well too. */
  removeData(): Promise<void>;
  close(): void;
}

/** What the store's own code of an error says. */
export interface DatabaseErrorInfo {
  /** 'failed': the request was surely not applied */
  readonly told: 'failed' | 'unknown';
  readonly problem: string;
}

export interface DatabaseAdapter {
  /** @param socket connected; `ledger`: what keeps this probe's records apart from others in the same store */
  open(socket: Socket, ledger: string): Promise<DatabaseSession>;
  /** undefined: the error is none of the store's, so the connection has failed */
  classifyError(error: unknown): DatabaseErrorInfo | undefined;
}
