import { join } from 'node:path';
import { readInstalledVersions, findStatusFile } from './dpkg-status.ts';
import { getPackageLock } from './package-lock.ts';
import { ENGINE_IMAGE, parseBuiltInName } from './recipes.ts';
import type { ImageManifest } from './manifest.ts';

/**
 * Whether no locked version was replaced in a built-in image. True for all other images. The answer comes from dpkg's
 * status file, so it is also right for imported images and for images that an earlier version of chaos built.
 */
export function matchesLock({ name, release, layers }: ImageManifest, store: string): boolean {
  const builtIn = parseBuiltInName(`${name}@${release}`);
  if (builtIn === undefined || builtIn.name === ENGINE_IMAGE) return true;
  const statusFile = findStatusFile(layers.map((digest) => join(store, 'layers', digest)));
  if (statusFile === undefined) return false;
  const key = `${name}@${release} ${statusFile}`;
  let matches = cache.get(key);
  if (matches === undefined) {
    const installed = readInstalledVersions(statusFile);
    matches = Object.entries(getPackageLock(builtIn.release, builtIn.name).packages).every(
      ([each, { version }]) => (installed.get(each) ?? version) === version,
    );
    cache.set(key, matches);
  }
  return matches;
}

/** A layer never changes. */
const cache = new Map<string, boolean>();
