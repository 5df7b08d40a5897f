import { createHash } from 'node:crypto';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ChaosError } from '../../errors.ts';
import { cacheOf, makeCacheDirectory, SHARED_CACHE } from '../../host/cache-directory.ts';
import { snapshotServer } from '../../host/debian-mirror.ts';
import { ensureTrees } from '../../image/ensure.ts';
import { pulledTree } from '../../image/known-images.ts';
import { recipeDigest } from '../../image/recipe-digest.ts';
import { packageLock } from '../../image/package-lock.ts';
import { ownNameOf, RECIPES } from '../../image/recipes.ts';
import { ownImageOfContainer } from '../../image/resolve.ts';
import { layerDirectory, nameOf, storedTrees } from '../../image/store.ts';
import { canonicalReference, parseReference } from '../../service/reference.ts';
import { images } from '../../service/registry.ts';
import { buildImages, requirePrograms } from '../../lab/containerlab/build-images.ts';
import type { ContainerImages, ImageLayers } from '../../lab/containerlab/container-images.ts';
import { buildCommand, containerImagesOf, setWith } from '../../lab/containerlab/image-sets.ts';
import { ownDockerImage } from '../../lab/containerlab/lab-document.ts';
import type { Topology } from '../../lab/topology.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** Another one where the way is another in which they are made. */
const FORMAT = '3';

/** Images of this version, these among them; undefined where they have not been built. */
export function findContainerImages(
  environment: Environment,
  needed: readonly string[] = [],
): ContainerImages | undefined {
  return [cache(environment), join(SHARED_CACHE, 'images')]
    .map((directory) => imagesIn(join(directory, digestOf(setWith(needed), environment))))
    .find(({ disk, archive }) => existsSync(disk) && existsSync(archive));
}

/** Versions by Debian package of what containers made of images of this version run. */
export function packagesOfContainers({ nodes }: Topology): Readonly<Record<string, string>> {
  const stored = storedTrees(process.env);
  const versions = nodes.flatMap((node) => {
    const own = ownImageOfContainer(node);
    if (own === undefined) return [];
    // The build may have replaced a locked version.
    const tree = stored.find((one) => nameOf(one) === nameOf(own));
    const { packages } = packageLock(own.release, own.name);
    const names = RECIPES[own.name]?.packages ?? [];
    return names.flatMap((name) => {
      const version = tree?.packages[name] ?? packages[name]?.version;
      return version === undefined ? [] : [[name, version] as const];
    });
  });
  return Object.fromEntries(versions.sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** @throws ChaosError 'cannot-run-here' when they have not been built */
export function requireContainerImages(
  environment: Environment,
  needed: readonly string[] = [],
): ContainerImages {
  const found = findContainerImages(environment, needed);
  if (found !== undefined) return found;
  throw new ChaosError('cannot-run-here', 'the container images have not been built', {
    hint: `sudo ${buildCommand(needed).join(' ')}`,
  });
}

/** Names what the containers of a lab start from, where we have made it. */
export function containerImagesDigest(environment: Environment, lab: Topology): string | undefined {
  const found = findContainerImages(environment, containerImagesOf(lab));
  return found === undefined ? undefined : basename(dirname(found.disk));
}

function imagesIn(directory: string): ContainerImages {
  return { disk: join(directory, 'images.ext4'), archive: join(directory, 'images.tar') };
}

/** Of what the file trees are made from; of other people's images of the trees themselves. */
function digestOf(names: readonly string[], environment: Environment): string {
  const digest = createHash('sha256').update(FORMAT);
  // Images that were built without the opt-in may contain replaced versions.
  if (snapshotServer(environment) !== undefined) digest.update('locked versions only\n');
  for (const name of names) {
    const own = ownNameOf(name);
    const made = own ? recipeDigest(own) : pulledTree(name, environment)?.layers.join(' ');
    digest.update(`${name} ${made ?? 'is not here'}\n`);
  }
  return digest.digest('hex').slice(0, 16);
}

/** Those of other people that nobody has fetched. */
export function imagesNotHere(
  environment: Environment,
  needed: readonly string[],
): readonly string[] {
  return needed.filter((name) => !ownNameOf(name) && !pulledTree(name, environment));
}

function cache(environment: Environment): string {
  return join(cacheOf(environment), 'images');
}

/**
 * Make of the file trees of our images what a Docker starts from: a disk that runs share, and an archive of the same
 * images. Trees that are missing are made first.
 * @throws ChaosError 'cannot-run-here' without the programs, as an ordinary user, or when a step fails
 */
export async function buildContainerImages(
  environment: Environment,
  needed: readonly string[],
  progress: (line: string) => void,
): Promise<ContainerImages> {
  const found = findContainerImages(environment, needed);
  if (found !== undefined) return found;
  await requirePrograms();
  if (process.getuid?.() !== 0) {
    throw new ChaosError('cannot-run-here', 'building the container images requires root', {
      hint: `sudo ${buildCommand(needed).join(' ')} (afterwards, any user can run them)`,
    });
  }
  const names = setWith(needed);
  const images = await layersOfAll(names, environment, progress);
  const directory = join(cache(environment), digestOf(names, environment));
  makeCacheDirectory(dirname(directory));
  const fresh = mkdtempSync(`${directory}-`);
  try {
    chmodSync(fresh, 0o755);
    const work = join(fresh, 'work');
    mkdirSync(work);
    await buildImages({ ...imagesIn(fresh), work, images }, progress);
    rmSync(work, { recursive: true });
    rmSync(directory, { recursive: true, force: true });
    renameSync(fresh, directory);
  } finally {
    rmSync(fresh, { recursive: true, force: true });
  }
  return requireContainerImages(environment, needed);
}

/** Trees of ours that are missing are made first. @throws ChaosError 'not-found' for one of other people that is not here */
async function layersOfAll(
  names: readonly string[],
  environment: Environment,
  progress: (line: string) => void,
): Promise<readonly ImageLayers[]> {
  const [missing] = imagesNotHere(environment, names);
  if (missing !== undefined) {
    throw new ChaosError('not-found', `the image '${missing}' is not installed`, {
      hint: `run sudo chaos images pull ${missing}, or import it. Built-in images: ${Object.keys(images).join(', ')}`,
    });
  }
  const byDigest = names.find((name) => parseReference(name).digest?.startsWith('sha256:'));
  if (byDigest !== undefined) {
    throw new ChaosError(
      'cannot-run-here',
      `Docker cannot load an image that is named by digest: ${byDigest}`,
      {
        hint: 'chaos images pull NAME:TAG, then use --image OLD=NEW',
      },
    );
  }
  const ours = names.filter((name) => ownNameOf(name) !== undefined);
  const made = await ensureTrees(ours, { environment, progress });
  return names.map((name) => {
    const own = ownNameOf(name);
    const tree = own ? made[ours.indexOf(name)] : pulledTree(name, environment);
    const layers = (tree?.layers ?? []).map((layer) => layerDirectory(layer, environment) ?? '');
    return own
      ? { tag: ownDockerImage(own.name, own.release), layers }
      : { tag: canonicalReference(name), layers, config: tree?.config ?? {} };
  });
}
