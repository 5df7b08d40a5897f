import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../errors/chaos-error.ts';
import { snapshotServer } from '../linux/debian/debian-mirror.ts';
import {
  findLockDifferences,
  matchesAddedPackages,
  extendedImageName,
  requiredPackages,
  type LockedPackages,
  type AddedPackagesRequest,
} from './added-packages.ts';
import type { AddPackagesCommand } from './build-packages.ts';
import { updateStore, type StoreOptions } from './update-store.ts';
import { getPackageLock } from './package-lock.ts';
import { parseBuiltInName } from './recipes.ts';
import {
  manifestFileName,
  layerDirectory,
  formatImageName,
  readManifests,
  imageStorePaths,
} from './store.ts';
import type { ImageManifest } from './manifest.ts';

/**
 * The tree of an image of ours with packages beside its own, with the locked versions; what is not there is made first, which
 * takes the network.
 * @param isRenewed the archive is asked, whatever is there
 * @throws ChaosError 'cannot-run-here' where the archive has no such versions, 'invalid' for a package that it never had
 */
export async function ensureImageWithPackages(
  request: AddedPackagesRequest,
  locked: LockedPackages,
  options: StoreOptions,
  refresh = false,
): Promise<ImageManifest> {
  const find = (): ImageManifest | undefined => findLatestBuild(request, locked, options);
  const existing = refresh ? undefined : find();
  if (existing !== undefined) return existing;
  // another process may make it meanwhile
  const isDone = (): boolean => !refresh && find() !== undefined;
  const chooseCommand = (): AddPackagesCommand | undefined => {
    if (isDone()) return undefined;
    const directories = request.below.layers.flatMap(
      (digest) => layerDirectory(digest, options.environment) ?? [],
    );
    return { act: 'packages', ...request, directories, locked };
  };
  await updateStore(options, chooseCommand, isDone);
  const built = find();
  if (built !== undefined) return built;
  throw new ChaosError(
    'cannot-run-here',
    `the image ${extendedImageName(request)} was removed right after it was built`,
    {
      hint: 'chaos images list',
    },
  );
}

/** Without a lock there may be several, with other versions. */
function findLatestBuild(
  request: AddedPackagesRequest,
  locked: LockedPackages,
  { environment, kernel: seenBy }: StoreOptions,
): ImageManifest | undefined {
  const hasLayer = (digest: string): boolean =>
    layerDirectory(digest, environment, seenBy) !== undefined;
  const isExact = snapshotServer(environment) !== undefined;
  const matches = (manifest: ImageManifest): boolean =>
    isExact
      ? matchesAddedPackages(manifest, request, locked) &&
        keepsBuiltInLock(manifest, request, locked)
      : matchesAddedPackages(manifest, request, requiredPackages(locked));
  const found = imageStorePaths(environment, seenBy).flatMap((store) => {
    const images = join(store, 'images');
    return readManifests(images)
      .filter(({ tree: manifest }) => matches(manifest) && manifest.layers.every(hasLayer))
      .map(({ file, tree: manifest }) => ({
        tree: manifest,
        madeMs: modifiedAtMs(join(images, file)),
      }));
  });
  const newestFirst = found
    .sort((a, b) => b.madeMs - a.madeMs)
    .map(({ tree: manifest }) => manifest);
  return (
    newestFirst.find((manifest) => matchesAddedPackages(manifest, request, locked)) ??
    newestFirst[0]
  );
}

/**
 * Whether the added layer replaces a version of the built-in lock only where the lab's lock asks for that: for the package
 * itself, or for another package of its source, which has the same version.
 */
function keepsBuiltInLock(
  { added = {} }: ImageManifest,
  { below }: AddedPackagesRequest,
  locked: LockedPackages,
): boolean {
  const builtInName = parseBuiltInName(formatImageName(below));
  const builtIn =
    builtInName === undefined ? {} : getPackageLock(builtInName.release, builtInName.name).packages;
  const labVersions = new Set(Object.values(locked).map(({ version }) => version));
  return findLockDifferences(added, builtIn).every(({ found }) => labVersions.has(found.version));
}

/** When the image was stored on this machine, or now if it is not here. */
export function storedAtMs(
  manifest: ImageManifest,
  environment: StoreOptions['environment'],
): number {
  const times = imageStorePaths(environment).map((store) =>
    modifiedAtMs(join(store, 'images', manifestFileName(manifest))),
  );
  return times.find((ms) => ms > 0) ?? Date.now();
}

/** An image may be removed while others are looked at. */
function modifiedAtMs(file: string): number {
  return existsSync(file) ? statSync(file).mtimeMs : 0;
}
