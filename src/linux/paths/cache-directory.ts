import { chmodSync, lstatSync, mkdirSync, statSync } from 'node:fs';
import { homedir, userInfo } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { readOrDefault } from '../fs/read-or-default.ts';
import { archiveCache } from './archive-cache.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** The directory of every cache that is ours: /var/cache/chaos, ~/.cache/chaos */
const DIRECTORY_NAME = 'chaos';

/** What root makes is for everybody: the set-up is done once, then any user runs labs. */
export const SHARED_CACHE = archiveCache ?? '/var/cache/chaos';

/** Where this user makes what is kept: ${XDG_CACHE_HOME:-~/.cache}/chaos, for root SHARED_CACHE. */
export function cacheDirectory(environment: Environment): string {
  if (isRoot() && usablePath(environment['XDG_CACHE_HOME']) === undefined) return SHARED_CACHE;
  return userCacheDirectory(environment);
}

/** The same without what is for everybody. */
export function userCacheDirectory(environment: Environment): string {
  if (archiveCache !== undefined) return archiveCache;
  return join(
    usablePath(environment['XDG_CACHE_HOME']) ?? join(homeDirectory(), '.cache'),
    DIRECTORY_NAME,
  );
}

/** For what cannot be made again: ${XDG_STATE_HOME:-~/.local/state}/chaos */
export function stateDirectory(environment: Environment): string {
  return join(
    usablePath(environment['XDG_STATE_HOME']) ?? join(homeDirectory(), '.local', 'state'),
    DIRECTORY_NAME,
  );
}

function homeDirectory(): string {
  return belongsToOtherUser(homedir()) ? userInfo().homedir : homedir();
}

function usablePath(path: string | undefined): string | undefined {
  return path?.startsWith('/') === true && !belongsToOtherUser(path) ? path : undefined;
}

/**
 * `su` and `sudo -E` leave root with the directories of somebody else, who could change what root then runs, and in whose way
 * root's files would be.
 */
export function belongsToOtherUser(path: string): boolean {
  if (!isRoot()) return false;
  for (let current = path; ; current = dirname(current)) {
    const owner = readOrDefault(undefined, () => statSync(current).uid);
    if (owner !== undefined) return owner !== 0;
  }
}

function isRoot(): boolean {
  return process.getuid?.() === 0;
}

/**
 * Makes a directory in a cache. What root makes there is for every user, whatever his umask was; anybody else's is made by his
 * own.
 */
export function makeCacheDirectory(path: string): void {
  if (!isRoot()) {
    mkdirSync(path, { recursive: true });
    return;
  }
  const umask = process.umask(0o022);
  try {
    mkdirSync(path, { recursive: true });
  } finally {
    process.umask(umask);
  }
  for (const current of cacheDirectoryLevels(path)) {
    // one that was made before
    if ((lstatSync(current).mode & 0o555) !== 0o555) chmodSync(current, 0o755);
  }
}

/** The directory, and those above it that are ours as well. */
function cacheDirectoryLevels(path: string): readonly string[] {
  const levels = [path];
  for (let current = path; basename(current) !== DIRECTORY_NAME; levels.push(current)) {
    current = dirname(current);
    if (current === dirname(current)) return [path];
  }
  return levels;
}
