import type { LabLock } from '../image/lab-lock.ts';
import type { EngineMessage } from '../events/engine-message.ts';
import type { RunFile } from '../events/run-file.ts';
import type { Environment } from '../linux/process/environment.ts';
import type { Interrupts } from './interrupts.ts';

/** The context that a caller supplies when it starts a run or a lab. */
export interface Caller {
  readonly environment: Environment;
  readonly interrupts: Interrupts;
  /** Prints a progress line about slow work before the run, such as an image build. */
  readonly log: (line: string) => void;
}

/** For a run on a lab host: the information that only the client has, because it read the files. */
export interface ClientContext {
  readonly git: RunFile['git'];
  /** The digests of the client's kernels. The lab host prefers these kernels if it has them. */
  readonly kernels: readonly string[];
  /** The packages in the lab's lock file. */
  readonly packages: LabLock['packages'];
  /**
   * Bound symbolic links that stay links, by their path in the run directory. They are sent separately from the files,
   * because they may resolve to something on the lab host.
   */
  readonly links: readonly { readonly name: string; readonly target: string }[];
}

/**
 * Creates the progress listener of a run, once the run is prepared.
 * @param nowMs the clock for messages that are delivered after they happened. Default: `performance.now`.
 */
export type ProgressFactory = (run: RunFile, nowMs?: () => number) => Promise<RunProgress>;

/** Receives the progress of a run. */
export interface RunProgress extends Disposable {
  handleMessage(message: EngineMessage): void;
  /** Prints a message from the runner. */
  print(text: string): void;
  /** The lab is held until `resume` is called. Returns a function that withdraws the offer. */
  readonly offerResume: (resume: () => void) => () => void;
}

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
