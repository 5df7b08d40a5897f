import {
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import type { BoundFileReader } from '../../model/service/service.ts';
import type { TopologyNode } from '../../model/topology/topology.ts';

/** A file or directory that is copied into a node, so that the node cannot change the lab's files. */
export interface NodeFile {
  /** The absolute path in the node. */
  readonly path: string;
  /** Null for a directory or a symbolic link. */
  readonly data: Buffer | null;
  /** The target of a symbolic link. It is resolved in the node. */
  readonly symlinkTarget?: string;
  readonly mode: number;
}

/**
 * Reads the sources of all of a node's bind mounts, including directory contents. Call it outside the node, because the
 * run directory may not be visible inside.
 */
export function readBoundNodeFiles(node: TopologyNode, runDirectory: string): readonly NodeFile[] {
  return node.binds.flatMap((bind) => readTree(join(runDirectory, bind.source), bind.target));
}

export function readTree(source: string, target: string): NodeFile[] {
  const stats = lstatSync(source);
  const mode = stats.mode & 0o7777;
  if (stats.isSymbolicLink()) {
    return [{ path: target, data: null, mode, symlinkTarget: readlinkSync(source) }];
  }
  // Reading a pipe would block the engine.
  if (!stats.isDirectory()) return stats.isFile() ? [{ path: target, data: readFileSync(source), mode }] : [];
  const names = readdirSync(source).sort();
  const children = names.flatMap((name) => readTree(join(source, name), join(target, name)));
  return [{ path: target, data: null, mode }, ...children];
}

/** Lists the regular files below a directory, without following symbolic links. */
export function listTree(
  path: string,
): readonly { readonly path: string; readonly bytes: number; readonly changedMs: number }[] {
  const stats = lstatSync(path, { throwIfNoEntry: false });
  if (stats?.isDirectory() !== true)
    return stats?.isFile() === true ? [{ path, bytes: stats.size, changedMs: stats.ctimeMs }] : [];
  return readdirSync(path)
    .sort()
    .flatMap((name) => listTree(join(path, name)));
}

export function toBoundFileReader(files: readonly NodeFile[]): BoundFileReader {
  const byPath = new Map(files.map((file) => [file.path, file]));
  return (path) => byPath.get(path)?.data?.toString('utf8');
}

/** Writes files synchronously. Call it inside the node. */
export function writeNodeFiles(files: readonly NodeFile[]): void {
  for (const file of files) {
    if (file.symlinkTarget !== undefined) {
      mkdirSync(dirname(file.path), { recursive: true });
      rmSync(file.path, { recursive: true, force: true });
      symlinkSync(file.symlinkTarget, file.path);
      continue;
    }
    if (file.data === null) {
      // An existing directory keeps its permissions, which daemons rely on.
      if (!existsSync(file.path)) mkdirSync(file.path, { recursive: true, mode: file.mode });
      continue;
    }
    mkdirSync(dirname(file.path), { recursive: true });
    // Replace a dangling symbolic link, such as /etc/resolv.conf.
    const isLink = lstatSync(file.path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
    if (isLink && !existsSync(file.path)) rmSync(file.path);
    writeFileSync(file.path, file.data);
    chmodSync(file.path, file.mode);
  }
}

/** Converts a map of paths to contents. Scripts become executable. */
export function toNodeFiles(texts: Readonly<Record<string, string>>): readonly NodeFile[] {
  return Object.entries(texts).map(([path, text]) => ({
    path,
    data: Buffer.from(text),
    mode: text.startsWith('#!') ? 0o755 : 0o644,
  }));
}
