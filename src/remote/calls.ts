import type { ImageTree } from '../image/tree.ts';
import type { EngineMessage } from '../record/engine-message.ts';
import type { LabReply, LabRequest } from '../record/lab-control.ts';
import type { KernelName, RunFile } from '../record/run-file.ts';
import type { InterruptSignal } from '../runner/interrupts.ts';
import type { Place } from '../runner/place.ts';
import type { LabText } from '../runner/read/read-lab.ts';
import type { AskedRun, RunParts } from '../runner/run.ts';
import type { Machine } from '../runner/turns.ts';
import type { Piece } from './archive.ts';
import type { SentError } from './sent-error.ts';

/** A channel is opened with a request; then the lab host answers, and home may say more. */
interface Call<Request, Answer, More = never> {
  readonly request: Request;
  readonly answer: Answer;
  readonly more: More;
}

/** All that home asks of a lab host. Both are the same build, so none of it has a version. */
export interface Calls {
  readonly facts: Call<null, HostFacts>;
  readonly runningLab: Call<
    { readonly name: string; readonly environment: Readonly<Record<string, string>> },
    LabText
  >;
  /** answers with the directory that the archive is in from then on, until the connection ends */
  readonly files: Call<null, string, Piece>;
  /** take the kernel of such a directory; answers why it is of no use there, or null */
  readonly kernel: Call<string, string | null>;
  /** take the images of an archive in such a directory */
  readonly images: Call<string, null, Order>;
  /** where it would run; throws where it cannot */
  readonly place: Call<AskedRun, Place>;
  readonly parts: Call<
    AskedRun,
    Line | { readonly type: 'parts'; readonly parts: RunParts },
    Order
  >;
  readonly run: Call<{ readonly asked: AskedRun; readonly reports: Reports }, RunNews, Order>;
  /** the logs of a run directory; home says when it has them */
  readonly fetch: Call<string, Piece, 'arrived'>;
  /** answers with its id, after all runs have come */
  readonly detach: Call<Job, string, JobRun>;
  /** of an id, or the only one: the job, then its runs */
  readonly attach: Call<string | null, Job | JobRun>;
  readonly follow: Call<
    { readonly id: string; readonly run: number; readonly attempt: number },
    RunNews,
    Order
  >;
  readonly stop: Call<string, null>;
  /** answers whether it has ended, and all that came of it has been fetched */
  readonly forget: Call<string, boolean>;
  /** with a lab that is up, or the only one */
  readonly talk: Call<string | null, LabReply, LabRequest>;
  /** what the program of errands does, which is the command line's */
  readonly errand: Call<unknown, ErrandNews, Order>;
}

export interface HostFacts {
  readonly machine: Machine;
  /** those that this user can take on either kernel */
  readonly trees: Readonly<Record<KernelName, readonly ImageTree[]>>;
  /** digests */
  readonly kernels: readonly string[];
}

/** Where the lab host keeps runs; null: no longer than their connection or job. */
export type Reports = string | null;

/** 'start': home has a directory for the run. 'resume': after `--pause-at`. */
export type Order = InterruptSignal | 'start' | 'resume';

interface Line {
  readonly type: 'line';
  readonly text: string;
}

export interface RunEnd {
  readonly type: 'end';
  readonly directory: string;
  /** of its events */
  readonly digest: string;
  readonly isBug: boolean;
  /** also if it cannot be fetched */
  readonly stays: boolean;
}

export type RunNews = (
  | Line
  | { readonly type: 'prepared'; readonly run: RunFile; readonly name: string }
  | { readonly type: 'engine'; readonly message: EngineMessage }
  | RunEnd
) & {
  /** of a detached run: how long ago it was */
  readonly ageMs?: number;
};

export type ErrandNews =
  | { readonly type: 'out' | 'err'; readonly text: string }
  | { readonly type: 'exit'; readonly code: number }
  | { readonly type: 'error'; readonly error: SentError };

/** The runs of one command with `--detach`. */
export interface Job {
  readonly id: string;
  readonly reports: Reports;
  /** places of its runs, as they start */
  readonly order: readonly number[];
  readonly atOnce: number;
  readonly retries: number;
  /** for whoever attaches */
  readonly note: unknown;
}

export interface JobRun {
  readonly asked: AskedRun;
  /** for whoever attaches */
  readonly note: unknown;
}
