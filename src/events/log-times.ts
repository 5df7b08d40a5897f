/** When the logs under logs/ grew, by lab time: beside the events, so that these are the same bytes with it and without. */
export const LOG_TIMES_FILE = 'log-times.ndjson';

/** A line of it. The room's thread writes them (wire/logs/log-times.ts). */
export type LogTime =
  /** first: the moment of the event `run-started`, by the clock of all the others */
  | { readonly startedNs: number }
  /** at this moment that log, named from logs/, had so many bytes */
  | { readonly atNs: number; readonly log: string; readonly bytes: number };
