import { spawnSync } from 'node:child_process';
import {
  closeSync,
  constants,
  fstatSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  statSync,
  type Stats,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { ChaosError } from '../../errors/chaos-error.ts';
import { readOrDefault } from './read-or-default.ts';
import { makeDirectory } from './make-directory.ts';

const OTHERS_WRITE = 0o022;
const STICKY = 0o1000;

/**
 * Whatever is read from there is obeyed (processes are ended, files removed), so nobody else may have put it there: what
 * is in places that several users write to is asked for its owner first, and links there are not followed.
 */
function isOwnedByUser({ uid }: Stats): boolean {
  return uid === process.geteuid?.();
}

/**
 * Make a directory that only this user can write to, and read; one that is there already has to be one.
 * @throws ChaosError 'cannot-run-here' that names the owner
 */
export function makePrivateDirectory(path: string): void {
  makeDirectory(dirname(path));
  try {
    mkdirSync(path, { mode: 0o700 });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  }
  const stats = lstatSync(path);
  if (!isOwnedByUser(stats) || !stats.isDirectory() || (stats.mode & OTHERS_WRITE) !== 0) {
    throw ownershipError(path, stats);
  }
}

/**
 * Names of what this user has put into such a directory. Nothing where there is none; in somebody else's there is nothing
 * of ours.
 * @throws ChaosError 'cannot-run-here' where others may write to ours
 */
export function listOwnedEntries(directory: string): readonly string[] {
  const stats = readOrDefault(undefined, () => lstatSync(directory));
  if (stats?.isDirectory() !== true || !isOwnedByUser(stats)) return [];
  if ((stats.mode & OTHERS_WRITE) !== 0) throw ownershipError(directory, stats);
  return readOrDefault([], () =>
    readdirSync(directory)
      .filter((name) => isOwnedEntry(join(directory, name)))
      .sort(),
  );
}

/** Is it there, no link, and this user's? */
export function isOwnedEntry(path: string): boolean {
  const stats = readOrDefault(undefined, () => lstatSync(path));
  return stats !== undefined && isOwnedByUser(stats) && !stats.isSymbolicLink();
}

/**
 * Open a file that this user has written, and nothing that stands in its place: no link, no second name of another file.
 * @param flags of open(2); what it makes is for this user alone
 * @throws ChaosError 'cannot-run-here' that names the owner
 */
export function openOwnedFile(path: string, flags: number): number {
  const { O_NOFOLLOW, O_NONBLOCK } = constants;
  let fd: number;
  try {
    fd = openSync(path, flags | O_NOFOLLOW | O_NONBLOCK, 0o600);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ELOOP') throw error;
    throw ownershipError(path, lstatSync(path));
  }
  const stats = fstatSync(fd);
  if (isOwnedByUser(stats) && stats.isFile() && stats.nlink <= 1) return fd;
  closeSync(fd);
  throw ownershipError(path, stats);
}

/**
 * May what this user puts into a directory be replaced by nobody else? Each level belongs to him, to root, or to whoever
 * has the root of the file system (in a user namespace root bears another number), and others write to it only where
 * they can remove nothing but their own.
 */
export function isTrustedDirectory(directory: string): boolean {
  const trusted = [process.geteuid?.(), 0, statSync('/').uid];
  for (let current = directory; ; current = dirname(current)) {
    const { uid, mode } = statSync(current);
    if (!trusted.includes(uid) || ((mode & OTHERS_WRITE) !== 0 && (mode & STICKY) === 0)) {
      return false;
    }
    if (current === dirname(current)) return true;
  }
}

/** 'user ann'; a number where nobody has a name for it. */
export function describeFileOwner(uid: number): string {
  const { stdout } = spawnSync('getent', ['passwd', String(uid)], { encoding: 'utf8' });
  const name = (stdout as string | null)?.split(':')[0] ?? '';
  return `user ${name === '' ? String(uid) : name}`;
}

function ownershipError(path: string, stats: Stats): ChaosError {
  if (isOwnedByUser(stats) && stats.isDirectory()) {
    return new ChaosError('cannot-run-here', `${path} is writable by other users`, {
      hint: `chmod go-w ${path}`,
    });
  }
  const isLink = stats.isSymbolicLink() || (stats.isFile() && stats.nlink > 1);
  const kind = isLink ? 'link' : stats.isDirectory() ? 'directory' : 'file';
  const message = `cannot use ${path}: it is a ${kind} owned by ${describeFileOwner(stats.uid)}`;
  const mayMove =
    process.geteuid?.() === 0 || isOwnedByUser(stats) || isOwnedByUser(statSync(dirname(path)));
  return new ChaosError('cannot-run-here', message, {
    hint: mayMove ? `mv ${path} ${path}.old` : 'export XDG_RUNTIME_DIR=$(mktemp -d)',
  });
}
