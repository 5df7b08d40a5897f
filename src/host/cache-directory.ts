import { chmodSync, lstatSync, mkdirSync, statSync } from 'node:fs';
import { homedir, userInfo } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { ifThere } from './absent.ts';
import { archiveCache } from './archive-cache.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** The directory of every cache that is ours: /var/cache/chaos, ~/.cache/chaos */
const OURS = 'chaos';

/** What root makes is for everybody: the set-up is done once, then any user runs labs. */
export const SHARED_CACHE = archiveCache ?? '/var/cache/chaos';

/** Where this user makes what is kept: ${XDG_CACHE_HOME:-~/.cache}/chaos, for root SHARED_CACHE. */
export function cacheOf(environment: Environment): string {
  if (isRoot() && given(environment['XDG_CACHE_HOME']) === undefined) return SHARED_CACHE;
  return ownCache(environment);
}

/** The same without what is for everybody. */
export function ownCache(environment: Environment): string {
  if (archiveCache !== undefined) return archiveCache;
  return join(given(environment['XDG_CACHE_HOME']) ?? join(ownHome(), '.cache'), OURS);
}

/** For what cannot be made again: ${XDG_STATE_HOME:-~/.local/state}/chaos */
export function stateDirectory(environment: Environment): string {
  return join(given(environment['XDG_STATE_HOME']) ?? join(ownHome(), '.local', 'state'), OURS);
}

function ownHome(): string {
  return isOfAnother(homedir()) ? userInfo().homedir : homedir();
}

function given(path: string | undefined): string | undefined {
  return path?.startsWith('/') === true && !isOfAnother(path) ? path : undefined;
}

/**
 * `su` and `sudo -E` leave root with the directories of somebody else, who could change what root then runs, and in whose way
 * root's files would be.
 */
export function isOfAnother(path: string): boolean {
  if (!isRoot()) return false;
  for (let at = path; ; at = dirname(at)) {
    const owner = ifThere(undefined, () => statSync(at).uid);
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
  for (const at of ourParts(path)) {
    // one that was made before
    if ((lstatSync(at).mode & 0o555) !== 0o555) chmodSync(at, 0o755);
  }
}

/** The directory, and those above it that are ours as well. */
function ourParts(path: string): readonly string[] {
  const parts = [path];
  for (let at = path; basename(at) !== OURS; parts.push(at)) {
    at = dirname(at);
    if (at === dirname(at)) return [path];
  }
  return parts;
}
