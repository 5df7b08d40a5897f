import { getOwn } from '../../../base/collections/maps.ts';
import { compareText } from '../../../base/collections/lists.ts';
import type { LockedPackage } from '../locks/package-lock.ts';
import { shortDigest } from '../recipe-digest.ts';
import { BASE_IMAGE, RECIPES } from '../recipes.ts';
import type { ImageManifest } from '../../../model/topology/image-manifest.ts';

/** A request for an image that consists of a built-in image plus one layer of additional Debian packages. */
export interface AddedPackagesRequest {
  /** The built-in image to extend. */
  readonly baseImage: ImageManifest;
  /** Sorted by name. */
  readonly packages: readonly string[];
}

/** Locked versions and SHA-256 checksums, by package name. */
export type LockedPackages = Readonly<Record<string, LockedPackage>>;

export function packagesNotInImage(image: string, packages: readonly string[]): readonly string[] {
  const included = [BASE_IMAGE, image].flatMap((name) => RECIPES[name]?.packages ?? []);
  return packages.filter((name) => !included.includes(name));
}

const MAX_NAME_LENGTH = 80;

/** Returns a name such as 'keepalived+haproxy'. */
export function extendedImageName({ baseImage, packages }: AddedPackagesRequest): string {
  const name = [baseImage.name, ...packages].join('+');
  if (name.length <= MAX_NAME_LENGTH) return name;
  return `${name.slice(0, MAX_NAME_LENGTH)}-${shortDigest(packages).slice(0, 8)}`;
}

/** Returns a digest of the image's inputs. A different package version gives a different image. */
export function extendedImageRecipeDigest(
  { baseImage, packages }: AddedPackagesRequest,
  added: LockedPackages,
): string {
  const sorted = Object.entries(added).sort(([a], [b]) => compareText(a, b));
  return shortDigest([
    baseImage.layers,
    packages,
    sorted.map(([name, { version, sha256 }]) => [name, version, sha256]),
  ]);
}

/** Checks whether an image matches the request and uses only the locked versions. */
export function matchesAddedPackages(
  { release, recipe, added }: ImageManifest,
  request: AddedPackagesRequest,
  locked: LockedPackages,
): boolean {
  if (added === undefined || release !== request.baseImage.release) return false;
  return recipe === extendedImageRecipeDigest(request, added) && findLockDifferences(added, locked).length === 0;
}

/** A package whose version or checksum in the archive differs from the lock. */
export interface PackageDifference {
  readonly name: string;
  readonly locked: LockedPackage;
  readonly actual: LockedPackage;
}

/** Returns the packages whose version or checksum differs from the lock. Packages that are not locked are skipped. */
export function findLockDifferences(found: LockedPackages, locked: LockedPackages): readonly PackageDifference[] {
  return Object.entries(found).flatMap(([name, actual]) => {
    const expected = getOwn(locked, name);
    if (expected === undefined) return [];
    const isSame = expected.version === actual.version && expected.sha256 === actual.sha256;
    return isSame ? [] : [{ name, locked: expected, actual }];
  });
}

/** Returns the lock entries that must be installed in exactly the locked version. */
export function selectMandatoryPackages(locked: LockedPackages): LockedPackages {
  return Object.fromEntries(Object.entries(locked).filter(([, entry]) => entry.isReplaceable !== true));
}
