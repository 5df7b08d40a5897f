import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { unique } from '../../base/collections/lists.ts';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { findPrebuiltDirectories } from '../../base/linux/paths/prebuilt.ts';
import type { BuildImagesCommand } from './build/build-layers.ts';
import { imageVanishedError, updateStore, type StoreOptions } from './store/update-store.ts';
import { imageRecipeDigest } from './recipe-digest.ts';
import { BASE_IMAGE, parseBuiltInName, RECIPES, type BuiltInImageName } from './recipes.ts';
import type { DebianRelease } from '../../model/service/release.ts';
import {
  ARCHIVE_INDEX_FILE,
  formatImageName,
  userStorePath,
  listUsableImages,
  listUsableImagesIn,
} from './store/store.ts';
import type { ImageManifest } from '../../model/topology/image-manifest.ts';

/**
 * Returns the named built-in images ('frr', 'frr@trixie') in order. Missing ones are built first, which needs the
 * network and takes a minute or two each.
 * @throws ChaosError 'not-found' for an unknown name, 'cannot-run-here' if a build fails
 */
export async function ensureBuiltInImages(
  names: readonly string[],
  options: StoreOptions,
): Promise<readonly ImageManifest[]> {
  const requested = names.map(requireBuiltInName);
  for (const release of new Set(requested.map((image) => image.release))) {
    const images = unique(requested.filter((image) => image.release === release).map((image) => image.name));
    await buildMissing(images, release, options);
  }
  return requested.map((image) => {
    const manifest = findCurrentBuild(image, options) ?? findAnyBuild(image, options);
    if (manifest !== undefined) return manifest;
    throw imageVanishedError(image.name);
  });
}

async function buildMissing(images: readonly string[], release: DebianRelease, options: StoreOptions): Promise<void> {
  const listMissing = (): readonly string[] =>
    images.filter((name) => findCurrentBuild({ name, release }, options) === undefined);
  const isDone = (): boolean => listMissing().length === 0;
  if (isDone()) return;
  await unpackPrebuiltImages(options, (image) => image.release === release && images.includes(image.name));
  const chooseCommand = (): BuildImagesCommand | undefined => {
    if (isDone()) return undefined;
    // Use only a base image from this user's store. The file owners in another user's store do not exist in this user's
    // namespace.
    const userImages = listUsableImagesIn(userStorePath(options.environment), options.environment);
    const base = userImages.find(matchesCurrentRecipe({ name: BASE_IMAGE, release }));
    return { action: 'build', release, names: listMissing(), ...(base && { base }) };
  };
  try {
    await updateStore(options, chooseCommand, isDone);
  } catch (error) {
    const hasOlderBuilds = listMissing().every((name) => findAnyBuild({ name, release }, options) !== undefined);
    if (!(error instanceof ChaosError) || error.code === 'interrupted' || !hasOlderBuilds) throw error;
    options.progress(`${error.message}; using images built by another version of chaos`);
  }
}

/**
 * Imports the images of the npm package with prebuilt images (docs/contributing/releasing.md), if that package is
 * installed and one of its images is missing. A command that only reads the store calls this first.
 * @param isWanted Selects the images that justify the import. Default: all.
 */
export async function unpackPrebuiltImages(
  options: StoreOptions,
  isWanted: (image: BuiltInImageName) => boolean = () => true,
): Promise<void> {
  for (const directory of findPrebuiltDirectories('images')) {
    const indexFile = join(directory, ARCHIVE_INDEX_FILE);
    if (!existsSync(indexFile)) continue;
    const manifests = JSON.parse(readFileSync(indexFile, 'utf8')) as readonly ImageManifest[];
    const offered = manifests.flatMap((manifest) => {
      const image = parseBuiltInName(formatImageName(manifest));
      return image !== undefined && isWanted(image) && matchesCurrentRecipe(image)(manifest) ? [image] : [];
    });
    const isAnyMissing = (): boolean => offered.some((image) => findCurrentBuild(image, options) === undefined);
    if (!isAnyMissing()) continue;
    options.progress(`unpacking prebuilt images from ${directory}`);
    const file = join(directory, 'images.tar');
    await updateStore(options, () => (isAnyMissing() ? { action: 'import', file } : undefined));
  }
}

function requireBuiltInName(text: string): BuiltInImageName {
  const name = parseBuiltInName(text);
  if (name !== undefined) return name;
  throw new ChaosError('not-found', `unknown built-in image '${text}'`, {
    hint: `built-in images: ${Object.keys(RECIPES).join(', ')}`,
  });
}

/** Finds the stored image whose recipe digest matches this version of chaos. */
function findCurrentBuild(name: BuiltInImageName, { environment, kernel }: StoreOptions): ImageManifest | undefined {
  return listUsableImages(environment, kernel, name.name).find(matchesCurrentRecipe(name));
}

function matchesCurrentRecipe(name: BuiltInImageName): (manifest: ImageManifest) => boolean {
  const recipe = imageRecipeDigest(name);
  return (manifest) => isBuildOf(manifest, name) && manifest.recipe === recipe;
}

function findAnyBuild(name: BuiltInImageName, { environment, kernel }: StoreOptions): ImageManifest | undefined {
  return listUsableImages(environment, kernel, name.name).find((manifest) => isBuildOf(manifest, name));
}

function isBuildOf(manifest: ImageManifest, { name, release }: BuiltInImageName): boolean {
  return manifest.name === name && manifest.release === release;
}
