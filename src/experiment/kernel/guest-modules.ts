import { chmodSync, cpSync, existsSync, lstatSync, mkdtempDisposableSync, renameSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ChaosError, errorMessage } from '../../base/errors/chaos-error.ts';
import { shortChecksum } from '../../base/linux/hash/short-checksum.ts';
import { cacheDirectory, makeCacheDirectory } from '../../base/linux/paths/cache-directory.ts';
import { findPackage, readPackageManifest, resolveDependencies } from '../../base/linux/paths/npm-packages.ts';
import { packageRoot } from './package-paths.ts';

/** The packages that `bundlePrograms` in scripts/build.mjs leaves out of the engine's bundle. */
const ENGINE_PACKAGES = ['koffi', 'dockerode', 'execa'];

/**
 * Returns the node_modules directory for the embedded kernel, which sees only one such directory and cannot follow links
 * out of it. pnpm links packages, and npm nests them after a version conflict. They are then copied to the cache once.
 */
export function prepareGuestModules(root: string = packageRoot, cache: string = cacheDirectory(process.env)): string {
  const paths = ENGINE_PACKAGES.map((name) => requirePackage(name, root));
  const installed = dirname(paths[0]!);
  if (paths.every((path) => dirname(path) === installed && !lstatSync(path).isSymbolicLink())) return installed;

  const layout = resolveDependencies(root, ENGINE_PACKAGES);
  const versions = [...layout].map(([target, source]) => [target, readPackageManifest(source).version]);
  const copy = join(cache, 'modules', shortChecksum(JSON.stringify(versions)));
  try {
    if (!existsSync(copy)) copyPackages(layout, copy);
  } catch (cause) {
    // Another run may have finished the same copy first.
    if (!existsSync(copy))
      throw new ChaosError(
        'cannot-run-here',
        `cannot copy the engine's packages to ${cache} (${errorMessage(cause)})`,
        {
          hint: 'choose another cache directory: XDG_CACHE_HOME=/DIRECTORY chaos …',
          cause,
        },
      );
  }
  return join(copy, 'node_modules');
}

function requirePackage(name: string, root: string): string {
  const path = findPackage(name, root);
  if (path !== undefined) return path;
  throw new ChaosError('cannot-run-here', `the package ${name} is not installed`, {
    hint: 'install chaos again, or run npm ci if this is a clone',
  });
}

function copyPackages(layout: ReadonlyMap<string, string>, directory: string): void {
  makeCacheDirectory(dirname(directory));
  using staging = mkdtempDisposableSync(`${directory}-`);
  for (const [target, source] of layout) {
    const filter = (path: string): boolean => basename(path) !== 'node_modules';
    cpSync(source, join(staging.path, target), { recursive: true, dereference: true, filter });
  }
  chmodSync(staging.path, 0o755);
  renameSync(staging.path, directory);
}
