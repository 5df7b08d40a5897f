import { closeSync, linkSync, lutimesSync, mkdirSync, openSync, readSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ATTRIBUTES_FILE, formatAttributes, getFileType, type FileAttributes } from '../layers/layer-files.ts';
import { mergeLayers, type MergedFile } from './merge-layers.ts';
import { listTarEntries, type TarEntry } from './tar-entries.ts';

/** The mount points of every container. A minimal image may lack them, so a runtime creates them. */
const MOUNT_POINTS = ['dev', 'etc', 'proc', 'run', 'sys', 'tmp'];
const DEFAULT_DIRECTORY: FileAttributes = { mode: 0o040755, uid: 0, gid: 0 };

const chunkBuffer = Buffer.allocUnsafe(1 << 20);

/**
 * Unpacks an image into the new directory `root`. Owners, modes, capabilities and devices are only listed in
 * `ATTRIBUTES_FILE`, so this needs no privileges, and every user gets the same result.
 * @param archives The uncompressed layers, lowest first.
 */
export function unpackImage(archives: readonly string[], root: string): void {
  const tree = mergeLayers(archives.map(listTarEntries));
  for (const name of MOUNT_POINTS) if (!tree.children.has(name)) tree.children.set(name, { children: new Map() });
  // An image has this file if it was made from a chaos layer. The attributes in the archives apply instead.
  tree.children.delete(ATTRIBUTES_FILE);
  const attributesByPath = new Map<string, FileAttributes>();
  const writtenPaths = new Map<TarEntry, string>();
  const write = (name: string, { entry, children }: MergedFile): void => {
    if (`${name}${entry?.linkTarget ?? ''}`.includes('\uFFFD')) {
      throw new Error(`the name or link target of /${name} in the image is not valid UTF-8`);
    }
    const path = join(root, name);
    attributesByPath.set(name, entry?.attributes ?? DEFAULT_DIRECTORY);
    if (entry === undefined || children !== undefined) mkdirSync(path);
    else if (getFileType(entry.attributes) === 'link') symlinkSync(entry.linkTarget, path);
    else if (writtenPaths.has(entry)) linkSync(writtenPaths.get(entry)!, path);
    else {
      copyContent(entry, path);
      writtenPaths.set(entry, path);
    }
    for (const [childName, child] of children ?? []) write(join(name, childName), child);
    if (name === '') writeFileSync(join(root, ATTRIBUTES_FILE), formatAttributes(attributesByPath), { flag: 'wx' });
    // Node.js would replace a negative time with the current time.
    const modifiedS = Math.max(0, entry?.modifiedS ?? 0);
    lutimesSync(path, modifiedS, modifiedS);
  };
  write('', tree);
}

function copyContent({ archive, offset, size }: TarEntry, path: string): void {
  const [from, to] = [openSync(archive, 'r'), openSync(path, 'wx')];
  try {
    for (let copied = 0; copied < size;) {
      const bytes = readSync(from, chunkBuffer, 0, Math.min(chunkBuffer.length, size - copied), offset + copied);
      if (bytes === 0) throw new Error(`${archive} is truncated`);
      writeFileSync(to, chunkBuffer.subarray(0, bytes));
      copied += bytes;
    }
  } finally {
    closeSync(from);
    closeSync(to);
  }
}
