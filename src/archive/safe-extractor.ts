import {
  chmodSync,
  closeSync,
  constants,
  linkSync,
  lutimesSync,
  mkdirSync,
  openSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import type { Headers } from 'tar-stream';
import { isPlainRelativePath } from '../remote/tar-stream.ts';
import { errorCode } from '../errors/chaos-error.ts';
import { libc } from '../linux/syscall/libc.ts';
import { ARCHIVE_ROOT } from '../runner/directory/archive-signature.ts';
import { allowedModeBits, ARCHIVE_PATHS } from './format.ts';

/**
 * Extracts an untrusted archive into a directory that only this user can enter. Each entry must be inside a directory
 * that an earlier entry created, and never replaces an existing file. So nothing is written outside that directory or
 * through a symbolic link.
 */
export class SafeExtractor implements Disposable {
  readonly #parent: string;
  readonly #directories = new Map<string, Headers>();
  readonly #files = new Set<string>();
  #openFile: { readonly fd: number; readonly header: Headers } | undefined;

  /** Creates the archive's top-level directory in `parent`. */
  constructor(parent: string) {
    this.#parent = parent;
    this.#create({ name: ARCHIVE_ROOT, type: 'directory', mode: 0o700 });
  }

  /**
   * Creates a member. A regular file stays open for `write` until `endFile`.
   * @throws Error for a member that `chaos export` does not write
   */
  add(header: Headers): void {
    const { name, type, mode = 0 } = header;
    const isInside = !name.includes('\0') && isPlainRelativePath(name) && this.#directories.has(dirname(name));
    if (!isInside) throw invalidMemberError(name, 'is not in a directory of the archive');
    if ((mode & ~allowedModeBits(type ?? '')) !== 0) throw invalidMemberError(name, 'is setuid or setgid');
    try {
      this.#create(header);
    } catch (error) {
      const code = errorCode(error);
      if (code === 'EEXIST') throw invalidMemberError(name, 'occurs twice');
      if (code === 'ENAMETOOLONG') throw invalidMemberError(name.slice(0, 200), 'has a name that is too long');
      throw error;
    }
  }

  write(chunk: Buffer): void {
    if (this.#openFile !== undefined) writeFileSync(this.#openFile.fd, chunk);
  }

  endFile(): void {
    const header = this.#openFile?.header;
    this[Symbol.dispose]();
    if (header !== undefined) this.#setAttributes(header);
  }

  /**
   * Sets the mode and time of all directories, innermost first. This is done last, because some directories are
   * read-only and each new file changes their modification time.
   */
  finish(): void {
    for (const header of [...this.#directories.values()].reverse()) this.#setAttributes(header);
  }

  [Symbol.dispose](): void {
    if (this.#openFile !== undefined) closeSync(this.#openFile.fd);
    this.#openFile = undefined;
  }

  #create(header: Headers): void {
    const { name, type } = header;
    const path = join(this.#parent, name);
    const target = header.linkname ?? '';
    if (type === 'directory') {
      mkdirSync(path, { mode: 0o700 });
      this.#directories.set(name, header);
    } else if (type === 'file') {
      this.#openFile = { fd: openSync(path, 'wx', 0o600), header };
      this.#files.add(name);
    } else if (type === 'link') {
      if (!this.#files.has(target))
        throw invalidMemberError(name, 'is a hard link to a file that is not in the archive');
      linkSync(join(this.#parent, target), path);
    } else if (type === 'symlink') {
      symlinkSync(target, path);
      this.#setAttributes(header);
    } else if (isLayerWhiteout(header)) {
      libc.mknod(path, constants.S_IFCHR, 0);
      this.#setAttributes(header);
    } else throw invalidMemberError(name, 'is a device or another special file');
  }

  /** Modification times matter. For example, Python compares them with its bytecode cache. */
  #setAttributes({ name, type, mode = 0, mtime }: Headers): void {
    const path = join(this.#parent, name);
    if (type !== 'symlink') chmodSync(path, mode);
    if (mtime !== undefined) lutimesSync(path, mtime, mtime);
  }
}

/**
 * Returns whether the entry is an overlayfs whiteout, the marker for a deleted file. It is the character device 0:0,
 * which any user may create and which cannot be opened.
 */
function isLayerWhiteout({ name, type, devmajor, devminor }: Headers): boolean {
  const isInLayer = name.startsWith(`${ARCHIVE_ROOT}/${ARCHIVE_PATHS.layers}/`);
  return isInLayer && type === 'character-device' && devmajor === 0 && devminor === 0;
}

function invalidMemberError(name: string, reason: string): Error {
  return new Error(`the member ${JSON.stringify(name)} ${reason}`);
}
