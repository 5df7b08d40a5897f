import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { snapshotServer } from '../../../base/linux/debian/debian-mirror.ts';
import {
  findLockDifferences,
  matchesAddedPackages,
  extendedImageName,
  selectMandatoryPackages,
  type LockedPackages,
  type AddedPackagesRequest,
} from './added-packages.ts';
import type { AddPackagesCommand } from '../build/build-packages.ts';
import { imageVanishedError, updateStore, type StoreOptions } from '../store/update-store.ts';
import { getPackageLock } from '../locks/package-lock.ts';
import { parseBuiltInName } from '../recipes.ts';
import { manifestFileName, layerDirectory, formatImageName, readManifests, imageStorePaths } from '../store/store.ts';
import type { ImageManifest } from '../../../model/topology/image-manifest.ts';

/**
 * Returns a built-in image with added packages at the locked versions. If it is missing, it is built first, which needs
 * the network.
 * @param refresh Queries the archive even if a matching image exists.
 * @throws ChaosError 'cannot-run-here' if the archive lacks a locked version, 'invalid' for an unknown package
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
  // Another process may build it in the meantime.
  const isDone = (): boolean => !refresh && find() !== undefined;
  const chooseCommand = (): AddPackagesCommand | undefined => {
    if (isDone()) return undefined;
    const directories = request.baseImage.layers.flatMap((digest) => layerDirectory(digest, options.environment) ?? []);
    return { action: 'packages', ...request, directories, locked };
  };
  await updateStore(options, chooseCommand, isDone);
  const built = find();
  if (built !== undefined) return built;
  throw imageVanishedError(extendedImageName(request));
}

/** Returns the newest matching image. Without a lock, there may be several builds with different versions. */
function findLatestBuild(
  request: AddedPackagesRequest,
  locked: LockedPackages,
  { environment, kernel }: StoreOptions,
): ImageManifest | undefined {
  const hasLayer = (digest: string): boolean => layerDirectory(digest, environment, kernel) !== undefined;
  const isSnapshotMode = snapshotServer(environment) !== undefined;
  const matches = (manifest: ImageManifest): boolean =>
    isSnapshotMode
      ? matchesAddedPackages(manifest, request, locked) && respectsBuiltInLock(manifest, request, locked)
      : matchesAddedPackages(manifest, request, selectMandatoryPackages(locked));
  const found = imageStorePaths(environment, kernel).flatMap((store) => {
    const images = join(store, 'images');
    return readManifests(images)
      .filter(({ manifest }) => matches(manifest) && manifest.layers.every(hasLayer))
      .map(({ file, manifest }) => ({ manifest, modifiedMs: modifiedAtMs(join(images, file)) }));
  });
  const newestFirst = found.sort((a, b) => b.modifiedMs - a.modifiedMs).map(({ manifest }) => manifest);
  return newestFirst.find((manifest) => matchesAddedPackages(manifest, request, locked)) ?? newestFirst[0];
}

/**
 * Checks that the added layer differs from the built-in lock only where the lab's lock requires it. The lab may lock
 * the package itself, or another package that has the same source and therefore the same version.
 */
function respectsBuiltInLock(
  { added = {} }: ImageManifest,
  { baseImage }: AddedPackagesRequest,
  locked: LockedPackages,
): boolean {
  const builtInName = parseBuiltInName(formatImageName(baseImage));
  const builtIn = builtInName === undefined ? {} : getPackageLock(builtInName.release, builtInName.name).packages;
  const labVersions = new Set(Object.values(locked).map(({ version }) => version));
  return findLockDifferences(added, builtIn).every(({ actual }) => labVersions.has(actual.version));
}

/** Returns when the image was stored on this machine, or the current time if it is not here. */
export function getStoredTimeMs(manifest: ImageManifest, environment: StoreOptions['environment']): number {
  const times = imageStorePaths(environment).map((store) =>
    modifiedAtMs(join(store, 'images', manifestFileName(manifest))),
  );
  return times.find((ms) => ms > 0) ?? Date.now();
}

/** Returns 0 for a missing file, because another process may remove an image during the scan. */
function modifiedAtMs(file: string): number {
  return existsSync(file) ? statSync(file).mtimeMs : 0;
}
