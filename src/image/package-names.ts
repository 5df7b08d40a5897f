import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ChaosError } from '../errors/chaos-error.ts';
import type { StoreWorkspace } from './store-workspace.ts';
import { suggestName } from '../scenario/suggest-name.ts';
import type { DebianRelease } from '../service/release.ts';
import { imageStorePaths } from './store.ts';

/**
 * Names of all packages of a release, as the archive had them when an image was last made here; undefined where none was. A
 * stable release gets no new ones.
 */
export function readPackageNames(
  release: DebianRelease,
  environment: Readonly<Record<string, string | undefined>>,
): ReadonlySet<string> | undefined {
  const file = imageStorePaths(environment)
    .map((store) => join(store, namesFileName(release)))
    .find((path) => existsSync(path));
  return file === undefined ? undefined : new Set(readFileSync(file, 'utf8').split('\n'));
}

function namesFileName(release: DebianRelease): string {
  return `packages-${release}.txt`;
}

/** Writes them down in the store, whoever is in it alone. */
export function savePackageNames(
  { images, work }: StoreWorkspace,
  names: ReadonlySet<string>,
  release: DebianRelease,
): void {
  // No source could be read. An empty list would make every package name look wrong.
  if (names.size === 0) return;
  const file = join(work, namesFileName(release));
  writeFileSync(file, [...names].sort().join('\n'));
  renameSync(file, join(dirname(images), namesFileName(release)));
}

/** @throws ChaosError 'invalid' for one that the archive does not have */
export function requirePackages(
  packages: readonly string[],
  names: ReadonlySet<string>,
  release: DebianRelease,
): void {
  const unknown = packages.find((name) => !names.has(name));
  if (unknown === undefined) return;
  const near = suggestName(unknown, names);
  throw new ChaosError('invalid', `Debian ${release} has no package '${unknown}'`, {
    hint:
      near === undefined
        ? 'search for the package at packages.debian.org'
        : `did you mean ${near}?`,
  });
}
