import { shortChecksum } from '../../base/linux/hash/short-checksum.ts';
import { ADDED_FILES } from './debian/added-files.ts';
import { getPackageLock } from './locks/package-lock.ts';
import { ENGINE_NODEJS } from './build/engine-node.ts';
import { BASE_IMAGE, ENGINE_IMAGE, RECIPES, type BuiltInImageName } from './recipes.ts';

/** Returns a digest of a built-in image's inputs. It changes with the recipe and with the lock. */
export function imageRecipeDigest(image: BuiltInImageName): string {
  return digestCache.getOrInsertComputed(`${image.name}@${image.release}`, () => shortDigest(recipeInputs(image)));
}

const digestCache = new Map<string, string>();

function recipeInputs({ name, release }: BuiltInImageName): unknown {
  if (name === ENGINE_IMAGE) return ENGINE_NODEJS;
  const packages = [BASE_IMAGE, name].map((entry) => RECIPES[entry]?.packages ?? []);
  const added = packages.flat().flatMap((entry) => ADDED_FILES[entry] ?? []);
  return [...packages, added, getPackageLock(release, name)];
}

/** Returns the first 16 hex digits of the SHA-256 of a value's JSON. */
export function shortDigest(value: unknown): string {
  return shortChecksum(JSON.stringify(value));
}
