import { lstatSync, readlinkSync } from 'node:fs';
import { posix } from 'node:path';

/** linux/namei.c: MAXSYMLINKS */
const MAX_SYMLINKS = 40;

/**
 * Where we see a path of another root directory (`/proc/<pid>/root`). The kernel would follow absolute symbolic links,
 * and `..`, out of it and into our own files: here they lead to where they lead for those who live there. What does not
 * exist is as it is written.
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

/** Where it leads; null when it is no symbolic link, or is not there. */
function readSymlink(path: string): string | null {
  const isLink = lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
  return isLink ? readlinkSync(path) : null;
}
