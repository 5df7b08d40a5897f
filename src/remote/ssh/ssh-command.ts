import type { Readable } from 'node:stream';
import type { StreamPair } from '../heartbeat.ts';

/** A command on the lab host. Its connection lasts as long as this process. */
export interface SshCommand extends StreamPair {
  /** its standard error, with that of `ssh` */
  readonly errors: Readable;
  /** when all that it has said is read */
  readonly ended: Promise<unknown>;
  /** whoever is at the terminal may still be asked for a password, and take their time */
  readonly mayPrompt: boolean;
}
