import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { unique } from '../../../base/collections/lists.ts';
import { readIfExists } from '../../../base/linux/fs/read-or-default.ts';
import { cacheDirectory, SHARED_CACHE } from '../../../base/linux/paths/cache-directory.ts';
import { snapshotServer } from '../../../base/linux/debian/debian-mirror.ts';
import type { Environment } from '../../../base/linux/process/environment.ts';
import { imageRecipeDigest } from '../recipe-digest.ts';
import { parseBuiltInName, ENGINE_IMAGE } from '../recipes.ts';
import type { ImageManifest } from '../../../model/topology/image-manifest.ts';
import { readInstalledVersions, findStatusFile } from '../debian/dpkg-status.ts';
import { getPackageLock } from '../locks/package-lock.ts';

/**
 * Checks that a built-in image has exactly the locked package versions. Returns true for all other images. It reads
 * dpkg's status file, so it also works for imported images and for images built by an earlier version of chaos.
 */
function matchesLock({ name, release, layers }: ImageManifest, store: string): boolean {
  const builtIn = parseBuiltInName(`${name}@${release}`);
  if (builtIn === undefined || builtIn.name === ENGINE_IMAGE) return true;
  const statusFile = findStatusFile(layers.map((digest) => join(store, 'layers', digest)));
  if (statusFile === undefined) return false;
  return lockMatchCache.getOrInsertComputed(`${name}@${release} ${statusFile}`, () => {
    const installed = readInstalledVersions(statusFile);
    return Object.entries(getPackageLock(builtIn.release, builtIn.name).packages).every(
      ([packageName, { version }]) => (installed.get(packageName) ?? version) === version,
    );
  });
}

/** Results can be cached, because a layer never changes. */
const lockMatchCache = new Map<string, boolean>();

const SHARED_STORE = join(SHARED_CACHE, 'trees');

/** The first member of an exported archive. It lists the manifests of the images. */
export const ARCHIVE_INDEX_FILE = 'chaos-images.json';

/**
 * Returns the store in which images are built: ${XDG_CACHE_HOME:-~/.cache}/chaos/trees, or /var/cache/chaos/trees for
 * root.
 */
export function userStorePath(environment: Environment): string {
  return join(cacheDirectory(environment), 'trees');
}

/** The kernel on which an image is used. It determines who owns the image's files there. */
export type ImageKernel = 'host' | 'embedded' | undefined;

/**
 * Returns the image stores to search, in order of preference. The embedded kernel sees the file owners on disk, so
 * root's store is preferred there.
 */
export function imageStorePaths(environment: Environment, kernel?: ImageKernel): readonly string[] {
  const userStore = userStorePath(environment);
  const prefersShared = kernel === 'embedded' && process.getuid?.() !== 0;
  return unique(prefersShared ? [SHARED_STORE, userStore] : [userStore, SHARED_STORE]);
}

/** Returns the layer directories that this user must copy before a run on the host kernel (see `copyLayers`). */
export function selectLayersToCopy(directories: readonly string[], environment: Environment): readonly string[] {
  if (process.getuid?.() === 0) return [];
  return directories.filter((path) => !existsSync(join(userStorePath(environment), 'layers', basename(path))));
}

/** A copy of root's layer has no manifest. It is needed as long as root has the original. */
export function isCopyOfSharedLayer(store: string, digest: string): boolean {
  const isOrdinaryStore = process.getuid?.() !== 0 && store !== SHARED_STORE;
  return isOrdinaryStore && existsSync(join(SHARED_STORE, 'layers', digest));
}

/** Returns the directory of a layer, or undefined if no store has it. */
export function layerDirectory(digest: string, environment: Environment, kernel?: ImageKernel): string | undefined {
  return imageStorePaths(environment, kernel)
    .map((store) => join(store, 'layers', digest))
    .find((path) => existsSync(path));
}

/**
 * Returns every image that a run may use, starting with this user's.
 * @param name limits the result to the builds of one image, which avoids reading the other manifests
 */
export function listUsableImages(
  environment: Environment,
  kernel?: ImageKernel,
  name?: string,
): readonly ImageManifest[] {
  return imageStorePaths(environment, kernel).flatMap((store) => listUsableImagesIn(store, environment, name));
}

/**
 * Returns the usable images in one store. If CHAOS_DEBIAN_SNAPSHOT is set, built-in images with versions that differ
 * from the lock are left out.
 */
export function listUsableImagesIn(store: string, environment: Environment, name?: string): readonly ImageManifest[] {
  const images = listImagesIn(store, name);
  return snapshotServer(environment) === undefined ? images : images.filter((manifest) => matchesLock(manifest, store));
}

/**
 * Returns the images in one store. Each version of chaos builds its own copy of a built-in image, and the copies of
 * this version come first.
 */
export function listImagesIn(store: string, name?: string): readonly ImageManifest[] {
  const manifests = readManifests(join(store, 'images'), encodeURIComponent(name ?? ''))
    .map(({ manifest }) => manifest)
    .filter((manifest) => name === undefined || manifest.name === name);
  const currentFirst = [
    ...manifests.filter(isCurrentVersion),
    ...manifests.filter((manifest) => !isCurrentVersion(manifest)),
  ];
  return currentFirst.filter(({ layers }) => layers.every((digest) => existsSync(join(store, 'layers', digest))));
}

function isCurrentVersion({ name, release, recipe }: ImageManifest): boolean {
  const builtIn = parseBuiltInName(`${name}@${release}`);
  return builtIn === undefined || imageRecipeDigest(builtIn) === recipe;
}

/** Returns the name and content of each manifest file in a directory whose name starts with `prefix`. */
export function readManifests(
  directory: string,
  prefix = '',
): readonly { readonly file: string; readonly manifest: ImageManifest }[] {
  if (!existsSync(directory)) return [];
  return readdirSync(directory)
    .filter((name) => name.startsWith(prefix) && name.endsWith('.json'))
    .sort()
    .flatMap((file) => {
      // Another process may remove an image during the scan.
      const text = readIfExists(() => readFileSync(join(directory, file), 'utf8'));
      return text === undefined ? [] : [{ file, manifest: JSON.parse(text) as ImageManifest }];
    });
}

/** Returns `frr@trixie-<recipe>.json` for a built-in image, and the URL-encoded reference for a third-party image. */
export function manifestFileName({
  name,
  release,
  recipe,
}: Pick<ImageManifest, 'name' | 'release' | 'recipe'>): string {
  const suffix = release === '' ? '' : `@${release}-${recipe ?? ''}`;
  return `${encodeURIComponent(name)}${suffix}.json`;
}

/** Returns the name that users write: 'frr@trixie' or 'quay.io/frrouting/frr:10.5.1'. */
export function formatImageName({ name, release }: Pick<ImageManifest, 'name' | 'release'>): string {
  return release === '' ? name : `${name}@${release}`;
}
