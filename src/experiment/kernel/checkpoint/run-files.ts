import { chmodSync, lstatSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { removeTree } from '../../../base/linux/fs/remove-tree.ts';

/** A file of a run directory, or a folder if it has no content. */
export interface RunFileCopy {
  readonly name: string;
  readonly mode: number;
  readonly content?: Uint8Array;
}

/** A run that has written more gets no further checkpoints. */
const MAX_BYTES = 128 * 2 ** 20;
const BYTES_PER_FILE = 4096;

/** Copies the files that a guest has written to its run directory, so that a branch finds them in its own. */
export class GuestFiles {
  readonly #directory: string;
  /** The entries that the runner has made. The guest may write into those that are empty folders. */
  readonly #given: ReadonlyMap<string, 'input' | 'output'>;

  /** Call this before the guest starts. */
  constructor(directory: string) {
    this.#directory = directory;
    this.#given = new Map(
      readdirSync(directory, { withFileTypes: true }).map((entry) => {
        const isEmptyFolder = entry.isDirectory() && readdirSync(join(directory, entry.name)).length === 0;
        return [entry.name, isEmptyFolder ? 'output' : 'input'];
      }),
    );
  }

  /** Returns undefined if the files cannot be copied exactly. */
  copy(): readonly RunFileCopy[] | undefined {
    const names = this.#listWritten();
    const copies: RunFileCopy[] = [];
    let bytes = 0;
    for (const name of names) {
      const path = join(this.#directory, name);
      const stats = lstatSync(path);
      bytes += stats.size + BYTES_PER_FILE;
      if (bytes > MAX_BYTES || !(stats.isDirectory() || stats.isFile())) return undefined;
      if (stats.isDirectory()) for (const child of readdirSync(path)) names.push(join(name, child));
      copies.push({ name, mode: stats.mode & 0o777, ...(stats.isFile() && { content: readFileSync(path) }) });
    }
    return copies;
  }

  restore(copies: readonly RunFileCopy[]): void {
    for (const { name, mode, content } of copies) {
      const path = join(this.#directory, name);
      if (content === undefined) mkdirSync(path);
      else writeFileSync(path, content, { flag: 'wx', mode });
      chmodSync(path, mode);
    }
  }

  /** Undoes `restore`. */
  remove(): void {
    for (const name of this.#listWritten()) removeTree(join(this.#directory, name));
  }

  #listWritten(): string[] {
    return readdirSync(this.#directory).flatMap((name) => {
      const role = this.#given.get(name);
      if (role === 'output') return readdirSync(join(this.#directory, name)).map((child) => join(name, child));
      return role === 'input' ? [] : [name];
    });
  }
}
