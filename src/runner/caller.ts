import type { LabLock } from '../image/lab-lock.ts';
import type { EngineMessage } from '../events/engine-message.ts';
import type { RunFile } from '../events/run-file.ts';
import type { Interrupts } from './interrupts.ts';

/** What whoever starts a run, or holds a lab, adds to it. */
export interface Caller {
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly interrupts: Interrupts;
  /** a line about what takes its time before the run: images that are made */
  readonly log: (line: string) => void;
}

/** Of a run on a lab host: what only the machine knows that has read its files. */
export interface ClientContext {
  readonly git: RunFile['git'];
  /** digests of its kernels, which are taken where the lab host has them */
  readonly kernels: readonly string[];
  /** of the lock beside the lab file */
  readonly packages: LabLock['packages'];
  /** Bound links that stay links, by names in the run directory. Apart from the files: on the lab host they may lead somewhere. */
  readonly links: readonly { readonly name: string; readonly target: string }[];
}

/**
 * Gives who is told how a run goes, once everything is ready.
 * @param nowMs when it was, for what is told later than it happens; default: `performance.now`
 */
export type ProgressFactory = (run: RunFile, nowMs?: () => number) => Promise<RunProgress>;

/** Who is told how a run goes on. */
export interface RunProgress extends Disposable {
  message(message: EngineMessage): void;
  /** a line of ours in between */
  print(text: string): void;
  /** The lab is held until `resume` is called. Returns a function that withdraws the offer. */
  readonly offerResume: (resume: () => void) => () => void;
}

export const silentProgress: RunProgress = {
  message: () => undefined,
  print: () => undefined,
  offerResume(resume) {
    // There is no user to wait for.
    resume();
    return () => undefined;
  },
  [Symbol.dispose]: () => undefined,
};
