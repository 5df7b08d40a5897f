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
import { ChaosError } from '../errors.ts';
import { exists } from '../host/absent.ts';
import { fileError } from '../host/file-error.ts';
import { tryLock } from '../host/file-lock.ts';
import { openOwnFile } from '../host/ownership.ts';
import { archiveEncoding } from '../runner/archive-signature.ts';
import { FOR_OWNER } from '../runner/run-directory.ts';

/**
 * An archive that gets its name only when it is complete. Until then it is FILE.partial, which disposal removes. After `kill -9`
 * the next export to the same file reuses it.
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
    if (existing !== undefined && (!existing.isFile() || archiveEncoding(target) === undefined)) {
      const problem = existing.isDirectory()
        ? 'is a directory'
        : 'exists and is not an exported run';
      throw new ChaosError('usage', `${target} ${problem}`, {
        hint: 'choose another file with --out',
      });
    }
    this.#target = target;
    this.path = `${target}.partial`;
    this.#fd = this.#named(() => openOwnFile(this.path, constants.O_WRONLY | constants.O_CREAT));
    if (tryLock(this.#fd) === 'taken') {
      closeSync(this.#fd);
      throw new ChaosError('usage', `another export is writing ${target}`);
    }
    fchmodSync(this.#fd, FOR_OWNER.file);
    ftruncateSync(this.#fd);
  }

  write(bytes: Buffer): void {
    this.#named(() => writeFileSync(this.#fd, bytes));
  }

  commit(): void {
    this.#named(() => fsyncSync(this.#fd));
    renameSync(this.path, this.#target);
    this.#isCommitted = true;
  }

  [Symbol.dispose](): void {
    if (!this.#isCommitted) rmSync(this.path, { force: true });
    closeSync(this.#fd);
  }

  #named<T>(action: () => T): T {
    try {
      return action();
    } catch (error) {
      const named = error instanceof Error ? Object.assign(error, { path: this.#target }) : error;
      throw fileError(named, { does: 'write' }) ?? error;
    }
  }
}
