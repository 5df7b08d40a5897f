import { tmpdir } from 'node:os';
import { isWritable } from '../fs/read-or-default.ts';

/** Returns the reason why temporary files cannot be created, with the remedy. A run needs none, but `chaos doctor` does. */
export function findTempDirectoryProblem(): string | undefined {
  return isWritable(tmpdir()) ? undefined : `${tmpdir()} is not a writable directory. Set TMPDIR to another directory`;
}
