import { getPackageLock } from './package-lock.ts';
import type { BuiltInImageName } from './recipes.ts';
import { canonicalReference } from '../service/image-reference.ts';
import { mainPackage, upstreamVersion } from './resolve.ts';
import { listUsableImages } from './store.ts';
import type { ImageManifest } from './manifest.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** Tells of an image of other people whether it is among these, whichever way its name is written. */
export function createPulledImageCheck(
  manifests: readonly ImageManifest[],
): (image: string) => boolean {
  const pulled = manifests.filter(({ release }) => release === '');
  const names = new Set(pulled.map(({ name }) => canonicalReference(name)));
  return (image) => names.has(canonicalReference(image));
}

/** One of other people that is here, whichever way its name is written. */
export function findPulledImage(
  image: string,
  environment: Environment,
): ImageManifest | undefined {
  const reference = canonicalReference(image);
  return listUsableImages(environment).find(
    ({ name, release }) => release === '' && canonicalReference(name) === reference,
  );
}

/** The version of the program that an image of ours is there for, as the lock has it. */
export function builtInImageVersion({ name, release }: BuiltInImageName): string | undefined {
  const program = mainPackage(name);
  const locked =
    program === undefined ? undefined : getPackageLock(release, name).packages[program];
  return locked && upstreamVersion(locked.version);
}
