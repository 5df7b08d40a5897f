import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../errors.ts';
import { snapshotServer } from '../host/debian-mirror.ts';
import {
  differencesOf,
  isMadeOf,
  nameWith,
  requiredIn,
  type LockedPackages,
  type WantedPackages,
} from './added-packages.ts';
import type { PackagesOrder } from './build-packages.ts';
import { inStore, type StoreOptions } from './in-store.ts';
import { packageLock } from './package-lock.ts';
import { ownNameOf } from './recipes.ts';
import { fileOfTree, layerDirectory, nameOf, readTrees, stores } from './store.ts';
import type { ImageTree } from './tree.ts';

/**
 * The tree of an image of ours with packages beside its own, with the locked versions; what is not there is made first, which
 * takes the network.
 * @param isRenewed the archive is asked, whatever is there
 * @throws ChaosError 'cannot-run-here' where the archive has no such versions, 'invalid' for a package that it never had
 */
export async function ensureWithPackages(
  wanted: WantedPackages,
  locked: LockedPackages,
  options: StoreOptions,
  isRenewed = false,
): Promise<ImageTree> {
  const find = (): ImageTree | undefined => lastMade(wanted, locked, options);
  const there = isRenewed ? undefined : find();
  if (there !== undefined) return there;
  // another process may make it meanwhile
  const isDone = (): boolean => !isRenewed && find() !== undefined;
  const decide = (): PackagesOrder | undefined => {
    if (isDone()) return undefined;
    const directories = wanted.below.layers.flatMap(
      (digest) => layerDirectory(digest, options.environment) ?? [],
    );
    return { act: 'packages', ...wanted, directories, locked };
  };
  await inStore(options, decide, isDone);
  const made = find();
  if (made !== undefined) return made;
  throw new ChaosError(
    'cannot-run-here',
    `the image ${nameWith(wanted)} was removed right after it was built`,
    {
      hint: 'chaos images list',
    },
  );
}

/** Without a lock there may be several, with other versions. */
function lastMade(
  wanted: WantedPackages,
  locked: LockedPackages,
  { environment, seenBy }: StoreOptions,
): ImageTree | undefined {
  const isThere = (digest: string): boolean =>
    layerDirectory(digest, environment, seenBy) !== undefined;
  const isExact = snapshotServer(environment) !== undefined;
  const fits = (tree: ImageTree): boolean =>
    isExact
      ? isMadeOf(tree, wanted, locked) && keepsBuiltInLock(tree, wanted, locked)
      : isMadeOf(tree, wanted, requiredIn(locked));
  const found = stores(environment, seenBy).flatMap((store) => {
    const images = join(store, 'images');
    return readTrees(images)
      .filter(({ tree }) => fits(tree) && tree.layers.every(isThere))
      .map(({ file, tree }) => ({ tree, madeMs: madeAt(join(images, file)) }));
  });
  const newestFirst = found.sort((a, b) => b.madeMs - a.madeMs).map(({ tree }) => tree);
  return newestFirst.find((tree) => isMadeOf(tree, wanted, locked)) ?? newestFirst[0];
}

/**
 * Whether the added layer replaces a version of the built-in lock only where the lab's lock asks for that: for the package
 * itself, or for another package of its source, which has the same version.
 */
function keepsBuiltInLock(
  { added = {} }: ImageTree,
  { below }: WantedPackages,
  locked: LockedPackages,
): boolean {
  const own = ownNameOf(nameOf(below));
  const builtIn = own === undefined ? {} : packageLock(own.release, own.name).packages;
  const labVersions = new Set(Object.values(locked).map(({ version }) => version));
  return differencesOf(added, builtIn).every(({ found }) => labVersions.has(found.version));
}

/** When the image was stored on this machine, or now if it is not here. */
export function storedAtMs(tree: ImageTree, environment: StoreOptions['environment']): number {
  const times = stores(environment).map((store) => madeAt(join(store, 'images', fileOfTree(tree))));
  return times.find((ms) => ms > 0) ?? Date.now();
}

/** An image may be removed while others are looked at. */
function madeAt(file: string): number {
  return existsSync(file) ? statSync(file).mtimeMs : 0;
}
