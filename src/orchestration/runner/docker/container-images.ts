import { createHash } from 'node:crypto';
import { chmodSync, existsSync, mkdirSync, mkdtempDisposableSync, renameSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { compareText } from '../../../base/collections/lists.ts';
import { toShortHex } from '../../../base/linux/hash/short-checksum.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { cacheDirectory, makeCacheDirectory, SHARED_CACHE } from '../../../base/linux/paths/cache-directory.ts';
import { snapshotServer } from '../../../base/linux/debian/debian-mirror.ts';
import { ensureBuiltInImages } from '../../../lab/image/ensure-images.ts';
import { builtInImageVersion, findPulledImage } from '../../../lab/image/known-images.ts';
import { imageRecipeDigest } from '../../../lab/image/recipe-digest.ts';
import { getPackageLock } from '../../../lab/image/locks/package-lock.ts';
import { parseBuiltInName, RECIPES } from '../../../lab/image/recipes.ts';
import { resolveBuiltInImage } from '../../../lab/image/resolve.ts';
import { layerDirectory, formatImageName, listUsableImages } from '../../../lab/image/store/store.ts';
import type { Environment } from '../../../base/linux/process/environment.ts';
import { normalizeImageReference, parseImageReference } from '../../../model/service/image-reference.ts';
import { images } from '../../../model/service/registry.ts';
import { buildImagesInSandbox, requireImageBuildPrograms } from '../../../lab/drivers/containerlab/build-images.ts';
import type {
  ContainerImages,
  ContainerImageLayers,
} from '../../../lab/drivers/containerlab/containers/container-images.ts';
import {
  imageSetBuildCommand,
  listContainerImages,
  selectImageSet,
} from '../../../lab/drivers/containerlab/image-sets.ts';
import { builtInDockerTag } from '../../../lab/drivers/containerlab/deploy-document.ts';
import type { Topology } from '../../../model/topology/topology.ts';

/** Increase this when the way in which the images are built changes. */
const FORMAT_VERSION = '3';

/**
 * Finds the cached set of container images that includes the given images and matches this chaos version. Returns
 * undefined if that set has not been built.
 */
export function findContainerImages(
  environment: Environment,
  imageNames: readonly string[] = [],
): ContainerImages | undefined {
  return [imageCacheDirectory(environment), join(SHARED_CACHE, 'images')]
    .map((directory) => imagePaths(join(directory, imageSetDigest(selectImageSet(imageNames), environment))))
    .find(({ disk, archive }) => existsSync(disk) && existsSync(archive));
}

/** Returns the Debian package versions of the built-in images that a lab's containers run. */
export function containerPackageVersions({ nodes }: Topology): Readonly<Record<string, string>> {
  const stored = listUsableImages(process.env);
  const versions = nodes.flatMap((node) => {
    const builtIn = resolveBuiltInImage(node, builtInImageVersion);
    if (builtIn === undefined) return [];
    // Prefer the version in the image manifest, because the build may have used a different version than the lock file.
    const manifest = stored.find((image) => formatImageName(image) === formatImageName(builtIn));
    const { packages } = getPackageLock(builtIn.release, builtIn.name);
    const names = RECIPES[builtIn.name]?.packages ?? [];
    return names.flatMap((name) => {
      const version = manifest?.packages[name] ?? packages[name]?.version;
      return version === undefined ? [] : [[name, version] as const];
    });
  });
  return Object.fromEntries(versions.sort(([a], [b]) => compareText(a, b)));
}

/** @throws ChaosError 'cannot-run-here' if the images have not been built */
export function requireContainerImages(environment: Environment, imageNames: readonly string[] = []): ContainerImages {
  const found = findContainerImages(environment, imageNames);
  if (found !== undefined) return found;
  throw new ChaosError('cannot-run-here', 'the container images have not been built', {
    hint: `sudo ${imageSetBuildCommand(imageNames).join(' ')}`,
  });
}

/** Returns the digest of a lab's container image set, or undefined if it has not been built. */
export function containerImagesDigest(environment: Environment, lab: Topology): string | undefined {
  const found = findContainerImages(environment, listContainerImages(lab));
  return found === undefined ? undefined : basename(dirname(found.disk));
}

function imagePaths(directory: string): ContainerImages {
  return { disk: join(directory, 'images.ext4'), archive: join(directory, 'images.tar') };
}

/** Hashes the recipes of built-in images and the layers and configuration of third-party images. */
function imageSetDigest(names: readonly string[], environment: Environment): string {
  const digest = createHash('sha256').update(FORMAT_VERSION);
  // Images from a Debian snapshot server have exactly the locked package versions. Other builds may have substituted
  // versions, so they need a different digest.
  if (snapshotServer(environment) !== undefined) digest.update('locked versions only\n');
  for (const name of names) {
    const builtIn = parseBuiltInName(name);
    const pulled = builtIn ? undefined : findPulledImage(name, environment);
    const source = builtIn ? imageRecipeDigest(builtIn) : pulled && JSON.stringify([pulled.layers, pulled.config]);
    digest.update(`${name} ${source ?? 'is not here'}\n`);
  }
  return toShortHex(digest);
}

/** Returns the third-party images that have not been pulled or imported. */
export function findMissingImages(environment: Environment, imageNames: readonly string[]): readonly string[] {
  return imageNames.filter((name) => !parseBuiltInName(name) && !findPulledImage(name, environment));
}

function imageCacheDirectory(environment: Environment): string {
  return join(cacheDirectory(environment), 'images');
}

/**
 * Builds the container images in two forms: a disk image that runs share, and a tar archive for loading into a Docker
 * daemon. Missing built-in images are built first.
 * @throws ChaosError 'cannot-run-here' if a program is missing, the user is not root, or a step fails
 */
export async function buildContainerImages(
  environment: Environment,
  imageNames: readonly string[],
  progress: (line: string) => void,
): Promise<ContainerImages> {
  const found = findContainerImages(environment, imageNames);
  if (found !== undefined) return found;
  await requireImageBuildPrograms();
  if (process.getuid?.() !== 0) {
    throw new ChaosError('cannot-run-here', 'building the container images requires root', {
      hint: `sudo ${imageSetBuildCommand(imageNames).join(' ')} (afterwards, any user can run them)`,
    });
  }
  const names = selectImageSet(imageNames);
  const images = await prepareImageLayers(names, environment, progress);
  const directory = join(imageCacheDirectory(environment), imageSetDigest(names, environment));
  makeCacheDirectory(dirname(directory));
  using temporary = mkdtempDisposableSync(`${directory}-`);
  chmodSync(temporary.path, 0o755);
  const workDirectory = join(temporary.path, 'work');
  mkdirSync(workDirectory);
  await buildImagesInSandbox({ ...imagePaths(temporary.path), work: workDirectory, images }, progress);
  rmSync(workDirectory, { recursive: true });
  rmSync(directory, { recursive: true, force: true });
  renameSync(temporary.path, directory);
  return requireContainerImages(environment, imageNames);
}

/**
 * Returns the layers of each image. Missing built-in images are built first.
 * @throws ChaosError 'not-found' if a third-party image is not installed
 */
async function prepareImageLayers(
  names: readonly string[],
  environment: Environment,
  progress: (line: string) => void,
): Promise<readonly ContainerImageLayers[]> {
  const [missing] = findMissingImages(environment, names);
  if (missing !== undefined) {
    throw new ChaosError('not-found', `the image '${missing}' is not installed`, {
      hint: `run sudo chaos images pull ${missing}, or import it. Built-in images: ${Object.keys(images).join(', ')}`,
    });
  }
  const nameWithDigest = names.find((name) => parseImageReference(name).digest?.startsWith('sha256:'));
  if (nameWithDigest !== undefined) {
    throw new ChaosError('cannot-run-here', `Docker cannot load an image that is named by digest: ${nameWithDigest}`, {
      hint: 'run: chaos images pull NAME:TAG, then use --image OLD=NEW',
    });
  }
  const builtInNames = names.filter((name) => parseBuiltInName(name) !== undefined);
  const builtImages = await ensureBuiltInImages(builtInNames, { environment, progress });
  return names.map((name) => {
    const builtIn = parseBuiltInName(name);
    const manifest = builtIn ? builtImages[builtInNames.indexOf(name)] : findPulledImage(name, environment);
    const layers = (manifest?.layers ?? []).map((layer) => layerDirectory(layer, environment) ?? '');
    return builtIn
      ? { tag: builtInDockerTag(builtIn.name, builtIn.release), layers }
      : { tag: normalizeImageReference(name), layers, config: manifest?.config ?? {} };
  });
}
