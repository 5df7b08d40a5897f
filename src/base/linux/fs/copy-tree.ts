import {
  chmodSync,
  copyFileSync,
  lchownSync,
  lstatSync,
  lutimesSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  symlinkSync,
} from 'node:fs';
import { getXattr, listXattrs, setXattr } from './extended-attributes.ts';

/**
 * Copies a directory's content and attributes into an existing, empty directory. It keeps owners, modes, times and
 * extended attributes, and follows no symbolic link. Hard links become separate files.
 * @throws for a device, socket or FIFO
 */
export function copyTree(source: string, target: string): void {
  for (const name of readdirSync(source).sort()) {
    const [from, to] = [`${source}/${name}`, `${target}/${name}`];
    const stats = lstatSync(from);
    if (stats.isDirectory()) {
      mkdirSync(to);
      copyTree(from, to);
      continue;
    }
    if (stats.isSymbolicLink()) symlinkSync(readlinkSync(from), to);
    else if (stats.isFile()) copyFileSync(from, to);
    else throw new Error(`${from} is not a file, directory or symbolic link`);
    copyAttributes(from, to);
  }
  copyAttributes(source, target);
}

function copyAttributes(source: string, target: string): void {
  const stats = lstatSync(source);
  // The owner comes first, because a change of owner clears setuid bits and capabilities.
  lchownSync(target, stats.uid, stats.gid);
  if (!stats.isSymbolicLink()) chmodSync(target, stats.mode & 0o7777);
  for (const name of listXattrs(source)) {
    const value = getXattr(source, name);
    if (value !== undefined) setXattr(target, name, value);
  }
  lutimesSync(target, stats.atime, stats.mtime);
}
