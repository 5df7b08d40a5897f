// Events of a ledger probe, which writes to a database and checks that no acknowledged write is lost. They record each
// client request, its outcome, and the final content of the database. `ledger` is the ID of the probe.
import { z } from 'zod';
import type { Stored } from '../../base/collections/stored.ts';
import { number, text } from './event-fields.ts';

/**
 * The outcome that a client saw. 'failed' means certainly not applied. 'unknown' means no response, or an ambiguous
 * one.
 */
const databaseRequestOutcomeSchema = z.enum(['acked', 'failed', 'unknown']);
export type DatabaseRequestOutcome = Stored<typeof databaseRequestOutcomeSchema>;

const registerAccess = {
  register: text,
  /** The database's version number of the value. Absent if the database has none or did not acknowledge the request. */
  revision: number.exactOptional(),
};
const append = z.object({ does: z.literal('append'), record: number });
const write = z.object({ does: z.literal('write'), value: text, ...registerAccess });
/** A null value means that the register was never written. */
const read = z.object({ does: z.literal('read'), value: text.nullable(), ...registerAccess });

/**
 * A database operation, named by `does`. It appends a numbered record, or writes or reads a register (a key with a
 * single value).
 */
export type DatabaseOperation = Stored<typeof append | typeof write | typeof read>;

const request = {
  type: z.literal('store-request'),
  ledger: text,
  client: text,
  /** The node or address that received the request. */
  member: text,
  since: number,
  /** The outcome that the client saw. */
  told: databaseRequestOutcomeSchema,
  /** Why the request was not acknowledged: an error code of the database or the connection. */
  problem: text.exactOptional(),
};

/** A client request, logged when its outcome is known. `since` is when it started. */
export const databaseRequestEventSchema = z.discriminatedUnion('does', [
  append.extend(request),
  write.extend(request),
  read.extend(request),
]);
export type DatabaseRequestEvent = Stored<typeof databaseRequestEventSchema>;

/** The content of a database member, read after the last request. */
export const databaseContentEventSchema = z.object({
  type: z.literal('store-content'),
  ledger: text,
  member: text,
  since: number,
  /**
   * The record numbers of each client in database order, as ranges such as '1-120,122,121'. Null if the member could
   * not be read.
   */
  records: z.record(z.string(), text).nullable(),
  problem: text.exactOptional(),
});
export type DatabaseContentEvent = Stored<typeof databaseContentEventSchema>;

/** All clients have stopped. Requests without an outcome are logged as unknown. */
export const databaseClosedEventSchema = z.object({ type: z.literal('store-closed'), ledger: text });

/** A problem with a user's own client or with the final read of a shard, which prevents a result. */
export const databaseProblemEventSchema = z.object({
  type: z.literal('store-problem'),
  ledger: text,
  /**
   * 'run': The client has misbehaved, so the whole run is inconclusive. 'records': Only the signals about the stored
   * records, such as `lost`, are unknown.
   */
  scope: z.enum(['run', 'records']),
  message: text,
});
export type DatabaseProblemEvent = Stored<typeof databaseProblemEventSchema>;
