import { accessSync, constants } from 'node:fs';
import { tmpdir } from 'node:os';

/** Returns the reason why temporary files cannot be created, with the remedy. A run needs none, but `chaos doctor` does. */
export function findTempDirectoryProblem(): string | undefined {
  try {
    accessSync(tmpdir(), constants.W_OK);
    return undefined;
  } catch {
    return `${tmpdir()} is not a writable directory. Set TMPDIR to another directory`;
  }
}
