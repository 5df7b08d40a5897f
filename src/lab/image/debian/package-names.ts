import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import type { Environment } from '../../../base/linux/process/environment.ts';
import type { StoreWorkspace } from '../store/store-workspace.ts';
import { didYouMean } from '../../../base/text/suggest-name.ts';
import type { DebianRelease } from '../../../model/service/release.ts';
import { imageStorePaths } from '../store/store.ts';

/**
 * Returns the package names of a release as of the last image build, or undefined if there was none. A stable release
 * gets no new packages.
 */
export function readPackageNames(release: DebianRelease, environment: Environment): ReadonlySet<string> | undefined {
  const file = imageStorePaths(environment)
    .map((store) => join(store, namesFileName(release)))
    .find((path) => existsSync(path));
  return file === undefined ? undefined : new Set(readFileSync(file, 'utf8').split('\n'));
}

function namesFileName(release: DebianRelease): string {
  return `packages-${release}.txt`;
}

/** Saves the package names. The caller must hold the store lock. */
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

/** @throws ChaosError 'invalid' for a package that is not in the archive */
export function requirePackages(packages: readonly string[], names: ReadonlySet<string>, release: DebianRelease): void {
  const unknown = packages.find((name) => !names.has(name));
  if (unknown === undefined) return;
  throw new ChaosError('invalid', `Debian ${release} has no package '${unknown}'`, {
    hint: didYouMean(unknown, names) ?? 'search for the package at packages.debian.org',
  });
}
