import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The list of installed packages, relative to the image's root. */
export const DPKG_STATUS_PATH = 'var/lib/dpkg/status';

/**
 * Returns the status file that is visible in an image.
 * @param layers The layer directories, lowest first.
 */
export function findStatusFile(layers: readonly string[]): string | undefined {
  return layers.map((layer) => join(layer, DPKG_STATUS_PATH)).findLast((path) => existsSync(path));
}

/** Returns the versions by package name. A removed package that left its configuration behind does not count. */
export function readInstalledVersions(statusFile: string): ReadonlyMap<string, string> {
  const versions = new Map<string, string>();
  for (const paragraph of readFileSync(statusFile, 'utf8').split('\n\n')) {
    const name = /^Package: (.*)$/m.exec(paragraph)?.[1];
    const version = /^Version: (.*)$/m.exec(paragraph)?.[1];
    const isRemoved = /^Status: .* (?:config-files|not-installed)$/m.test(paragraph);
    if (name !== undefined && version !== undefined && !isRemoved) versions.set(name, version);
  }
  return versions;
}

/** Returns the versions of the given packages, skipping those that are not installed. */
export function readPackageVersions(statusFile: string, packages: readonly string[]): Readonly<Record<string, string>> {
  const installed = readInstalledVersions(statusFile);
  return Object.fromEntries(
    packages.flatMap((name) => {
      const version = installed.get(name);
      return version === undefined ? [] : [[name, version] as const];
    }),
  );
}
