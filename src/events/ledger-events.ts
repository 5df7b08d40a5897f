/** Events of record/events.ts that tell what clients asked of a store, what they were told, and what it holds in the end. */

/** What a client was told. 'failed': surely not applied. 'unknown': no answer, or one that leaves it open. */
export type DatabaseRequestOutcome = 'acked' | 'failed' | 'unknown';

/** What was asked: a numbered record was added, or a register (a key with one value) was written or read. */
export type DatabaseOperation =
  | { readonly does: 'append'; readonly record: number }
  | ({ readonly does: 'write'; readonly value: string } & RegisterAccess)
  /** null: nothing was ever written there */
  | ({ readonly does: 'read'; readonly value: string | null } & RegisterAccess);

interface RegisterAccess {
  readonly register: string;
  /** The store's version number of the value. Absent if the store has none or did not acknowledge the request. */
  readonly revision?: number;
}

/** One request of a client, written down when its outcome was known; `since` is when it was begun. */
export type DatabaseRequestEvent = {
  readonly type: 'store-request';
  readonly ledger: string;
  readonly client: string;
  /** the node or address that was asked */
  readonly member: string;
  readonly since: number;
  readonly told: DatabaseRequestOutcome;
  /** why it was not acked: the store's own code, or that of the connection */
  readonly problem?: string;
} & DatabaseOperation;

/** What a member of the store held after everything: read after the last request. */
export interface DatabaseContentEvent {
  readonly type: 'store-content';
  readonly ledger: string;
  readonly member: string;
  readonly since: number;
  /**
   * By client: the numbers of its records in the order that the store has them in, as runs: '1-120,122,121'. null: the member
   * could not be read.
   */
  readonly records: Readonly<Record<string, string>> | null;
  readonly problem?: string;
}

/** No client asks any more. Requests without an outcome are in the log as unknown. */
export interface DatabaseClosedEvent {
  readonly type: 'store-closed';
  readonly ledger: string;
}
