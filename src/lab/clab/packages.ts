import { isMap } from '../../scenario/is-map.ts';
import { suggestName } from '../../scenario/suggest-name.ts';
import type { YamlPath } from '../../scenario/yaml.ts';
import type { InheritedNode } from './inherited-node.ts';
import type { LabFile } from './lab-file.ts';

/** Names of Debian's packages; undefined where nobody has read the archive's lists. */
export type PackageNames = ReadonlySet<string> | undefined;

/** deb-control(5) */
const PACKAGE_NAME_PATTERN = /^[a-z\d][a-z\d+.-]+$/;
const CHAOS_VAR_KEYS = ['packages'];
const EXPECTED = 'config: {vars: {chaos: {packages: [haproxy]}}}';

/** Where `config: {vars: {chaos: {…}}}` of a node is, at each place that defines it, the most specific first. */
function findChaosVarsPaths(file: LabFile, node: InheritedNode): readonly YamlPath[] {
  return node.levels
    .map(({ path }) => [...path, 'config', 'vars', 'chaos'])
    .filter((path) => file.valueAt(path) !== undefined);
}

/** Does `config` say something that is for a vendor's kind? */
export function hasVendorConfig(file: LabFile, node: InheritedNode): boolean {
  return node.levels.some(({ path }) =>
    file.keysAt([...path, 'config', 'vars']).some((name) => name !== 'chaos'),
  );
}

/**
 * The Debian packages that a node has beside its image, sorted. containerlab carries `config.vars` along for its configuration
 * engine. It merges the maps in there key by key, and of a list takes the most specific one whole (types/topology.go,
 * utils/env.go): so [] takes away what is inherited.
 * @param where of `packages`; undefined: nothing says it
 */
export function readPackages(
  file: LabFile,
  node: InheritedNode,
): { readonly names: readonly string[]; readonly where: YamlPath } | undefined {
  const vars = findChaosVarsPaths(file, node);
  for (const path of vars) checkVars(file, path);
  const where = vars
    .map((path) => [...path, 'packages'])
    .find((path) => file.valueAt(path) !== undefined);
  if (where === undefined) return undefined;
  const list = file.valueAt(where) ?? [];
  if (!Array.isArray(list)) {
    const message = "'packages' must be a list of Debian packages";
    file.report(where, { message, expected: EXPECTED });
    return undefined;
  }
  const names = list.map((_, index) => {
    const name = file.textAt([...where, index]) ?? '';
    if (!PACKAGE_NAME_PATTERN.test(name)) {
      const message = `'${name}' is not a valid Debian package name`;
      file.report([...where, index], { message, expected: EXPECTED });
    }
    return name;
  });
  return { names: [...new Set(names)].sort(), where };
}

function checkVars(file: LabFile, path: YamlPath): void {
  const value = file.valueAt(path);
  if (value !== null && !isMap(value)) {
    file.report(path, { message: "'chaos' must be a map", expected: EXPECTED });
  }
  for (const key of file.keysAt(path)) {
    if (!CHAOS_VAR_KEYS.includes(key))
      file.reportUnknownKey([...path, key], CHAOS_VAR_KEYS, 'chaos vars');
  }
}

/** Complains about those that the archive does not have. */
export function checkPackageNames(file: LabFile, where: YamlPath, known: PackageNames): void {
  const list = file.valueAt(where);
  if (known === undefined || !Array.isArray(list)) return;
  list.forEach((_, index) => {
    const name = file.textAt([...where, index]) ?? '';
    if (known.has(name) || !PACKAGE_NAME_PATTERN.test(name)) return;
    const near = suggestName(name, known);
    const message = `Debian has no package '${name}'`;
    file.report([...where, index], { message, ...(near !== undefined && { near }) });
  });
}
