import { dirname } from 'node:path';
import { isPlainRelativePath } from '../../text/relative-path.ts';

/** The fields of a tar header that describe a member of an archive. */
export interface MemberHeader {
  readonly name: string;
  /** 'directory', 'file', 'symlink', 'link' for a hard link, or 'whiteout'. Any other type is rejected. */
  readonly type?: string | null | undefined;
  readonly mode?: number | undefined;
  readonly linkname?: string | null | undefined;
  /** A number is in seconds since 1970. If it is absent, the member gets the current time. */
  readonly mtime?: Date | number | undefined;
}

export class InvalidMemberError extends Error {
  readonly member: string;

  constructor(member: string, reason: string) {
    super(`the member ${JSON.stringify(member)} ${reason}`);
    this.member = member;
  }
}

/**
 * The path rule for untrusted archives. Each member occurs once, at the top level or directly inside a directory that
 * comes before it. So no path leaves the archive or leads through a symbolic link.
 */
export class MemberTree {
  readonly #types = new Map<string, MemberHeader['type']>([['.', 'directory']]);

  /** @throws InvalidMemberError */
  add({ name, type, linkname }: MemberHeader): void {
    if (name.includes('\0') || !isPlainRelativePath(name) || this.#types.get(dirname(name)) !== 'directory') {
      throw new InvalidMemberError(name, 'is not in a directory of the archive');
    }
    if (this.#types.has(name)) throw new InvalidMemberError(name, 'occurs twice');
    if (type === 'link' && this.#types.get(linkname ?? '') !== 'file') {
      throw new InvalidMemberError(name, 'is a hard link to a file that is not in the archive');
    }
    this.#types.set(name, type);
  }
}
