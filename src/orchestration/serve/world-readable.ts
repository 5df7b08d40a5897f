import { realpathSync, statSync } from 'node:fs';
import { dirname } from 'node:path';

const OTHERS_MODE = { read: 0o4, enter: 0o1 } as const;

/**
 * Returns true if other users of this machine can read a directory. If they cannot, `chaos serve` requires a token,
 * because any local user can connect to a loopback port.
 */
export function isWorldReadableDirectory(directory: string): boolean {
  const hasMode = (path: string, bits: number): boolean => (statSync(path).mode & bits) === bits;
  let path = realpathSync(directory);
  if (!hasMode(path, OTHERS_MODE.read)) return false;
  for (; path !== dirname(path); path = dirname(path)) if (!hasMode(path, OTHERS_MODE.enter)) return false;
  return hasMode(path, OTHERS_MODE.enter);
}
