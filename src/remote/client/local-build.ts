import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { packageRoot } from '../../kernel/package-paths.ts';
import { buildId } from '../../runner/provenance.ts';
import { listMembers, type ArchiveMember } from '../tar-stream.ts';

interface PackageManifest {
  readonly version: string;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
}

function readManifest(directory: string): PackageManifest {
  return JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as PackageManifest;
}

/** `id` names the sources: many builds have one version. */
export function getLocalBuild(): { readonly version: string; readonly id: string } {
  return { version: readManifest(packageRoot).version, id: buildId() };
}

/** The program with the packages that it runs on, as a directory of that name: the lab host needs no registry. */
export function* listBuildMembers(
  name: string,
  root: string = packageRoot,
): Generator<ArchiveMember, void> {
  const isWanted = (file: string): boolean => !/^node_modules$|\.(?:map|[cm]?ts)$/u.test(file);
  // no labs and scenarios: in a checkout the user's own may be among them
  for (const part of ['package.json', 'LICENSE', 'dist', 'labs/containerlab']) {
    yield* listMembers(join(root, part), join(name, part), isWanted);
  }
  for (const [target, directory] of resolveDependencies(root)) {
    yield* listMembers(directory, join(name, target), isWanted);
  }
}

/** Where each package is to be, and where it is here: in our node_modules, in a project's, or behind a link. */
function resolveDependencies(root: string): ReadonlyMap<string, string> {
  const layout = new Map([['.', realpathSync(root)]]);
  // a map is iterated with what is added to it meanwhile
  for (const [target, directory] of layout) {
    const { dependencies, optionalDependencies } = readManifest(directory);
    for (const name of Object.keys({ ...dependencies, ...optionalDependencies })) {
      const found = listModulePaths(name, directory).find((path) => existsSync(path));
      if (found === undefined) continue;
      const real = realpathSync(found);
      const visible = listModulePaths(name, target).find((path) => layout.has(path));
      if (visible === undefined) layout.set(join('node_modules', name), real);
      else if (layout.get(visible) !== real) layout.set(join(target, 'node_modules', name), real);
    }
  }
  layout.delete('.');
  return layout;
}

/** Where Node looks for a package, the nearest place first. */
function listModulePaths(name: string, from: string): readonly string[] {
  const parents = dirname(from) === from ? [] : listModulePaths(name, dirname(from));
  return [join(from, 'node_modules', name), ...parents];
}
