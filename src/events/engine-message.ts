import type { RunEvent } from './events.ts';

/** If this file is in the run directory, the engine holds the lab after its last event. */
export const KEEP_LAB_FILE = 'keep-lab';

/** 'pause': `--pause-at`. 'request': the moment of `chaos debug`. 'end': after the last event, before the teardown. */
export type HoldCause = 'pause' | 'request' | 'end';

/**
 * What the engine prints on its standard output, one JSON object a line: live progress for the outer process. The
 * truth is events.ndjson; a hostfs page cache may hold that back, a console line never. On its standard input the
 * engine takes the line `interrupt` (end the run in good order) and `resume` (leave a hold); end of file means
 * that the outer process is gone: the engine ends at once. A lab that is held in the embedded kernel is talked to in
 * `talk` lines as well (relay-line.ts).
 */
export type EngineMessage =
  /** a transition worth a line in the terminal (never frames or probe seconds); `shown`: a signal's value for people */
  | { readonly type: 'event'; readonly event: RunEvent; readonly shown?: string }
  /** lab time goes on: once a lab second; before ready `t` is negative and counts from the start of the engine */
  | { readonly type: 'beat'; readonly labMs: number }
  /** before ready: what is being done */
  | { readonly type: 'progress'; readonly text: string }
  /** the engine holds the lab and accepts `talk` lines */
  | { readonly type: 'held'; readonly cause: HoldCause }
  /** from the runner, after `held`: the lab is in `chaos lab list` under this name */
  | {
      readonly type: 'lab-open';
      readonly cause: HoldCause;
      readonly lab: string;
      readonly why: string;
      /** for a run on a lab host, the end of a command that reaches the lab: ' --on lab' */
      readonly on?: string;
    }
  /** from the runner: the hold of `lab-open` has ended */
  | { readonly type: 'lab-closed' }
  /** sends that were late in the real clock since the last beat */
  | { readonly type: 'late'; readonly count: number; readonly maxMs: number }
  /** real clock: the engine got no time for so long, until `labMs` since ready */
  | { readonly type: 'stood-still'; readonly labMs: number; readonly ms: number }
  /** events.ndjson cannot be written on: the errno */
  | { readonly type: 'log-failed'; readonly code: string }
  /** of a conversation with a lab that is held (lab-control.ts): what it answers; null: it has ended it */
  | { readonly type: 'talk'; readonly conversation: number; readonly base64: string | null }
  /** a `talk` line has come */
  | { readonly type: 'heard' }
  | { readonly type: 'done'; readonly reason: string; readonly digest: string | null };
