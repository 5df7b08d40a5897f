import { readFileSync, statSync, utimesSync } from 'node:fs';
import { readOrDefault } from './read-or-default.ts';

/**
 * Returns a function that checks whether the file has been read since this call. It resets the access time, which Linux
 * updates on the next read even with relatime (mount(8)). Returns undefined if the file system does not record access
 * times.
 */
export function watchReads(path: string): (() => boolean) | undefined {
  const resetAccessTime = (): void => {
    utimesSync(path, 0, statSync(path).mtime);
  };
  const wasRead = (): boolean => readOrDefault(false, () => statSync(path).atimeMs > 0);
  resetAccessTime();
  readFileSync(path);
  if (!wasRead()) return undefined;
  resetAccessTime();
  return wasRead;
}
