import type { Environment } from '../../base/linux/process/environment.ts';
import { getPackageLock } from './locks/package-lock.ts';
import type { BuiltInImageName } from './recipes.ts';
import { normalizeImageReference } from '../../model/service/image-reference.ts';
import { getMainPackage, upstreamVersion } from './resolve.ts';
import { listUsableImages } from './store/store.ts';
import type { ImageManifest } from '../../model/topology/image-manifest.ts';

/**
 * Returns a function that checks whether a third-party image is among `manifests`, in any spelling of its reference.
 */
export function createPulledImageCheck(manifests: readonly ImageManifest[]): (image: string) => boolean {
  const pulled = manifests.filter(({ release }) => release === '');
  const names = new Set(pulled.map(({ name }) => normalizeImageReference(name)));
  return (image) => names.has(normalizeImageReference(image));
}

/** Finds a stored third-party image by any spelling of its reference. */
export function findPulledImage(image: string, environment: Environment): ImageManifest | undefined {
  return findPulledImageIn(listUsableImages(environment), image);
}

export function findPulledImageIn(manifests: readonly ImageManifest[], image: string): ImageManifest | undefined {
  const reference = normalizeImageReference(image);
  return manifests.find(({ name, release }) => release === '' && normalizeImageReference(name) === reference);
}

/** Returns the locked version of a built-in image's main program. */
export function builtInImageVersion({ name, release }: BuiltInImageName): string | undefined {
  const program = getMainPackage(name);
  const locked = program === undefined ? undefined : getPackageLock(release, name).packages[program];
  return locked && upstreamVersion(locked.version);
}
