import {
  closeSync,
  constants,
  fchmodSync,
  fsyncSync,
  ftruncateSync,
  lstatSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { exists } from '../../base/linux/fs/read-or-default.ts';
import { toFileError } from '../../base/linux/fs/file-error.ts';
import { tryLock } from '../../base/linux/fs/file-lock.ts';
import { openOwnedFile } from '../../base/linux/fs/ownership.ts';
import { detectArchiveEncoding } from '../runner/directory/archive-signature.ts';
import { OWNER_ONLY_MODE } from '../runner/directory/run-directory.ts';

/**
 * Writes an archive to FILE.partial, and renames it to FILE on `commit`. Disposing without a commit removes the partial
 * file. If the process is killed, the next export to the same file overwrites it.
 */
export class PartialFile implements Disposable {
  readonly path: string;
  readonly #target: string;
  readonly #fd: number;
  #isCommitted = false;

  /** @throws ChaosError 'usage' if the target exists and is not an exported run */
  constructor(target: string) {
    if (!exists(dirname(target))) {
      throw new ChaosError('usage', `the directory ${dirname(target)} does not exist`, {
        hint: 'create it, or choose another file with --out',
      });
    }
    const existing = lstatSync(target, { throwIfNoEntry: false });
    if (existing !== undefined && (!existing.isFile() || detectArchiveEncoding(target) === undefined)) {
      const problem = existing.isDirectory() ? 'is a directory' : 'exists and is not an exported run';
      throw new ChaosError('usage', `${target} ${problem}`, { hint: 'choose another file with --out' });
    }
    this.#target = target;
    this.path = `${target}.partial`;
    this.#fd = this.#withFileErrors(() => openOwnedFile(this.path, constants.O_WRONLY | constants.O_CREAT));
    if (tryLock(this.#fd) === 'busy') {
      closeSync(this.#fd);
      throw new ChaosError('usage', `another export is writing ${target}`);
    }
    fchmodSync(this.#fd, OWNER_ONLY_MODE.file);
    ftruncateSync(this.#fd);
  }

  write(bytes: Buffer): void {
    this.#withFileErrors(() => writeFileSync(this.#fd, bytes));
  }

  commit(): void {
    this.#withFileErrors(() => fsyncSync(this.#fd));
    renameSync(this.path, this.#target);
    this.#isCommitted = true;
  }

  [Symbol.dispose](): void {
    if (!this.#isCommitted) rmSync(this.path, { force: true });
    closeSync(this.#fd);
  }

  #withFileErrors<T>(action: () => T): T {
    try {
      return action();
    } catch (error) {
      const named = error instanceof Error ? Object.assign(error, { path: this.#target }) : error;
      throw toFileError(named, { operation: 'write' }) ?? error;
    }
  }
}
