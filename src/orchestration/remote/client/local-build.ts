import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { packageRoot } from '../../../experiment/kernel/package-paths.ts';
import { buildId } from '../../runner/provenance.ts';
import { listArchiveMembers, type ArchiveMember } from '../tar-stream.ts';

interface PackageManifest {
  readonly version: string;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
}

function readManifest(directory: string): PackageManifest {
  return JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8')) as PackageManifest;
}

/** Returns the version and build ID. The ID identifies the sources, because many builds share a version. */
export function getLocalBuild(): { readonly version: string; readonly id: string } {
  return { version: readManifest(packageRoot).version, id: buildId() };
}

/**
 * Lists the files of this chaos installation and its dependencies as archive members, under the directory `name`. With
 * the dependencies included, the receiver needs no package registry.
 */
export function* listBuildArchiveMembers(name: string, root: string = packageRoot): Generator<ArchiveMember, void> {
  const isWanted = (file: string): boolean => !/^node_modules$|\.(?:map|[cm]?ts)$/u.test(file);
  // Skip the other labs and the scenarios, because a checkout may contain the user's private files there.
  for (const part of ['package.json', 'LICENSE', ...listProgramPaths(root), 'labs/containerlab']) {
    yield* listArchiveMembers(join(root, part), join(name, part), isWanted);
  }
  for (const [target, directory] of resolveDependencies(root)) {
    yield* listArchiveMembers(directory, join(name, target), isWanted);
  }
}

/** Returns the paths of the built program. In a checkout, these are the files that the npm package would contain. */
function listProgramPaths(root: string): readonly string[] {
  const ignoreFile = join(root, 'dist', '.npmignore');
  if (!existsSync(ignoreFile)) return ['dist'];
  const rules = readFileSync(ignoreFile, 'utf8').split('\n');
  return rules.filter((rule) => rule.startsWith('!/')).map((rule) => join('dist', rule.slice(2)));
}

/**
 * Maps the path of each dependency in the archive to its local directory. That directory may be in the node_modules of
 * chaos or of a project that installed chaos, or may be reached through a symbolic link.
 */
function resolveDependencies(root: string): ReadonlyMap<string, string> {
  const layout = new Map([['.', realpathSync(root)]]);
  // The iteration also visits entries that are added during the loop.
  for (const [target, directory] of layout) {
    const { dependencies, optionalDependencies } = readManifest(directory);
    for (const name of Object.keys({ ...dependencies, ...optionalDependencies })) {
      // The prebuilt kernel and images are large, and are transferred separately if they are needed.
      if (name.startsWith('chaos-orchestrator-')) continue;
      const found = listModulePaths(name, directory).find((path) => existsSync(path));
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

/** Returns the paths where Node.js looks for a package, nearest first. */
function listModulePaths(name: string, from: string): readonly string[] {
  const parents = dirname(from) === from ? [] : listModulePaths(name, dirname(from));
  return [join(from, 'node_modules', name), ...parents];
}
