import { statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { globSync } from 'tinyglobby';
import { formatList } from '../../base/text/format.ts';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { exists } from '../../base/linux/fs/read-or-default.ts';
import { mapSidesAsync, type PerSide } from '../../search/review/sides.ts';
import type { LabChanges } from '../runner/read/read-lab.ts';
import { isAtOrBelow } from '../../model/service/disks.ts';
import { unique } from '../../base/collections/lists.ts';
import { listNodesWithSetup, type Topology } from '../../model/topology/topology.ts';
import { parseAssignments } from '../runner/read/planned-runs.ts';
import { resolveLinks } from '../trials/results-directory.ts';
import {
  abbreviateCommit,
  checkOutCommit,
  describeWorkingCommit,
  findGitLocation,
  findGitRefusal,
  type GitLocation,
} from './git-revision.ts';

/** The arguments of `chaos review` that name its labs. The image options are lists of NAME=VALUE. */
interface LabArguments {
  readonly old: string;
  readonly new: string | undefined;
  readonly lab: string | undefined;
  readonly image: readonly string[];
  readonly 'old-image': readonly string[];
  readonly 'new-image': readonly string[];
  readonly setup: readonly string[];
  readonly without: readonly string[];
}

/** One side of a review, as the user named it. */
export interface LabSource {
  /** A lab file, or a directory that contains one. */
  readonly path: string;
  readonly revision?: GitLocation & { readonly name: string };
  /** The value of `--image` with the replacements for this side. */
  readonly images: Readonly<Record<string, string>>;
  readonly ownImages: readonly string[];
  /** The values of `--setup` and `--without` that were given. */
  readonly labKeys: Pick<LabChanges, 'setup' | 'without'>;
}

/** One side of a review, with its lab file on disk. */
export interface LabVersion {
  readonly label: string;
  readonly file: string;
  /** Returns true for a file that comes from the commit of this version. A revision can also mount files of the machine. */
  readonly isCommittedFile: (path: string) => boolean;
  readonly images: LabSource['images'];
  readonly labKeys: LabSource['labKeys'];
  /** Returns true if this version is a revision, and the path is in the working tree of its repository. */
  readonly isWorkingFile: (path: string) => boolean;
  /** Returns a submodule of this revision that is at or below the path. The checkout lacks its files. */
  readonly findSubmodule: (path: string) => string | undefined;
  /** Replaces the paths of a checkout with the names that the user knows. */
  readonly toUserText: (text: string) => string;
  /** Set for a lab that is already running. */
  readonly running?: Topology;
}

const MAX_LISTED_LABS = 5;

/** @throws ChaosError 'not-found' for an argument that is neither a path nor a revision */
export async function findLabSources(args: LabArguments): Promise<PerSide<LabSource>> {
  const hasOwnImages = args['old-image'].length + args['new-image'].length > 0;
  const names = { ...((args.new !== undefined || hasOwnImages) && { old: args.old }), new: args.new ?? args.old };
  const { setup, without } = args;
  const labKeys = { ...(setup.length > 0 && { setup }), ...(without.length > 0 && { without }) };
  return await mapSidesAsync(names, async (name, side) => {
    const ownImages = args[`${side}-image`];
    const images = { ...parseAssignments(args.image, '--image'), ...parseAssignments(ownImages, `--${side}-image`) };
    const other = side === 'old' ? names.new : names.old;
    return { ...(await findSource(name, other, args.lab)), images, ownImages, labKeys };
  });
}

async function findSource(
  name: string,
  other: string | undefined,
  lab: string | undefined,
): Promise<Pick<LabSource, 'path' | 'revision'>> {
  if (name === '' || name === '-') throw new ChaosError('usage', 'expected a lab file, a directory or a git revision');
  const [, revisionName = name, ownPath] = /^([^:]+):(.*)$/su.exec(name) ?? [];
  // A revision without a path takes that of the other side.
  const otherPath = other === undefined || exists(other) ? other : /^[^:]+:(.+)$/su.exec(other)?.[1];
  const path = ownPath ?? lab ?? otherPath ?? '.';
  if (exists(name)) return { path: lab !== undefined && statSync(name).isDirectory() ? join(name, lab) : name };
  const location = await findGitLocation(revisionName, path);
  if (location !== undefined) return { path, revision: { ...location, name: revisionName } };
  const looksLikeFile = ownPath === undefined && /\.ya?ml$/iu.test(name);
  if (looksLikeFile) return { path: name };
  if ((await findGitLocation(revisionName, '.')) !== undefined) {
    throw new ChaosError('not-found', `${path} is outside the git repository that has the revision ${revisionName}`);
  }
  const refusal = await findGitRefusal();
  throw new ChaosError('not-found', `${name} is not a file, a directory or a git revision`, {
    hint: refusal ?? 'in a shallow clone, fetch the revision first',
  });
}

/** Finds the lab file of each side. A revision is checked out into `directory`. */
export function resolveLabVersions(sources: PerSide<LabSource>, directory: string): Promise<PerSide<LabVersion>> {
  return mapSidesAsync(sources, async ({ path, revision, images, ownImages, labKeys }, side) => {
    const root = join(directory, `${side}-revision`);
    const toUserText = (text: string): string =>
      revision === undefined
        ? text
        : [root, relative('.', root)].reduce(
            (result, each) => result.replaceAll(`${each}/`, `${revision.name}:`),
            text,
          );
    const submodules = revision === undefined ? [] : await checkOutCommit(revision, root);
    const start = revision === undefined ? path : join(root, revision.path);
    if (revision !== undefined && !exists(start)) {
      throw new ChaosError('not-found', `${path} does not exist in the revision ${revision.name}`, {
        hint: `if the lab had another path, write ${revision.name}:PATH. To audit a new lab, give only one argument`,
      });
    }
    const file = findLabFile(
      start,
      revision === undefined
        ? path
        : `${revision.path === '' ? 'the revision' : `${revision.path} in the revision`} ${revision.name}`,
    );
    const replaced = ownImages.length === 0 ? '' : ` with ${ownImages.join(', ')}`;
    const isIn = (parent: string, child: string): boolean => isAtOrBelow(resolveLinks(child), resolveLinks(parent));
    const isWorkingFile = (other: string): boolean =>
      revision !== undefined && isIn(revision.root, other) && !isIn(root, other);
    const findSubmodule = (parent: string): string | undefined => submodules.find((each) => isIn(parent, each));
    return {
      isCommittedFile: (other) => revision !== undefined && isIn(root, other),
      isWorkingFile,
      findSubmodule,
      label: `${toUserText(file)}${replaced}`,
      file,
      images,
      labKeys,
      toUserText,
    };
  });
}

/** Names the commit of each side that is in a git repository. */
export function describeCommits(
  sources: PerSide<LabSource>,
  topologies: PerSide<Topology>,
): Promise<PerSide<string | undefined>> {
  return mapSidesAsync(sources, async ({ revision }, side) => {
    if (revision !== undefined) return abbreviateCommit(revision);
    const topology = topologies[side]!;
    const mounted = listNodesWithSetup(topology).flatMap(({ binds }) => binds.map(({ source }) => source));
    return await describeWorkingCommit(unique([topology.file, ...mounted]));
  });
}

function findLabFile(path: string, label: string): string {
  if (!exists(path) || !statSync(path).isDirectory()) return path;
  // Run directories and earlier reviews hold copies of labs.
  const ignore = ['**/node_modules/**', '**/reports/**', '**/clab-*/**', '**/{old,new}-{revision,startup}/**'];
  const search = (pattern: string): string[] =>
    globSync(pattern, { cwd: path, ignore, caseSensitiveMatch: false, followSymbolicLinks: false }).sort();
  let found: string[] = [];
  // netlab calls its lab file clab.yml.
  for (const pattern of ['*.clab.{yml,yaml}', 'clab.yml', '**/*.clab.{yml,yaml}', '**/clab.yml']) {
    if (found.length === 0) found = search(pattern);
  }
  const [first, second] = found;
  if (first !== undefined && second === undefined) return join(path, first);
  const hint = 'name the lab file with --lab PATH';
  if (first === undefined) throw new ChaosError('not-found', `${label} contains no *.clab.yml file`, { hint });
  const listed = found.length > MAX_LISTED_LABS ? [...found.slice(0, MAX_LISTED_LABS - 1), 'others'] : found;
  throw new ChaosError('usage', `${label} contains ${found.length} labs: ${formatList(listed)}`, { hint });
}
