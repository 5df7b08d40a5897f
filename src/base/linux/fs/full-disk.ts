import { writeFileSync, type WriteFileOptions } from 'node:fs';
import { errorCode } from '../../errors/chaos-error.ts';

/** Returns true if the disk is full or the user's quota is exceeded. */
export function isDiskFull(error: unknown): boolean {
  const code = errorCode(error);
  return code === 'ENOSPC' || code === 'EDQUOT';
}

/** Writes a file and adds its path to any error. Write errors on an open file do not include the path. */
export function writeFileWithPathInError(path: string, text: string, options: WriteFileOptions = {}): void {
  try {
    writeFileSync(path, text, options);
  } catch (error) {
    throw error instanceof Error ? Object.assign(error, { path }) : error;
  }
}
