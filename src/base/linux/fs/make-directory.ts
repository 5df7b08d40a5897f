import { mkdirSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { ChaosError, errorCode } from '../../errors/chaos-error.ts';

/**
 * Creates a user-specified directory and its parents, unless it exists. It works level by level, because Node's
 * `recursive` option hangs on file systems such as /proc that return ENOENT although the parent exists.
 * @throws ChaosError 'usage' | 'cannot-run-here'
 */
export function makeDirectory(path: string, mode?: number): void {
  const missing: string[] = [];
  for (let current = resolve(path); !isDirectory(current); current = dirname(current)) missing.unshift(current);
  for (const level of missing) {
    try {
      mkdirSync(level, mode === undefined ? {} : { mode });
    } catch (cause) {
      // Another process may have created it first.
      if (!isDirectory(level)) throw mkdirError(path, level, cause);
    }
  }
}

/** @throws ChaosError if the path exists but is not a directory, or cannot be examined */
function isDirectory(path: string): boolean {
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats !== undefined && !stats.isDirectory()) {
      throw new ChaosError('usage', `${path} is a file, not a directory`);
    }
    return stats !== undefined;
  } catch (cause) {
    if (errorCode(cause) === 'ENOTDIR') return false;
    throw cause instanceof ChaosError ? cause : mkdirError(path, path, cause);
  }
}

function mkdirError(path: string, level: string, cause: unknown): ChaosError {
  const code = errorCode(cause) ?? '?';
  const levelSuffix = resolve(path) === level ? '' : ` (${level})`;
  const message = `cannot create the directory ${path}${levelSuffix}: ${REASONS[code] ?? code}`;
  const isBadName = code === 'ENAMETOOLONG' || code === 'ELOOP';
  return new ChaosError(isBadName ? 'usage' : 'cannot-run-here', message, { cause });
}

const REASONS: Readonly<Record<string, string>> = {
  EACCES: 'permission denied',
  EPERM: 'operation not permitted',
  EROFS: 'the file system is read-only',
  ENOSPC: 'no space left',
  EDQUOT: 'disk quota exceeded',
  ENOENT: 'directories cannot be created at that location',
  ENAMETOOLONG: 'the name is too long',
  ELOOP: 'the path contains a symbolic link loop',
};
