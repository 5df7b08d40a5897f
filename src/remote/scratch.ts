import { randomBytes } from 'node:crypto';
import { closeSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { exists } from '../linux/fs/read-or-default.ts';
import { stateDirectory } from '../linux/paths/cache-directory.ts';
import { acquireLockFile } from '../linux/fs/file-lock.ts';
import { makeDirectory } from '../linux/fs/make-directory.ts';
import { listDirectory } from '../linux/fs/list-directory.ts';
import { removeTree } from '../linux/fs/remove-tree.ts';
import { openUndoRegistry, OWNER_ONLY_MODE } from '../runner/run-directory.ts';

/** A directory with this file is kept, whether or not anybody holds it: it is that of a detached job. */
export const JOB_FILE = 'job.json';

/** 'remote': files on their way to or from a lab host. 'archives': exported runs that are being replayed. */
type ScratchPurpose = 'remote' | 'archives';

/** Not /tmp, which may be memory, and is emptied while a job waits to be fetched. */
function scratchRoot(purpose: ScratchPurpose): string {
  return join(stateDirectory(process.env), purpose);
}

export function scratchLockPath(directory: string): string {
  return `${directory}.lock`;
}

export function listScratchDirectories(purpose: ScratchPurpose = 'remote'): readonly string[] {
  const locks = listDirectory(scratchRoot(purpose)).filter((name) => name.endsWith('.lock'));
  return locks.map((name) => join(scratchRoot(purpose), name.slice(0, -'.lock'.length)));
}

/** A directory for what travels, made when it is first needed. What a killed process leaves goes with the next one. */
export class ScratchDirectory implements Disposable {
  readonly #purpose: ScratchPurpose;
  #held: { readonly directory: string; readonly lock: number } | undefined;

  constructor(purpose: ScratchPurpose = 'remote') {
    this.#purpose = purpose;
  }

  path(): string {
    return this.#acquire().directory;
  }

  /** whoever has it open holds the directory */
  lock(): number {
    return this.#acquire().lock;
  }

  contains(path: string): boolean {
    return this.#held !== undefined && path.startsWith(`${this.#held.directory}/`);
  }

  [Symbol.dispose](): void {
    if (this.#held !== undefined) closeSync(this.#held.lock);
    this.#held = undefined;
    sweepScratch(this.#purpose);
  }

  #acquire(): { readonly directory: string; readonly lock: number } {
    while (this.#held === undefined) {
      makeDirectory(scratchRoot(this.#purpose), OWNER_ONLY_MODE.directory);
      const directory = join(scratchRoot(this.#purpose), randomBytes(6).toString('hex'));
      const lock = acquireLockFile(scratchLockPath(directory));
      if (lock !== undefined) this.#held = { directory, lock };
    }
    makeDirectory(this.#held.directory, OWNER_ONLY_MODE.directory);
    return this.#held;
  }
}

/** Remove those that nobody holds. */
export function sweepScratch(purpose: ScratchPurpose = 'remote'): void {
  for (const directory of listScratchDirectories(purpose)) {
    const lock = acquireLockFile(scratchLockPath(directory));
    if (lock === undefined) continue;
    if (!exists(join(directory, JOB_FILE)) && !hasUndoJournal(directory)) {
      removeTree(directory);
      rmSync(scratchLockPath(directory));
    }
    closeSync(lock);
  }
}

/** Is a run there whose journal is all that knows what is still to be undone? */
export function hasUndoJournal(directory: string): boolean {
  return openUndoRegistry(process.env)
    .list()
    .some(({ run }) => `${run.runDirectory}/`.startsWith(`${directory}/`));
}
