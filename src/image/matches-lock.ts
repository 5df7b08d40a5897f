import { join } from 'node:path';
import { readInstalledVersions, findStatusFile } from './dpkg-status.ts';
import { getPackageLock } from './package-lock.ts';
import { ENGINE_IMAGE, parseBuiltInName } from './recipes.ts';
import type { ImageManifest } from './manifest.ts';

/**
 * Checks that no locked version was replaced in a built-in image. It is true for all other images. It reads dpkg's
 * status file, so it also works for imported images and for images built by an earlier version of chaos.
 */
export function matchesLock({ name, release, layers }: ImageManifest, store: string): boolean {
  const builtIn = parseBuiltInName(`${name}@${release}`);
  if (builtIn === undefined || builtIn.name === ENGINE_IMAGE) return true;
  const statusFile = findStatusFile(layers.map((digest) => join(store, 'layers', digest)));
  if (statusFile === undefined) return false;
  const key = `${name}@${release} ${statusFile}`;
  let matches = lockMatchCache.get(key);
  if (matches === undefined) {
    const installed = readInstalledVersions(statusFile);
    matches = Object.entries(getPackageLock(builtIn.release, builtIn.name).packages).every(
      ([each, { version }]) => (installed.get(each) ?? version) === version,
    );
    lockMatchCache.set(key, matches);
  }
  return matches;
}

/** Results can be cached, because a layer never changes. */
const lockMatchCache = new Map<string, boolean>();
