import { statSync } from 'node:fs';

/** What says that something is not there (a process: any more), or is not for us to see. */
const UNAVAILABLE_CODES: readonly string[] = ['ENOENT', 'ENOTDIR', 'ESRCH', 'EACCES', 'EPERM'];

/**
 * What `read` gives; `otherwise` where there is nothing to read. Too many open files, no memory or a damaged disk say
 * nothing of what is there: such errors are thrown.
 */
export function readOrDefault<T, O>(fallback: O, read: () => T): T | O {
  try {
    return read();
  } catch (error) {
    if (UNAVAILABLE_CODES.includes((error as NodeJS.ErrnoException).code ?? '')) return fallback;
    throw error;
  }
}

/** Says it that the machine, or its limits for us, have no more to give? */
export function isResourceExhausted(error: unknown): boolean {
  return ['EMFILE', 'ENFILE', 'ENOMEM'].includes((error as NodeJS.ErrnoException).code ?? '');
}

/** Is there a file or a directory? @throws what keeps us from knowing: links in a circle, a directory that is closed to us */
export function exists(path: string): boolean {
  try {
    return statSync(path, { throwIfNoEntry: false }) !== undefined;
  } catch (error) {
    // a part of the path is a file
    if ((error as NodeJS.ErrnoException).code === 'ENOTDIR') return false;
    throw error;
  }
}
