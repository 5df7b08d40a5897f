import { accessSync, constants, readFileSync, statSync } from 'node:fs';
import { catchError, succeeds } from '../../errors/catch-error.ts';
import { errorCode } from '../../errors/chaos-error.ts';

/** Error codes which mean that a file or process is missing or not accessible. */
const UNAVAILABLE_CODES: readonly string[] = ['ENOENT', 'ENOTDIR', 'ESRCH', 'EACCES', 'EPERM'];

/**
 * Returns the result of `read`, or `fallback` if the file or process is missing or not accessible. Other errors, such
 * as too many open files or an I/O error, do not prove that it is missing, so they are thrown.
 */
export function readOrDefault<T, O>(fallback: O, read: () => T): T | O {
  try {
    return read();
  } catch (error) {
    if (UNAVAILABLE_CODES.includes(errorCode(error) ?? '')) return fallback;
    throw error;
  }
}

/** Returns '' if the file is missing or not accessible. */
export function readTextOrEmpty(path: string): string {
  return readOrDefault('', () => readFileSync(path, 'utf8'));
}

/** Returns true for an accessible regular file, or a symbolic link to such a file. */
export function isFile(path: string): boolean {
  return readOrDefault(false, () => statSync(path).isFile());
}

/** Returns the result of `read`, or undefined if the file does not exist (ENOENT). All other errors are thrown. */
export function readIfExists<T>(read: () => T): T | undefined {
  return catchError('ENOENT', read);
}

/** Returns true if the error means that file descriptors or memory have run out. */
export function isResourceExhausted(error: unknown): boolean {
  return ['EMFILE', 'ENFILE', 'ENOMEM'].includes(errorCode(error) ?? '');
}

/**
 * Returns true if the path exists.
 * @throws if that cannot be determined, for example because of a symlink loop or an inaccessible directory
 */
export function exists(path: string): boolean {
  // ENOTDIR means that a component of the path is a file.
  return catchError('ENOTDIR', () => statSync(path, { throwIfNoEntry: false }) !== undefined) ?? false;
}

/** Returns false also for a missing path, and on a read-only file system. */
export function isWritable(path: string): boolean {
  return hasAccess(path, constants.W_OK);
}

/** Returns true for a regular file that this process may execute. */
export function isExecutable(path: string): boolean {
  return hasAccess(path, constants.X_OK) && isFile(path);
}

function hasAccess(path: string, mode: number): boolean {
  return succeeds(Error, () => accessSync(path, mode));
}
