import type { ImageManifest } from '../image/manifest.ts';
import type { EngineMessage } from '../events/engine-message.ts';
import type { LabReply, LabRequest } from '../events/lab-control.ts';
import type { KernelName, RunFile } from '../events/run-file.ts';
import type { InterruptSignal } from '../runner/interrupts.ts';
import type { RunPlacement } from '../runner/placement.ts';
import type { LoadedLab } from '../runner/read/read-lab.ts';
import type { RunRequest, RunSetup } from '../runner/run.ts';
import type { MachineCapacity } from '../runner/scheduler.ts';
import type { ArchiveChunk } from './tar-stream.ts';
import type { SerializedError } from './serialized-error.ts';

/** A channel is opened with a request; then the lab host answers, and home may say more. */
interface RemoteCall<Request, Response, FollowUp = never> {
  readonly request: Request;
  readonly answer: Response;
  readonly more: FollowUp;
}

/** All that home asks of a lab host. Both are the same build, so none of it has a version. */
export interface RemoteCalls {
  readonly facts: RemoteCall<null, LabHostFacts>;
  readonly runningLab: RemoteCall<
    { readonly name: string; readonly environment: Readonly<Record<string, string>> },
    LoadedLab
  >;
  /** answers with the directory that the archive is in from then on, until the connection ends */
  readonly files: RemoteCall<null, string, ArchiveChunk>;
  /** take the kernel of such a directory; answers why it is of no use there, or null */
  readonly kernel: RemoteCall<string, string | null>;
  /** take the images of an archive in such a directory */
  readonly images: RemoteCall<string, null, ControlCommand>;
  /** where it would run; throws where it cannot */
  readonly place: RemoteCall<RunRequest, RunPlacement>;
  readonly parts: RemoteCall<
    RunRequest,
    LineUpdate | { readonly type: 'parts'; readonly parts: RunSetup },
    ControlCommand
  >;
  readonly run: RemoteCall<
    { readonly asked: RunRequest; readonly reports: RemoteReportsDirectory },
    RunUpdate,
    ControlCommand
  >;
  /** the logs of a run directory; home says when it has them */
  readonly fetch: RemoteCall<string, ArchiveChunk, 'arrived'>;
  /** answers with its id, after all runs have come */
  readonly detach: RemoteCall<JobSpec, string, JobRunSpec>;
  /** of an id, or the only one: the job, then its runs */
  readonly attach: RemoteCall<string | null, JobSpec | JobRunSpec>;
  readonly follow: RemoteCall<
    { readonly id: string; readonly run: number; readonly attempt: number },
    RunUpdate,
    ControlCommand
  >;
  readonly stop: RemoteCall<string, null>;
  /** answers whether it has ended, and all that came of it has been fetched */
  readonly forget: RemoteCall<string, boolean>;
  /** with a lab that is up, or the only one */
  readonly talk: RemoteCall<string | null, LabReply, LabRequest>;
  /** what the program of errands does, which is the command line's */
  readonly errand: RemoteCall<unknown, RemoteCommandUpdate, ControlCommand>;
}

export interface LabHostFacts {
  readonly machine: MachineCapacity;
  /** those that this user can take on either kernel */
  readonly trees: Readonly<Record<KernelName, readonly ImageManifest[]>>;
  /** digests */
  readonly kernels: readonly string[];
}

/** Where the lab host keeps runs; null: no longer than their connection or job. */
export type RemoteReportsDirectory = string | null;

/** 'start': home has a directory for the run. 'resume': after `--pause-at`. */
export type ControlCommand = InterruptSignal | 'start' | 'resume';

interface LineUpdate {
  readonly type: 'line';
  readonly text: string;
}

export interface RemoteRunEnd {
  readonly type: 'end';
  readonly directory: string;
  /** of its events */
  readonly digest: string;
  readonly isBug: boolean;
  /** also if it cannot be fetched */
  readonly stays: boolean;
}

export type RunUpdate = (
  | LineUpdate
  | { readonly type: 'prepared'; readonly run: RunFile; readonly name: string }
  | { readonly type: 'engine'; readonly message: EngineMessage }
  | RemoteRunEnd
) & {
  /** of a detached run: how long ago it was */
  readonly ageMs?: number;
};

export type RemoteCommandUpdate =
  | { readonly type: 'out' | 'err'; readonly text: string }
  | { readonly type: 'exit'; readonly code: number }
  | { readonly type: 'error'; readonly error: SerializedError };

/** The runs of one command with `--detach`. */
export interface JobSpec {
  readonly id: string;
  readonly reports: RemoteReportsDirectory;
  /** places of its runs, as they start */
  readonly order: readonly number[];
  readonly atOnce: number;
  readonly retries: number;
  /** for whoever attaches */
  readonly note: unknown;
}

export interface JobRunSpec {
  readonly asked: RunRequest;
  /** for whoever attaches */
  readonly note: unknown;
}
