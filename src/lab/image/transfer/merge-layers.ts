import { posix } from 'node:path';
import { getFileType } from '../layers/layer-files.ts';
import type { TarEntry } from './tar-entries.ts';

/** A path in an image. */
export interface MergedFile {
  /** Hard links share one entry. A directory that no layer lists has none. */
  entry?: TarEntry;
  /** Set only for a directory. */
  readonly children?: Map<string, MergedFile>;
}

export type MergedDirectory = MergedFile & Required<Pick<MergedFile, 'children'>>;

const WHITEOUT_PREFIX = '.wh.';
const OPAQUE_WHITEOUT = '.wh..wh..opq';
/** MAXSYMLINKS in linux/namei.c. */
const MAX_SYMLINKS = 40;

/**
 * Applies an image's layers, lowest first, as layer.md of the OCI image specification describes. Paths and links are
 * resolved in memory, so an entry can never refer to a file of the machine.
 */
export function mergeLayers(layers: readonly Iterable<TarEntry>[]): MergedDirectory {
  const root: MergedDirectory = { children: new Map() };
  for (const entries of layers) {
    const added = new Set<MergedFile>();
    for (const entry of entries) applyEntry(root, entry, added);
  }
  return root;
}

/** @param added The files of the entry's own layer and their parents. A whiteout does not remove them. */
function applyEntry(root: MergedDirectory, entry: TarEntry, added: Set<MergedFile>): void {
  const { dir, base } = parsePath(entry.name);
  if (base.startsWith(WHITEOUT_PREFIX)) {
    const parent = resolveDirectory(root, dir, false)?.at(-1);
    const name = base === OPAQUE_WHITEOUT ? undefined : base.slice(WHITEOUT_PREFIX.length);
    if (parent !== undefined) removeLowerFiles(parent, added, name);
    return;
  }
  const isDirectoryEntry = getFileType(entry.attributes) === 'directory';
  const parents = resolveDirectory(root, dir, true);
  if (parents === undefined || (base === '' && !isDirectoryEntry)) {
    throw new Error(`cannot create ${entry.name} in the image: ${dir} is not a directory`);
  }
  if (base === '') {
    root.entry = entry;
    return;
  }
  const { children } = parents.at(-1)!;
  const file: MergedFile = isDirectoryEntry
    ? { entry, children: children.get(base)?.children ?? new Map<string, MergedFile>() }
    : { entry: entry.isHardLink ? findHardLinkTarget(root, entry) : entry };
  children.set(base, file);
  for (const each of [...parents, file]) added.add(each);
}

function findHardLinkTarget(root: MergedDirectory, { name, linkTarget }: TarEntry): TarEntry {
  const { dir, base } = parsePath(linkTarget);
  const target = resolveDirectory(root, dir, false)?.at(-1)?.children.get(base);
  if (target?.entry !== undefined && target.children === undefined) return target.entry;
  throw new Error(`${name} is a hard link to ${linkTarget}, which is not a file in the image`);
}

function removeLowerFiles({ children }: MergedDirectory, added: ReadonlySet<MergedFile>, onlyName?: string): void {
  for (const name of onlyName === undefined ? children.keys() : [onlyName]) {
    const file = children.get(name);
    if (file === undefined || !added.has(file)) children.delete(name);
    else if (isDirectory(file)) removeLowerFiles(file, added);
  }
}

/** Follows symbolic links, and returns the directories from the root to `path`, or undefined if it is not a directory. */
function resolveDirectory(
  root: MergedDirectory,
  path: string,
  createsMissing: boolean,
): readonly MergedDirectory[] | undefined {
  const directories = [root];
  const remaining = path.split('/');
  let links = 0;
  for (let name = remaining.shift(); name !== undefined; name = remaining.shift()) {
    if (name === '..' && directories.length > 1) directories.pop();
    if (['', '.', '..'].includes(name)) continue;
    const { children } = directories.at(-1)!;
    if (createsMissing && !children.has(name)) children.set(name, { children: new Map() });
    const file = children.get(name);
    const entry = file?.entry;
    if (file !== undefined && isDirectory(file)) directories.push(file);
    else if (entry !== undefined && getFileType(entry.attributes) === 'link' && ++links <= MAX_SYMLINKS) {
      if (entry.linkTarget.startsWith('/')) directories.length = 1;
      remaining.unshift(...entry.linkTarget.split('/'));
    } else return undefined;
  }
  return directories;
}

function isDirectory(file: MergedFile): file is MergedDirectory {
  return file.children !== undefined;
}

function parsePath(name: string): { readonly dir: string; readonly base: string } {
  return posix.parse(posix.resolve('/', name));
}
