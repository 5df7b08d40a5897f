import { readFileSync, statSync, utimesSync } from 'node:fs';
import { readOrDefault } from './read-or-default.ts';

/**
 * Notices whether a file is read from now on, by its time of access: it is set back, and Linux sets it again with the first
 * read, also where it does so rarely (mount(8), relatime). undefined where the file system keeps no such time.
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
