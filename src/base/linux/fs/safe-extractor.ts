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
import { join } from 'node:path';
import { errorCode } from '../../errors/chaos-error.ts';
import { libc } from '../syscall/libc.ts';
import { InvalidMemberError, MemberTree, type MemberHeader } from './member-tree.ts';

/**
 * Writes the members of an untrusted archive into a directory. It applies the path rule of `MemberTree`, and never
 * replaces an existing file. The caller limits the sizes and modes, and removes the output after an error.
 */
export class SafeExtractor implements Disposable {
  readonly #parent: string;
  readonly #tree = new MemberTree();
  readonly #directories: MemberHeader[] = [];
  #openFile: { readonly fd: number; readonly header: MemberHeader } | undefined;

  constructor(parent: string) {
    this.#parent = parent;
  }

  /**
   * Creates a member. A regular file stays open for `write` until `endFile`.
   * @throws InvalidMemberError
   */
  add(header: MemberHeader): void {
    const { name } = header;
    this.#tree.add(header);
    try {
      this.#create(header);
    } catch (error) {
      const code = errorCode(error);
      if (code === 'EEXIST') throw new InvalidMemberError(name, 'occurs twice');
      if (code === 'ENAMETOOLONG') throw new InvalidMemberError(name.slice(0, 200), 'has a name that is too long');
      throw error;
    }
  }

  /**
   * Creates a complete member.
   * @throws InvalidMemberError
   */
  addWithContent(header: MemberHeader, content: Iterable<Buffer>): void {
    this.add(header);
    for (const chunk of content) this.write(chunk);
    this.endFile();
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
    for (const header of this.#directories.toReversed()) this.#setAttributes(header);
  }

  [Symbol.dispose](): void {
    if (this.#openFile !== undefined) closeSync(this.#openFile.fd);
    this.#openFile = undefined;
  }

  #create(header: MemberHeader): void {
    const { name, type } = header;
    const path = join(this.#parent, name);
    const target = header.linkname ?? '';
    if (type === 'directory') {
      mkdirSync(path, { mode: 0o700 });
      this.#directories.push(header);
    } else if (type === 'file') {
      this.#openFile = { fd: openSync(path, 'wx', 0o600), header };
    } else if (type === 'link') {
      linkSync(join(this.#parent, target), path);
    } else if (type === 'symlink') {
      symlinkSync(target, path);
      this.#setAttributes(header);
    } else if (type === 'whiteout') {
      libc.mknod(path, constants.S_IFCHR, 0);
      this.#setAttributes(header);
    } else throw new InvalidMemberError(name, 'is a device or another special file');
  }

  /** Modification times matter. For example, Python compares them with its bytecode cache. */
  #setAttributes({ name, type, mode = 0, mtime }: MemberHeader): void {
    const path = join(this.#parent, name);
    if (type !== 'symlink') chmodSync(path, mode);
    if (mtime !== undefined) lutimesSync(path, mtime, mtime);
  }
}
