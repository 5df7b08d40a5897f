import { errnoName, lastErrno, libc, libcAttributes } from '../syscall/libc.ts';

/** What one call may give at most (xattr(7)); one for all calls, which a layer has thousands of. */
const resultBuffer = Buffer.alloc(64 * 1024);

/** The names of a file's extended attributes, of a link itself; none where the file system has none. */
export function listXattrs(path: string): readonly string[] {
  const length = libcAttributes.llistxattr(path, resultBuffer, resultBuffer.length);
  if (length <= 0) return [];
  return resultBuffer.toString('utf8', 0, length).split('\0').slice(0, -1);
}

/** The value of an extended attribute; undefined where the file has no such one. */
export function getXattr(path: string, name: string): Buffer | undefined {
  const length = libcAttributes.lgetxattr(path, name, resultBuffer, resultBuffer.length);
  return length < 0 ? undefined : Buffer.from(resultBuffer.subarray(0, length));
}

export function removeXattr(path: string, name: string): void {
  if (libcAttributes.lremovexattr(path, name) >= 0) return;
  throw new Error(`cannot remove the attribute ${name} from ${path}: ${errnoName(lastErrno())}`);
}

/** @throws SystemCallError where the file system has none, or this user may not */
export function setXattr(path: string, name: string, value: Buffer): void {
  libc.lsetxattr(path, name, value, value.length, 0);
}
