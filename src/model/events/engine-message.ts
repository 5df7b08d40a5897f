import type { RunEvent } from './events.ts';

/** If a file with this name is in the run directory, the engine keeps the lab running after its last event. */
export const KEEP_LAB_FILE = 'keep-lab';

/**
 * Why the engine holds a lab (keeps it running for inspection). 'pause': `--pause-at`. 'request': `chaos debug`. 'end':
 * after the last event, before the teardown.
 */
export type HoldCause = 'pause' | 'request' | 'end';

/**
 * A live progress message from the engine to the runner, printed on standard output as one line of JSON. events.ndjson
 * is the authoritative record, but writes to it can be delayed by the embedded kernel's page cache.
 * On standard input, the engine accepts `interrupt` (end the run cleanly), `resume` (end a hold), and `relay` lines
 * with client data for a held lab (see `RelayLine`). End of input means that the runner is gone, and the engine exits
 * immediately.
 *
 * A detached job stores these messages for `chaos attach`, so their names are part of a file format. The exceptions are
 * `hold-started`, `relay-data` and `relay-ack`, which the runner consumes. `late` and `stood-still` are also the names
 * of the corresponding records in host.ndjson.
 */
export type EngineMessage =
  /** A transition to show in the terminal, never a frame or probe event. `shown` is the formatted value of a signal. */
  | { readonly type: 'event'; readonly event: RunEvent; readonly shown?: string }
  /** A periodic heartbeat. `labMs` counts from ready, or from the start of the engine before that. */
  | { readonly type: 'beat'; readonly labMs: number }
  /** The current setup activity, before ready. */
  | { readonly type: 'progress'; readonly text: string }
  /** The engine holds the lab and accepts `relay` lines. */
  | { readonly type: 'hold-started'; readonly cause: HoldCause }
  /** Sent by the runner after `hold-started`. The lab appears in `chaos lab list` under this name. */
  | {
      readonly type: 'lab-open';
      readonly cause: HoldCause;
      readonly lab: string;
      readonly why: string;
      /** For a run on a lab host, the suffix of a command that reaches the lab, such as ' --on lab'. */
      readonly commandSuffix?: string;
    }
  /** Sent by the runner when the hold of `lab-open` has ended. */
  | { readonly type: 'lab-closed' }
  /** The number of packets that were sent late since the last heartbeat, and the longest delay. Real clock only. */
  | { readonly type: 'late'; readonly count: number; readonly maxMs: number }
  /** The engine was stalled for `ms` milliseconds. The stall ended `labMs` after ready. Real clock only. */
  | { readonly type: 'stood-still'; readonly labMs: number; readonly ms: number }
  /** Writing events.ndjson failed with this errno. */
  | { readonly type: 'log-failed'; readonly code: string }
  /** Response data on a relayed connection to a held lab (see `LabReply`). A null `base64` closes the connection. */
  | { readonly type: 'relay-data'; readonly connectionId: number; readonly base64: string | null }
  /** Acknowledges a `relay` line. */
  | { readonly type: 'relay-ack' }
  | { readonly type: 'done'; readonly reason: string; readonly digest: string | null };
