import { errnoName, lastErrno, libc, libcAttributes } from './libc.ts';

/** What one call may give at most (xattr(7)); one for all calls, which a layer has thousands of. */
const answer = Buffer.alloc(64 * 1024);

/** The names of a file's extended attributes, of a link itself; none where the file system has none. */
export function attributeNames(path: string): readonly string[] {
  const length = libcAttributes.llistxattr(path, answer, answer.length);
  if (length <= 0) return [];
  return answer.toString('utf8', 0, length).split('\0').slice(0, -1);
}

/** The value of an extended attribute; undefined where the file has no such one. */
export function attributeOf(path: string, name: string): Buffer | undefined {
  const length = libcAttributes.lgetxattr(path, name, answer, answer.length);
  return length < 0 ? undefined : Buffer.from(answer.subarray(0, length));
}

export function removeAttribute(path: string, name: string): void {
  if (libcAttributes.lremovexattr(path, name) >= 0) return;
  throw new Error(`cannot remove the attribute ${name} from ${path}: ${errnoName(lastErrno())}`);
}

/** @throws SystemCallError where the file system has none, or this user may not */
export function setAttribute(path: string, name: string, value: Buffer): void {
  libc.lsetxattr(path, name, value, value.length, 0);
}
