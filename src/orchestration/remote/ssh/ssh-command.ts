import type { Readable } from 'node:stream';
import type { StreamPair } from '../heartbeat.ts';

/** A command that runs on the lab host over SSH. Its connection lasts as long as this process. */
export interface SshCommand extends StreamPair {
  /** The standard error of the command and of `ssh`. */
  readonly stderr: Readable;
  /** Resolves when all output has been read. */
  readonly ended: Promise<unknown>;
  /** True if the user may still be prompted for a password, which can take any amount of time. */
  readonly mayPrompt: boolean;
}
