import { z } from 'zod';
import type { Stored } from '../../base/collections/stored.ts';
import { number, text, texts } from './event-fields.ts';

/** The kernel ran out of memory and killed processes. */
const outOfMemorySchema = z.object({
  type: z.literal('out-of-memory'),
  /** The memory of the embedded kernel. Null if the machine or the run's cgroup ran out. */
  guestMemoryMb: number.nullable(),
  /** The distinct names of the killed processes. */
  killed: texts,
  /** Set if the file system that holds the embedded kernel's memory was full. */
  isMemoryFileSystemFull: z.literal(true).optional(),
});
export type OutOfMemory = Stored<typeof outOfMemorySchema>;

/**
 * With the warp clock, a program computed at `t` (lab ns since ready) without taking lab time. Even a machine that is
 * twice as fast as the host would have needed `ms` more. The embedded kernel sends this record among the engine's
 * messages (kernel patch 0033).
 */
const computationSchema = z.object({
  type: z.literal('computed'),
  t: number,
  ms: number,
  hostname: text,
  program: text,
  /** The TCP ports on which only the computing thread accepts connections or reads requests. */
  ports: z.array(number),
});
export type Computation = Stored<typeof computationSchema>;

export const hostEventBodySchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('started'), argv: texts, pid: number }),
  z.object({
    type: z.literal('engine-started'),
    kernel: text,
    clock: text,
    /** Where the run left a checkpoint: after the engine had loaded, or at this time in ns since ready. */
    checkpoint: z.union([z.literal('engine'), number]).exactOptional(),
  }),
  /** The lab time at this wall time, in ns since ready. */
  z.object({ type: z.literal('progress'), t: number }),
  z.object({
    type: z.literal('stall'),
    wallMs: number,
    culprit: text,
    /** The links on which frames looped during the stall, busiest first. The lab's first link is 1. */
    busiest: z.array(number).exactOptional(),
  }),
  /**
   * The number of packets that were sent late since the previous such record. The engine always sends a final record,
   * even if no packet was late.
   */
  z.object({ type: z.literal('late'), count: number, maxMs: number }),
  /** The engine did not run for `ms`, until `t` (lab ns since ready). It was stopped, or the machine was overloaded. */
  z.object({ type: z.literal('stood-still'), t: number, ms: number }),
  computationSchema,
  /** The wall clock was stepped. Frame and packet timestamps around that time are off by the same amount. */
  z.object({ type: z.literal('clock-set'), byMs: number }),
  /** The run stopped at the time of `--pause-at`. */
  z.object({ type: z.literal('paused') }),
  /**
   * A user ran a command or shell in this node before the observation ended. `node` is empty if the request could not
   * be parsed.
   */
  z.object({ type: z.literal('touched'), node: text }),
  /** Writing events.ndjson failed. */
  z.object({ type: z.literal('log-failed'), message: text }),
  outOfMemorySchema,
  z.object({ type: z.literal('interrupt'), signal: text, second: z.boolean() }),
  /** The runner asked the engine to stop, because the run had used its real time. */
  z.object({ type: z.literal('wall-limit'), limitMs: number }),
  z.object({ type: z.literal('killed'), reason: text }),
  z.object({ type: z.literal('engine-ended'), code: number.nullable(), signal: text.nullable() }),
  z.object({ type: z.literal('fingerprint'), when: z.enum(['before', 'after']), digest: text }),
  z.object({ type: z.literal('left-behind'), what: texts }),
  /** A route of an existing lab lost an equal-cost next hop, and did not get it back by the end of the run. */
  z.object({ type: z.literal('paths-lost'), what: text }),
  /** The engine died. Lists the journal steps that another process undid, and those that failed. */
  z.object({
    type: z.literal('undone'),
    by: z.enum(['watchdog', 'runner', 'cleanup']),
    what: texts,
    failures: texts,
  }),
  /**
   * The final record, called the seal. `events` is the SHA-256 of events.ndjson as reported by the engine, or null if
   * it reported none. `host` is the SHA-256 of this file up to this line. Both are absent if run.json does not list
   * 'seal' in `records`.
   */
  z.object({
    type: z.literal('ended'),
    wallMs: number,
    events: text.nullable().exactOptional(),
    host: text.exactOptional(),
  }),
]);

/**
 * One line of host.ndjson, which records events on the host in wall-clock time. Only the runner writes it. `wall` is in
 * ms since the Unix epoch.
 */
export type HostEvent = { readonly wall: number } & Stored<typeof hostEventBodySchema>;
