import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { cacheDirectory, SHARED_CACHE } from '../linux/paths/cache-directory.ts';
import { snapshotServer } from '../linux/debian/debian-mirror.ts';
import { matchesLock } from './matches-lock.ts';
import { imageRecipeDigest } from './recipe-digest.ts';
import { parseBuiltInName } from './recipes.ts';
import type { ImageManifest } from './manifest.ts';

const SHARED_STORE = join(SHARED_CACHE, 'trees');

/** The first member of an archive of ours: its images, as the store has them. */
export const ARCHIVE_INDEX_FILE = 'chaos-images.json';

type Environment = Readonly<Record<string, string | undefined>>;

/** Where trees are made: ${XDG_CACHE_HOME:-~/.cache}/chaos/trees, for root /var/cache/chaos/trees */
export function userStorePath(environment: Environment): string {
  return join(cacheDirectory(environment), 'trees');
}

/** On which kernel a tree is to be seen: it decides who owns its files there. */
export type ImageKernel = 'host' | 'embedded' | undefined;

/**
 * Where trees are looked for, the best place first. An ordinary user is root of a user namespace on the host's kernel,
 * in which root's files belong to nobody: there only what he made himself will do. In the embedded kernel owners are those
 * of the disk, so that root's store has them right.
 */
export function imageStorePaths(environment: Environment, kernel?: ImageKernel): readonly string[] {
  const userStore = userStorePath(environment);
  if (process.getuid?.() === 0 || kernel === undefined)
    return [...new Set([userStore, SHARED_STORE])];
  return kernel === 'host' ? [userStore] : [SHARED_STORE, userStore];
}

/** The directory that is a layer; undefined where no store has it. */
export function layerDirectory(
  digest: string,
  environment: Environment,
  kernel?: ImageKernel,
): string | undefined {
  return imageStorePaths(environment, kernel)
    .map((store) => join(store, 'layers', digest))
    .find((path) => existsSync(path));
}

/** Every image that a run may use, this user's own first. */
export function listUsableImages(
  environment: Environment,
  kernel?: ImageKernel,
): readonly ImageManifest[] {
  return imageStorePaths(environment, kernel).flatMap((store) =>
    listUsableImagesIn(store, environment),
  );
}

/** With the opt-in to snapshots, a built-in image with a replaced version counts as missing. */
export function listUsableImagesIn(
  store: string,
  environment: Environment,
): readonly ImageManifest[] {
  if (snapshotServer(environment) === undefined) return listImagesIn(store);
  return listImagesIn(store).filter((manifest) => matchesLock(manifest, store));
}

/**
 * The images of one store. Several versions of chaos may have made one of ours, each its own: that of this version comes
 * first.
 */
export function listImagesIn(store: string): readonly ImageManifest[] {
  const manifests = readManifests(join(store, 'images')).map(({ tree: manifest }) => manifest);
  return [
    ...manifests.filter(isCurrentVersion),
    ...manifests.filter((manifest) => !isCurrentVersion(manifest)),
  ].filter(({ layers }) => layers.every((digest) => existsSync(join(store, 'layers', digest))));
}

function isCurrentVersion({ name, release, recipe }: ImageManifest): boolean {
  const builtIn = parseBuiltInName(`${name}@${release}`);
  return builtIn === undefined || imageRecipeDigest(builtIn) === recipe;
}

/** Every file of a directory of images, with what it says. */
export function readManifests(
  directory: string,
): readonly { readonly file: string; readonly tree: ImageManifest }[] {
  if (!existsSync(directory)) return [];
  return readdirSync(directory)
    .filter((name) => name.endsWith('.json'))
    .sort()
    .flatMap((file) => {
      const text = readTextIfAny(join(directory, file));
      return text === undefined ? [] : [{ file, tree: JSON.parse(text) as ImageManifest }];
    });
}

/** An image may be removed while others are read. */
function readTextIfAny(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

/** The name of an image's file: `frr@trixie-<recipe>.json`; somebody's has its reference, `%2F` for `/`. */
export function manifestFileName({
  name,
  release,
  recipe,
}: Pick<ImageManifest, 'name' | 'release' | 'recipe'>): string {
  const suffix = release === '' ? '' : `@${release}-${recipe ?? ''}`;
  return `${encodeURIComponent(name)}${suffix}.json`;
}

/** As people write it: 'frr@trixie', 'quay.io/frrouting/frr:10.5.1'. */
export function formatImageName({
  name,
  release,
}: Pick<ImageManifest, 'name' | 'release'>): string {
  return release === '' ? name : `${name}@${release}`;
}
