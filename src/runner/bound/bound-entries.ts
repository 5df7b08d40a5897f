import {
  chmodSync,
  copyFileSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  statSync,
  symlinkSync,
} from 'node:fs';
import type { Stats } from 'node:fs';
import { join, relative } from 'node:path';
import type { Topology, TopologyBind, TopologyNode } from '../../lab/topology.ts';

/** Something at or below what a lab binds. */
export interface BoundEntry {
  /** on the machine */
  readonly path: string;
  /** below what is bound; '' is that itself */
  readonly relativePath: string;
  /**
   * Links are followed, for they may lead out of what is bound. One that leads nowhere (of an editor, or to a place in the node), or
   * back to where it is, stays a link. `other`: a socket, a pipe or a device, which belongs to the machine.
   */
  readonly type: 'directory' | 'file' | 'link' | 'other';
  readonly status: Stats;
}

/**
 * What a node gets of a file or a directory that its lab binds: without runs of ours, whose directories may lie in there.
 * @param above directories that are not entered: those on the way to it
 */
export function* walkBoundEntries(
  source: string,
  relativePath = '',
  ancestors: readonly string[] = [],
): Iterable<BoundEntry> {
  const path = join(source, relativePath);
  const status = statFollowingLinks(path);
  if (status === undefined || ancestors.includes(inodeKey(status))) {
    const linkStatus = lstatSync(path, { throwIfNoEntry: false });
    if (linkStatus?.isSymbolicLink() === true)
      yield { path, relativePath, type: 'link', status: linkStatus };
    return;
  }
  if (!status.isDirectory()) {
    yield { path, relativePath, type: status.isFile() ? 'file' : 'other', status };
    return;
  }
  if (isRunDirectory(path)) return;
  yield { path, relativePath, type: 'directory', status };
  for (const name of readdirSync(path).sort()) {
    yield* walkBoundEntries(source, join(relativePath, name), [...ancestors, inodeKey(status)]);
  }
}

/** What the lab file binds at a path in the node, as it is on this machine: the last one covers the others. */
export function findBoundFile({ binds }: TopologyNode, path: string): BoundEntry | undefined {
  for (const { source, target } of binds.toReversed()) {
    const relativePath = relative(target, path);
    if (!path.startsWith('/') || relativePath.startsWith('..')) continue;
    const [entry] = walkBoundEntries(join(source, relativePath));
    if (entry?.type === 'file') return entry;
  }
  return undefined;
}

function statFollowingLinks(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ELOOP') return undefined;
    throw error;
  }
}

function inodeKey({ dev, ino }: Stats): string {
  return `${String(dev)}:${String(ino)}`;
}

/** Does it hold a run of ours? */
export function isRunDirectory(path: string): boolean {
  return ['run.json', 'engine.json'].every((name) => existsSync(join(path, name)));
}

/** The lab without binds of a single socket, pipe or device. */
export function withoutSpecialFiles(topology: Topology): Topology {
  const isKept = ({ source }: TopologyBind): boolean => {
    const status = statFollowingLinks(source);
    return status === undefined || status.isFile() || status.isDirectory();
  };
  const nodes = topology.nodes.map((node) => ({ ...node, binds: node.binds.filter(isKept) }));
  return { ...topology, nodes };
}

/** @param run the directory of the run that the copy is for: it may lie in what is copied */
export function copyBoundFiles(from: string, to: string, runDirectory: string): void {
  const modes: (readonly [path: string, mode: number])[] = [];
  for (const { path, relativePath, type, status } of walkBoundEntries(from, '', [
    inodeKey(statSync(runDirectory)),
  ])) {
    const copy = join(to, relativePath);
    if (type === 'directory') {
      mkdirSync(copy, { recursive: true });
      modes.push([copy, status.mode]);
    } else if (type === 'file') copyFileSync(path, copy);
    else if (type === 'link') symlinkSync(readlinkSync(path), copy);
  }
  // the innermost first: nobody may write into some of them
  for (const [path, mode] of modes.reverse()) chmodSync(path, mode);
}
