import { realpathSync, statSync } from 'node:fs';
import { dirname } from 'node:path';

const OTHERS_MODE = { read: 0o4, enter: 0o1 } as const;

/**
 * Returns true if other users of this machine can read a directory. This matters because they can also connect to the
 * loopback addresses.
 */
export function isWorldReadableDirectory(directory: string): boolean {
  const hasMode = (path: string, bits: number): boolean => (statSync(path).mode & bits) === bits;
  let path = realpathSync(directory);
  if (!hasMode(path, OTHERS_MODE.read)) return false;
  for (; path !== dirname(path); path = dirname(path))
    if (!hasMode(path, OTHERS_MODE.enter)) return false;
  return hasMode(path, OTHERS_MODE.enter);
}
