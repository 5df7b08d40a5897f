import { unique } from '../../../base/collections/lists.ts';
import { isMap } from '../../../base/collections/is-map.ts';
import { suggestName } from '../../../base/text/suggest-name.ts';
import type { YamlPath } from '../../scenario/yaml/yaml.ts';
import type { InheritedNode } from './inherited-node.ts';
import type { LabFile } from '../lab-file.ts';

/** The names of Debian's packages, or undefined if the package lists have not been read yet. */
export type PackageNames = ReadonlySet<string> | undefined;

/** See deb-control(5). */
const PACKAGE_NAME_PATTERN = /^[a-z\d][a-z\d+.-]+$/;
const CHAOS_VAR_KEYS = ['packages', 'addresses', 'disks'];
const PACKAGES_EXAMPLE = 'config: {vars: {chaos: {packages: [haproxy]}}}';

/** Returns the path of `config: {vars: {chaos: {…}}}` at each level that defines it, most specific first. */
export function findChaosVarsPaths(file: LabFile, node: InheritedNode): readonly YamlPath[] {
  return node.levels
    .map(({ path }) => [...path, 'config', 'vars', 'chaos'])
    .filter((path) => file.valueAt(path) !== undefined);
}

/** Checks whether `config` has settings for a vendor kind. */
export function hasVendorConfig(file: LabFile, node: InheritedNode): boolean {
  return node.levels.some(({ path }) => file.keysAt([...path, 'config', 'vars']).some((name) => name !== 'chaos'));
}

/**
 * Returns the sorted Debian packages that a node adds to its image, and the YAML path of the `packages` key. Returns
 * undefined if the node neither sets nor inherits the key.
 * containerlab merges the maps in `config.vars` key by key, but uses only the most specific list (types/topology.go,
 * utils/env.go). So `packages: []` removes inherited packages.
 */
export function readPackages(
  file: LabFile,
  node: InheritedNode,
): { readonly names: readonly string[]; readonly keyPath: YamlPath } | undefined {
  const vars = findChaosVarsPaths(file, node);
  for (const path of vars) checkVars(file, path);
  const keyPath = vars.map((path) => [...path, 'packages']).find((path) => file.valueAt(path) !== undefined);
  if (keyPath === undefined) return undefined;
  if (!Array.isArray(file.valueAt(keyPath) ?? [])) {
    const message = "'packages' must be a list of Debian packages";
    file.reportProblem(keyPath, { message, expected: PACKAGES_EXAMPLE });
    return undefined;
  }
  const names = file.itemPathsAt(keyPath).map((path) => {
    const name = file.textAt(path) ?? '';
    if (!PACKAGE_NAME_PATTERN.test(name)) {
      const message = `'${name}' is not a valid Debian package name`;
      file.reportProblem(path, { message, expected: PACKAGES_EXAMPLE });
    }
    return name;
  });
  return { names: unique(names).sort(), keyPath };
}

function checkVars(file: LabFile, path: YamlPath): void {
  const value = file.valueAt(path);
  if (value !== null && !isMap(value)) {
    file.reportProblem(path, { message: "'chaos' must be a map", expected: PACKAGES_EXAMPLE });
  }
  for (const key of file.keysAt(path)) {
    if (!CHAOS_VAR_KEYS.includes(key)) file.reportUnknownKey([...path, key], CHAOS_VAR_KEYS, 'chaos vars');
  }
}

/** Reports packages that are not in the Debian archive. */
export function checkPackageNames(file: LabFile, keyPath: YamlPath, knownPackages: PackageNames): void {
  if (knownPackages === undefined) return;
  for (const path of file.itemPathsAt(keyPath)) {
    const name = file.textAt(path) ?? '';
    if (knownPackages.has(name) || !PACKAGE_NAME_PATTERN.test(name)) continue;
    const near = suggestName(name, knownPackages);
    file.reportProblem(path, { message: `Debian has no package '${name}'`, ...(near !== undefined && { near }) });
  }
}
