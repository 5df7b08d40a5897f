import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';

interface PackageManifest {
  readonly version: string;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
}

export function readPackageManifest(directory: string): PackageManifest {
  return JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as PackageManifest;
}

/**
 * Arranges a package's dependencies in one node_modules directory without links. Maps each path in it to the installed
 * directory, which may be in the node_modules of chaos or of a project that installed chaos, or behind a symbolic link.
 * @param only limits the result to these direct dependencies and the packages that they need
 */
export function resolveDependencies(root: string, only?: readonly string[]): ReadonlyMap<string, string> {
  const layout = new Map([['.', realpathSync(root)]]);
  // The iteration also visits entries that are added during the loop.
  for (const [target, directory] of layout) {
    const { dependencies, optionalDependencies } = readPackageManifest(directory);
    for (const name of Object.keys({ ...dependencies, ...optionalDependencies })) {
      // The prebuilt kernel and images are large, and are transferred separately if they are needed.
      if (name.startsWith('chaos-orchestrator-')) continue;
      if (target === '.' && only?.includes(name) === false) continue;
      const found = findPackage(name, directory);
      if (found === undefined) continue;
      const realPath = realpathSync(found);
      const alreadyPlaced = listModulePaths(name, target).find((path) => layout.has(path));
      if (alreadyPlaced === undefined) layout.set(join('node_modules', name), realPath);
      else if (layout.get(alreadyPlaced) !== realPath) layout.set(join(target, 'node_modules', name), realPath);
    }
  }
  layout.delete('.');
  return layout;
}

/** Returns the directory from which Node.js loads a package, without resolving symbolic links. */
export function findPackage(name: string, from: string): string | undefined {
  return listModulePaths(name, from).find((path) => existsSync(path));
}

/** Returns the paths where Node.js looks for a package, nearest first. */
export function listModulePaths(name: string, from: string): readonly string[] {
  const parents = dirname(from) === from ? [] : listModulePaths(name, dirname(from));
  return [join(from, 'node_modules', name), ...parents];
}
