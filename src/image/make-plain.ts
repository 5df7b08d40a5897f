import { chmodSync, lchownSync, lutimesSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { listXattrs, removeXattr } from '../linux/fs/extended-attributes.ts';
import {
  ATTRIBUTES_FILE,
  formatAttributes,
  isWhiteout,
  listLayerFiles,
  getFileType,
  type FileAttributes,
  type LayerFile,
} from './layer-files.ts';

/** Extended attributes that give rights (capabilities, access lists), or mean something in an overlay. */
const PRIVILEGED_XATTRS = /^(?:security\.capability$|system\.posix_acl_|trusted\.|user\.)/;

/**
 * Makes a layer plain (layer-files.ts), in a directory that nobody else may enter: until it has ended, a program of the layer may
 * be anybody's.
 * @param ownsAll by root, also of a user namespace, who takes all files; those of any other user are his already
 */
export function makePlain(root: string, ownsAll: boolean): void {
  // one file may have several names: what it is has to be known before it is changed
  const files = [...listLayerFiles(root)];
  const listed = new Map<string, FileAttributes>();
  for (const file of files) {
    const mode = plainMode(file);
    if (!matchesDisk(file.attributes, mode)) listed.set(file.name, file.attributes);
    makeFilePlain(file, mode, ownsAll);
  }
  const attributesPath = join(root, ATTRIBUTES_FILE);
  rmSync(attributesPath, { force: true });
  writeFileSync(attributesPath, formatAttributes(listed));
  chmodSync(attributesPath, 0o644);
  const [rootEntry] = files;
  if (rootEntry !== undefined)
    lutimesSync(attributesPath, rootEntry.stats.atime, rootEntry.stats.mtime);
  for (const { path, stats } of files) {
    if (stats.isDirectory()) lutimesSync(path, stats.atime, stats.mtime);
  }
}

function makeFilePlain({ path, stats }: LayerFile, mode: number, ownsAll: boolean): void {
  if (stats.isFile() || stats.isDirectory()) {
    for (const name of listXattrs(path)) if (PRIVILEGED_XATTRS.test(name)) removeXattr(path, name);
  } else if (!stats.isSymbolicLink() && !isWhiteout(stats)) {
    rmSync(path);
    writeFileSync(path, '');
    lutimesSync(path, stats.atime, stats.mtime);
  }
  if (ownsAll) lchownSync(path, 0, 0);
  if (!stats.isSymbolicLink()) chmodSync(path, mode & 0o777);
}

/** st_mode on the disk. */
function plainMode({ stats, attributes }: LayerFile): number {
  const { mode } = attributes;
  switch (getFileType(attributes)) {
    case 'directory':
      return 0o040755;
    case 'file':
      return (mode & 0o100755) | ((mode & 0o111) === 0 ? 0o444 : 0o555);
    case 'link':
      return mode;
    case 'special':
      return isWhiteout(stats) ? mode & 0o170755 : 0o100644;
  }
}

function matchesDisk({ mode, uid, gid, capability }: FileAttributes, onDisk: number): boolean {
  return mode === onDisk && uid === 0 && gid === 0 && capability === undefined;
}
