import type { ImageManifest } from '../../model/topology/image-manifest.ts';
import type { EngineMessage } from '../../model/events/engine-message.ts';
import type { LabReply, LabRequest } from '../../model/events/lab-control.ts';
import type { KernelName, RunFile } from '../../experiment/run-file/run-file.ts';
import type { InterruptSignal } from '../runner/interrupts.ts';
import type { RunPlacement } from '../runner/placement.ts';
import type { LoadedLab } from '../runner/read/read-lab.ts';
import type { RunRequest, RunSetup } from '../runner/run.ts';
import type { MachineCapacity } from '../runner/machine-capacity.ts';
import type { ArchiveChunk } from './tar-stream.ts';
import type { SerializedError } from '../runner/serialized-error.ts';

/**
 * The client opens a channel with a `request`. The server then sends `response` messages, and the client may send `followUp` messages.
 */
interface RemoteCall<Request, Response, FollowUp = never> {
  readonly request: Request;
  readonly response: Response;
  readonly followUp: FollowUp;
}

/**
 * All remote procedure calls from the client to a lab host, the remote machine that `--on` selects. Both sides run the
 * same build, so the protocol has no version.
 */
export interface RemoteCalls {
  readonly hostInfo: RemoteCall<null, LabHostInfo>;
  readonly runningLab: RemoteCall<
    { readonly name: string; readonly environment: Readonly<Record<string, string>> },
    LoadedLab
  >;
  /** Uploads an archive. Returns the directory that holds its files until the connection ends. */
  readonly files: RemoteCall<null, string, ArchiveChunk>;
  /** Installs the kernel from an uploaded directory. Returns null, or the reason why the kernel is unusable. */
  readonly kernel: RemoteCall<string, string | null>;
  /** Imports the images from an uploaded archive. */
  readonly images: RemoteCall<string, null, ControlCommand>;
  /** Returns the driver, kernel and clock that the run would use, or throws if it cannot run. */
  readonly placement: RemoteCall<RunRequest, RunPlacement>;
  readonly setup: RemoteCall<
    RunRequest,
    LineUpdate | { readonly type: 'setup'; readonly setup: RunSetup },
    ControlCommand
  >;
  readonly run: RemoteCall<
    { readonly request: RunRequest; readonly reports: RemoteReportsDirectory },
    RunUpdate,
    ControlCommand
  >;
  /** Downloads the logs of a run directory. The client confirms when it has them. */
  readonly fetch: RemoteCall<string, ArchiveChunk, 'received'>;
  /** Starts a detached job after all its runs have arrived, and returns the job ID. */
  readonly detach: RemoteCall<JobSpec, string, JobRunSpec>;
  /** Returns a detached job, and then each of its runs. If the ID is null, there must be exactly one job. */
  readonly attach: RemoteCall<string | null, JobSpec | JobRunSpec>;
  /** Returns one run of a detached job. */
  readonly jobRun: RemoteCall<{ readonly id: string; readonly run: number }, JobRunSpec>;
  readonly follow: RemoteCall<
    { readonly id: string; readonly run: number; readonly attempt: number },
    RunUpdate,
    ControlCommand
  >;
  readonly stop: RemoteCall<string, null>;
  /** Removes a job if it has ended and all its results have been fetched. Returns whether it did. */
  readonly removeJob: RemoteCall<string, boolean>;
  /** Connects to a running lab. If the name is null, there must be exactly one lab. */
  readonly connectLab: RemoteCall<string | null, LabReply, LabRequest>;
  /** Runs a CLI command on the lab host. The CLI code defines the type of the request. */
  readonly command: RemoteCall<unknown, RemoteCommandUpdate, ControlCommand>;
}

/** The capacity of a lab host, and the images and kernels that are installed on it. */
export interface LabHostInfo {
  readonly machine: MachineCapacity;
  /** The images that this user can use, for each kernel. */
  readonly usableImages: Readonly<Record<KernelName, readonly ImageManifest[]>>;
  /** The digests of the installed kernels. */
  readonly kernelDigests: readonly string[];
}

/** The directory in which the lab host keeps runs. With null, runs are removed when their connection or job ends. */
export type RemoteReportsDirectory = string | null;

/**
 * A command from the client during a call. 'start' means that the client has created the run directory. 'resume'
 * continues after `--pause-at`.
 */
export type ControlCommand = InterruptSignal | 'start' | 'resume';

interface LineUpdate {
  readonly type: 'line';
  readonly text: string;
}

export interface RemoteRunEnd {
  readonly type: 'end';
  readonly directory: string;
  /** The checksum of the event log. */
  readonly digest: string;
  readonly isBug: boolean;
  /** True if the run stays on the lab host even if the download fails. */
  readonly stays: boolean;
}

export type RunUpdate = (
  | LineUpdate
  | { readonly type: 'prepared'; readonly run: RunFile; readonly name: string }
  | { readonly type: 'engine'; readonly message: EngineMessage }
  | RemoteRunEnd
) & {
  /** For a detached run, the age of this update. */
  readonly ageMs?: number;
};

export type RemoteCommandUpdate =
  | { readonly type: 'out' | 'err'; readonly text: string }
  | { readonly type: 'exit'; readonly code: number }
  | { readonly type: 'error'; readonly error: SerializedError };

/** A detached job: the runs of one `chaos run --detach` command. */
export interface JobSpec {
  readonly id: string;
  readonly reports: RemoteReportsDirectory;
  /** The indexes of the runs, in start order. */
  readonly order: readonly number[];
  /** The maximum number of concurrent runs. */
  readonly atOnce: number;
  readonly retries: number;
  /** Data that the server stores unchanged, and returns to a client that attaches to the job. */
  readonly note: unknown;
}

export interface JobRunSpec {
  /** The run to execute. */
  readonly asked: RunRequest;
  /** Data that the server stores unchanged, and returns to a client that attaches to the job. */
  readonly note: unknown;
}
