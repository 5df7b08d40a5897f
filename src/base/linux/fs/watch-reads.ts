import { statSync, utimesSync } from 'node:fs';
import type { ConfinedPath } from './confined-path.ts';
import { DirectoryWatch } from './directory-watch.ts';

/**
 * Returns a function that checks whether the file has been read since this call. It resets the access time, which Linux
 * updates on the next read even with relatime (mount(8)). Returns undefined if the file system does not record access
 * times.
 */
export function watchReads(path: ConfinedPath): (() => boolean) | undefined {
  const resetAccessTime = (): void => {
    path.use((file) => utimesSync(file, 0, statSync(file).mtime));
  };
  const wasRead = (): boolean => (path.stat()?.atimeMs ?? 0) > 0;
  resetAccessTime();
  path.read();
  if (!wasRead()) return undefined;
  resetAccessTime();
  return wasRead;
}

/** Like `watchReads`, but also sees a read through a read-only mount, which leaves the access time unchanged. */
export function watchOpens(path: ConfinedPath): { readonly wasOpened: () => boolean; readonly close: () => void } {
  const watch = new DirectoryWatch();
  path.use((file) => watch.add(file, DirectoryWatch.opened));
  let [wasOpened, isClosed] = [false, false];
  const check = (): boolean => {
    if (!isClosed) watch.drainEvents(({ mask }) => (wasOpened ||= (mask & DirectoryWatch.opened) !== 0));
    return wasOpened;
  };
  const close = (): void => {
    check();
    if (!isClosed) watch.close();
    isClosed = true;
  };
  return { wasOpened: check, close };
}
