import { lstatSync, readlinkSync } from 'node:fs';
import { posix } from 'node:path';

/** MAXSYMLINKS in linux/namei.c. */
const MAX_SYMLINKS = 40;

/**
 * Resolves a path inside another root directory, such as `/proc/<pid>/root`, as a process in that root would. The
 * kernel would follow absolute symlinks and `..` out of that root and into this process's files. Components that do not
 * exist are kept unchanged.
 */
export function resolveInRoot(root: string, path: string): string {
  let resolved = '/';
  let remaining = splitPath(path);
  for (let links = 0; remaining.length > 0;) {
    const [name = '', ...rest] = remaining;
    const next = posix.join(resolved, name);
    const target = name === '..' ? null : readSymlink(root + next);
    if (target === null) resolved = next;
    else if (++links > MAX_SYMLINKS) throw new Error(`${path}: too many symbolic links`);
    else if (target.startsWith('/')) resolved = '/';
    remaining = target === null ? rest : [...splitPath(target), ...rest];
  }
  return resolved === '/' ? root : root + resolved;
}

function splitPath(path: string): readonly string[] {
  return path.split('/').filter((part) => part !== '' && part !== '.');
}

/** Returns the target of a symlink, or null if the path is missing or not a symlink. */
function readSymlink(path: string): string | null {
  const isLink = lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
  return isLink ? readlinkSync(path) : null;
}
