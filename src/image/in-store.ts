import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  fchmodSync,
  mkdtempSync,
  openSync,
  readdirSync,
  rmSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ChaosError, messageOf } from '../errors.ts';
import { makeCacheDirectory } from '../host/cache-directory.ts';
import { tryLock } from '../host/file-lock.ts';
import type { ExportOrder } from './exchange.ts';
import { lockUnused } from './in-use.ts';
import type { Act } from './order.ts';
import type { Place } from './place.ts';
import { oldLayers } from './renew.ts';
import { runAct, stopped, type StoreOptions } from './run-act.ts';
import { storeSandbox } from './store-sandbox.ts';
import { ownStore } from './store.ts';

export type { StoreOptions };

const WORK = 'work-';
const RETRY_MS = 200;

/**
 * Has the store of this user changed, by one process at a time. `decide` looks when nobody else can write any more, and
 * says what is to be done; undefined where there is nothing left to do. What earlier versions have left is brought in order before.
 * @param isDone looked at while another process has the store: who wants one image does not wait for all that are made there
 * @throws ChaosError 'cannot-run-here' when it fails; the store is then as it was. 'invalid' for a file that is not right
 */
export async function inStore(
  options: StoreOptions,
  decide: () => Act | undefined,
  isDone = (): boolean => false,
): Promise<void> {
  const store = ownStore(options.environment);
  for (const name of ['layers', 'images']) makeCacheDirectory(join(store, name));
  const lock = await lockStore(store, options, isDone);
  if (lock === undefined) return;
  try {
    // of a process that was killed: it would hold the lock
    const dead = readdirSync(store).filter((name) => name.startsWith(WORK));
    if (dead.length > 0) await removeAll(storeSandbox('remove'), store, dead);
    await renewOldLayers(store, options);
    const act = decide();
    if (act !== undefined) await actIn(store, act, options);
  } finally {
    closeSync(lock);
  }
}

/** Whether the store of this user has layers of an earlier version, which the next act on it makes plain. */
export function hasOldLayers({ environment }: Pick<StoreOptions, 'environment'>): boolean {
  const layers = join(ownStore(environment), 'layers');
  return isWritable(layers) && oldLayers(layers).length > 0;
}

/** It may not be there, or be on a file system that nobody writes to. */
function isWritable(directory: string): boolean {
  try {
    accessSync(directory, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/** Those that somebody stands on keep until another time; and so do all where it fails, for they still do. */
async function renewOldLayers(store: string, options: StoreOptions): Promise<void> {
  const layers = join(store, 'layers');
  const old = oldLayers(layers);
  if (old.length === 0) return;
  const { directories, free } = lockUnused(
    [],
    old.map((digest) => join(layers, digest)),
  );
  try {
    if (directories.length === 0) return;
    options.progress(
      'converting layers from an earlier version so that all users can use them safely',
    );
    const digests = directories.map((path) => basename(path));
    await actIn(store, { act: 'renew', layers: digests }, options);
  } catch (error) {
    if (error instanceof ChaosError && error.code === 'interrupted') throw error;
    options.progress(messageOf(error));
  } finally {
    free();
  }
}

async function actIn(store: string, act: Act, options: StoreOptions): Promise<void> {
  const enter = storeSandbox(act.act, options.seenBy);
  const work = mkdtempSync(join(store, WORK));
  try {
    await runAct(enter, placeIn(store, work, enter), act, options);
  } finally {
    await removeAll(enter, store, [work]);
  }
}

/** Runs an act on the file system of this user's store. The store is not created, locked or changed. */
export async function besideStore(act: Act, options: StoreOptions): Promise<void> {
  const store = ownStore(options.environment);
  let parent = store;
  while (!existsSync(parent)) parent = dirname(parent);
  if (!isWritable(parent)) {
    throw new ChaosError('cannot-run-here', `images cannot be built: ${parent} is not writable`, {
      hint: 'choose another cache directory: XDG_CACHE_HOME=/DIRECTORY chaos …',
    });
  }
  const enter = storeSandbox(act.act, options.seenBy);
  const work = mkdtempSync(join(parent, '.chaos-trial-'));
  try {
    await runAct(enter, placeIn(store, work, enter), act, options);
  } finally {
    await removeAll(enter, parent, [work]);
  }
}

function placeIn(store: string, work: string, enter: readonly string[]): Place {
  const isRoot = process.getuid?.() === 0;
  return {
    ...{ work, layers: join(store, 'layers'), images: join(store, 'images') },
    ...{ isRoot, ownsAll: isRoot || enter.length > 0 },
  };
}

/**
 * Has images of a store read, by one who sees the owners of their files as the images have them.
 * @param beside the directory in which a work directory may be made
 */
export async function readStore(
  store: string,
  beside: string,
  act: ExportOrder,
  options: StoreOptions,
): Promise<void> {
  const isOwn = store === ownStore(options.environment);
  const enter = isOwn ? storeSandbox(act.act) : [];
  const work = mkdtempSync(join(beside, '.chaos-export-'));
  try {
    await runAct(enter, placeIn(store, work, enter), act, options);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

/** undefined: it is done before the lock is free. */
async function lockStore(
  store: string,
  { progress, signal }: StoreOptions,
  isDone: () => boolean,
): Promise<number | undefined> {
  // of its owner alone: whoever may open it could lock it for good
  const fd = openSync(join(store, 'lock'), 'a+', 0o600);
  fchmodSync(fd, 0o600);
  for (let tries = 0; ; tries += 1) {
    const outcome = tryLock(fd);
    if (outcome === 'ours') return fd;
    if (outcome !== 'taken') {
      closeSync(fd);
      throw new ChaosError('cannot-run-here', `cannot lock ${store} (${outcome})`);
    }
    if (tries === 0) progress('waiting for another process that is building images');
    await sleep(RETRY_MS);
    const isStopped = signal?.aborted === true;
    if (!isStopped && !isDone()) continue;
    closeSync(fd);
    if (isStopped) throw stopped();
    return undefined;
  }
}

/** Files in there may belong to users that only exist inside. */
async function removeAll(
  enter: readonly string[],
  store: string,
  names: readonly string[],
): Promise<void> {
  if (names.length === 0) return;
  const { execa } = await import('execa');
  const [program, ...argv] = [...enter, 'rm', '-rf', '--', ...names];
  await execa(program ?? '', argv, { cwd: store });
}
