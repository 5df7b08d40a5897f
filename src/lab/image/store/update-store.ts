import { existsSync, mkdtempDisposableSync, mkdtempSync, readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { isWritable } from '../../../base/linux/fs/read-or-default.ts';
import { makeCacheDirectory } from '../../../base/linux/paths/cache-directory.ts';
import type { ImageManifest } from '../../../model/topology/image-manifest.ts';
import type { ExportImagesCommand, ImportImagesCommand } from '../transfer/export-import.ts';
import type { PullImagesCommand } from '../transfer/pull.ts';
import { planRemoval } from './remove.ts';
import { lockStore, tryLockStore } from './store-locks.ts';
import { lockUnusedLayers, type LockedLayers } from '../locks/layer-locks.ts';
import type { StoreCommand } from './store-command.ts';
import type { StoreWorkspace } from './store-workspace.ts';
import { runStoreCommand, type StoreOptions } from '../run-store-command.ts';
import { storeSandboxArgv } from './store-sandbox.ts';
import { formatImageName, selectLayersToCopy, userStorePath } from './store.ts';

export type { StoreOptions };

/** A process holds the build lock while it has a `work-` directory, and another lock for a `transfer-` directory. */
const WORK_PREFIX = 'work-';
const TRANSFER_PREFIX = 'transfer-';

/**
 * Changes this user's store under the build lock.
 * @param chooseCommand Called with the lock held. Returns undefined if there is nothing left to do.
 * @param isDone Polled while another process holds the lock, so that a caller that needs one image does not wait for
 * all builds.
 * @throws ChaosError 'cannot-run-here' if the command fails, which leaves the store unchanged; 'invalid' for a bad
 * input file
 */
export async function updateStore(
  options: StoreOptions,
  chooseCommand: () => StoreCommand | undefined,
  isDone = (): boolean => false,
): Promise<void> {
  if (options.isReadOnly === true) return rejectChange(chooseCommand());
  const store = createStore(options);
  using lock = await lockStore(store, 'build', options, isDone);
  if (lock === undefined) return;
  await removeStaleDirectories(store, WORK_PREFIX);
  const command = chooseCommand();
  if (command !== undefined) await runInStore(store, command, options);
}

/** Pulls or imports images into this user's store. It does not wait for builds or for other transfers. */
export async function transferToStore(
  command: PullImagesCommand | ImportImagesCommand,
  options: StoreOptions,
): Promise<void> {
  if (options.isReadOnly === true) return rejectChange(command);
  const store = createStore(options);
  await cleanStoreIfIdle(store, options);
  {
    using _lock = await lockStore(store, 'transfer', options);
    await runInStore(store, command, options, store, TRANSFER_PREFIX);
  }
  // The new images are already stored, so the abort signal no longer applies.
  await cleanStoreIfIdle(store, { ...options, signal: undefined });
}

/**
 * Makes layers usable on the host kernel, by copying those that only root's store has. This adds no image, so it is
 * also allowed with `isReadOnly`.
 */
export async function copySharedLayers(layers: readonly string[], options: StoreOptions): Promise<void> {
  const listMissing = (): readonly string[] => selectLayersToCopy(layers, options.environment);
  if (listMissing().length === 0) return;
  const store = userStorePath(options.environment);
  requireWritableDirectory(store, "root's images cannot be copied for the host kernel");
  await updateStore({ ...options, isReadOnly: false }, () => {
    const directories = listMissing();
    if (directories.length === 0) return undefined;
    options.progress(`copying root's images to ${store}, which the host kernel needs once for each user`);
    return { action: 'copy', directories };
  });
  await cleanStoreIfIdle(store, options);
}

/** Removes images from this user's store. It waits for a build only to remove a built-in image, which a build may use. */
export async function removeStoredImages(manifests: readonly ImageManifest[], options: StoreOptions): Promise<void> {
  const store = createStore(options);
  {
    const hasBuiltIn = manifests.some(({ release }) => release !== '');
    using _buildLock = hasBuiltIn ? await lockStore(store, 'build', options) : undefined;
    using _removalLock = await lockStore(store, 'removal', options);
    const { manifestFiles, layers } = planRemoval(store, manifests);
    using locked = lockUnusedLayers(layers, []);
    await runRemoval(store, manifestFiles, locked, options);
  }
  await cleanStoreIfIdle(store, { ...options, signal: undefined });
}

function createStore({ environment }: StoreOptions): string {
  const store = userStorePath(environment);
  for (const name of ['layers', 'images']) makeCacheDirectory(join(store, name));
  return store;
}

/** Removes leftovers and unused layers, unless another process is changing the store. */
async function cleanStoreIfIdle(store: string, options: StoreOptions): Promise<void> {
  using buildLock = tryLockStore(store, 'build');
  using removalLock = buildLock && tryLockStore(store, 'removal');
  if (removalLock === undefined) return;
  await removeStaleDirectories(store, WORK_PREFIX, TRANSFER_PREFIX);
  using orphans = lockUnusedLayers([], planRemoval(store, []).orphanedLayers);
  await runRemoval(store, [], orphans, options);
}

async function runRemoval(
  store: string,
  files: readonly string[],
  { directories }: LockedLayers,
  options: StoreOptions,
): Promise<void> {
  if (files.length + directories.length === 0) return;
  const layers = directories.map((path) => basename(path));
  await runInStore(store, { action: 'remove', files, layers }, options, store, TRANSFER_PREFIX);
}

/** Removes the work directories of killed processes. The caller must hold the locks that exclude live processes. */
async function removeStaleDirectories(store: string, ...prefixes: readonly string[]): Promise<void> {
  const names = readdirSync(store).filter((name) => prefixes.some((prefix) => name.startsWith(prefix)));
  if (names.length > 0) await removeAll(storeSandboxArgv('remove'), store, names);
}

function rejectChange(command: StoreCommand | undefined): void {
  if (command === undefined) return;
  const images =
    command.action === 'build'
      ? `the images ${command.names.map((name) => formatImageName({ name, release: command.release })).join(', ')} are`
      : `an image${command.action === 'packages' ? ` with the packages ${command.packages.join(', ')}` : ''} is`;
  throw new ChaosError('cannot-run-here', `${images} not installed`, {
    hint: 'on the worker, run chaos doctor --fix SCENARIO, or start the worker with --allow-image-builds',
  });
}

/** Returns the error for an image that another process removed between its build and its use. */
export function imageVanishedError(name: string): ChaosError {
  return new ChaosError('cannot-run-here', `the image ${name} was removed right after it was built`, {
    hint: 'run: chaos images list',
  });
}

/** Runs a command in a temporary work directory, whose path is `parent`/`prefix` plus a random suffix. */
async function runInStore(
  store: string,
  command: StoreCommand,
  options: StoreOptions,
  parent = store,
  prefix = WORK_PREFIX,
): Promise<void> {
  const sandboxArgv = storeSandboxArgv(command.action);
  const work = mkdtempSync(join(parent, prefix));
  try {
    await runStoreCommand(sandboxArgv, createWorkspace(store, work, sandboxArgv), command, options);
  } finally {
    await removeAll(sandboxArgv, parent, [work]);
  }
}

/** Runs a command on the file system of this user's store. The store is not created, locked or changed. */
export async function runOnStoreFileSystem(command: StoreCommand, options: StoreOptions): Promise<void> {
  const store = userStorePath(options.environment);
  const parent = requireWritableDirectory(store, 'images cannot be built');
  await runInStore(store, command, options, parent, '.chaos-trial-');
}

/** Returns the store, or its nearest ancestor that exists. */
function requireWritableDirectory(store: string, failure: string): string {
  let parent = store;
  while (!existsSync(parent)) parent = dirname(parent);
  if (!isWritable(parent)) {
    throw new ChaosError('cannot-run-here', `${failure}: ${parent} is not writable`, {
      hint: 'choose another cache directory: XDG_CACHE_HOME=/DIRECTORY chaos …',
    });
  }
  return parent;
}

function createWorkspace(store: string, work: string, sandboxArgv: readonly string[]): StoreWorkspace {
  const isRoot = process.getuid?.() === 0;
  return {
    work,
    layers: join(store, 'layers'),
    images: join(store, 'images'),
    isRoot,
    canChown: isRoot || sandboxArgv.length > 0,
  };
}

/**
 * Exports images from a store. For this user's store it runs in a sandbox, so that the archive gets the image's real
 * file owners.
 * @param workParent The directory in which to create a work directory.
 */
export async function exportFromStore(
  store: string,
  workParent: string,
  command: ExportImagesCommand,
  options: StoreOptions,
): Promise<void> {
  const isUserStore = store === userStorePath(options.environment);
  const sandboxArgv = isUserStore ? storeSandboxArgv(command.action) : [];
  using work = mkdtempDisposableSync(join(workParent, '.chaos-export-'));
  await runStoreCommand(sandboxArgv, createWorkspace(store, work.path, sandboxArgv), command, options);
}

/** Runs in the sandbox, because the files may belong to users that exist only there. */
async function removeAll(sandboxArgv: readonly string[], store: string, names: readonly string[]): Promise<void> {
  const { execa } = await import('execa');
  const [program, ...argv] = [...sandboxArgv, 'rm', '-rf', '--', ...names];
  await execa(program ?? '', argv, { cwd: store });
}
