import { readTextOrEmpty } from '../fs/read-or-default.ts';

let isSingleCached: boolean | undefined;

/** Returns whether this process is in a user namespace that maps only one ID (user_namespaces(7)). */
export function hasSingleUser(): boolean {
  isSingleCached ??= /^\s*\d+\s+\d+\s+1\s*$/u.test(readTextOrEmpty('/proc/self/uid_map'));
  return isSingleCached;
}
