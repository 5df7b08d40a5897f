import { serializeError } from '../../runner/serialized-error.ts';
import type { JobOutcome, QueueJob } from '../protocol.ts';
import type { SourcePack } from '../source-pack.ts';

/** The message from a worker to its job process. */
export interface JobOrder {
  readonly job: QueueJob;
  /** In the order of the job's files. */
  readonly packs: readonly SourcePack[];
  /** An empty directory, which the worker removes afterwards. */
  readonly directory: string;
  readonly allowsImageBuilds: boolean;
}

export interface JobReply {
  readonly outcome: JobOutcome;
  /** The run directory, as a compressed tar archive. */
  readonly archive?: Buffer;
}

/** A job that this machine cannot run goes to another worker. */
export function toFailedOutcome(cause: unknown): JobOutcome {
  const error = serializeError(cause);
  return { type: error.code === 'cannot-run-here' ? 'declined' : 'rejected', error };
}
