import type { LabLock } from '../../lab/image/locks/lab-lock.ts';
import type { EngineMessage } from '../../model/events/engine-message.ts';
import type { RunFile } from '../../experiment/run-file/run-file.ts';
import type { Environment } from '../../base/linux/process/environment.ts';
import type { Interrupts } from './interrupts.ts';

/** The context that a caller supplies when it starts a run or a lab. */
export interface Caller {
  readonly environment: Environment;
  readonly interrupts: Interrupts;
  /** Prints a progress line about slow work before the run, such as an image build. */
  readonly log: (line: string) => void;
  /** If true, a missing image is an error, and is not built. */
  readonly isImageStoreReadOnly?: boolean;
}

/**
 * Extra information for a run on a remote lab host. Only the client has it, because the scenario and lab files are on
 * the client.
 */
export interface ClientContext {
  readonly git: RunFile['git'];
  /** The digests of the client's kernels. The lab host prefers these kernels if it has them. */
  readonly kernels: readonly string[];
  /** The packages in the lab's lock file. */
  readonly packages: LabLock['packages'];
  /**
   * The symbolic links among the files that are mounted into nodes, by their path in the run directory. They are sent
   * separately from the regular files, because they could resolve to a file on the lab host.
   */
  readonly links: readonly { readonly name: string; readonly target: string }[];
  readonly boundPaths?: RunFile['boundPaths'];
}

/**
 * Creates the progress listener of a run, once the run is prepared.
 * @param nowMs returns the time of the current message, for messages that are delivered late. Default:
 * `performance.now`.
 */
export type ProgressFactory = (run: RunFile, nowMs?: () => number) => Promise<RunProgress>;

/** Receives the progress of a run. */
export interface RunProgress extends Disposable {
  handleMessage(message: EngineMessage): void;
  /** Prints a message from the runner. */
  print(text: string): void;
  /**
   * Called when the lab is paused or kept up for the user. The listener calls `resume` to let the run continue. Returns
   * a function that the runner calls when the lab is no longer waiting.
   */
  readonly offerResume: (resume: () => void) => () => void;
}

/** A progress listener that prints nothing and never waits for the user. */
export const silentProgress: RunProgress = {
  handleMessage: () => undefined,
  print: () => undefined,
  offerResume(resume) {
    // There is no user to wait for.
    resume();
    return () => undefined;
  },
  [Symbol.dispose]: () => undefined,
};
