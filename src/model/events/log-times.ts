/**
 * The name of the file that records when each log under logs/ grew, in lab time. It is separate from events.ndjson, so
 * that log output does not affect the event log.
 */
export const LOG_TIMES_FILE = 'log-times.ndjson';

/** A line of log-times.ndjson. The link namespace thread writes it. */
export type LogTime =
  /** The first line: the time of the `run-started` event, on the same clock as the other lines. */
  | { readonly startedNs: number }
  /** The size of a log at a point in time. The path is relative to logs/. */
  | { readonly atNs: number; readonly log: string; readonly bytes: number };
