import { errnoName, lastErrno, libc, libcAttributes } from '../syscall/libc.ts';

/**
 * Holds the largest possible result (xattr(7)). All calls share it, because an image layer needs thousands of calls.
 */
const resultBuffer = Buffer.alloc(64 * 1024);

/**
 * Lists a file's extended attributes without following symlinks. The list is empty if the file system does not support
 * them.
 */
export function listXattrs(path: string): readonly string[] {
  const length = libcAttributes.llistxattr(path, resultBuffer, resultBuffer.length);
  if (length <= 0) return [];
  return resultBuffer.toString('utf8', 0, length).split('\0').slice(0, -1);
}

/** Returns the value of an extended attribute, or undefined if the file does not have it. */
export function getXattr(path: string, name: string): Buffer | undefined {
  const length = libcAttributes.lgetxattr(path, name, resultBuffer, resultBuffer.length);
  return length < 0 ? undefined : Buffer.from(resultBuffer.subarray(0, length));
}

export function removeXattr(path: string, name: string): void {
  if (libcAttributes.lremovexattr(path, name) >= 0) return;
  throw new Error(`cannot remove the attribute ${name} from ${path}: ${errnoName(lastErrno())}`);
}

/** @throws SystemCallError if the file system does not support extended attributes, or the user lacks permission */
export function setXattr(path: string, name: string, value: Buffer): void {
  libc.lsetxattr(path, name, value, value.length, 0);
}
