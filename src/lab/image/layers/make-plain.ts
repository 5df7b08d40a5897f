import { chmodSync, lchownSync, lutimesSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { listXattrs, removeXattr } from '../../../base/linux/fs/extended-attributes.ts';
import {
  ATTRIBUTES_FILE,
  formatAttributes,
  isWhiteout,
  listLayerFiles,
  getFileType,
  type FileAttributes,
  type LayerFile,
} from './layer-files.ts';

/** Extended attributes that grant privileges (capabilities, ACLs) or affect an overlay. */
const PRIVILEGED_XATTRS = /^(?:security\.capability$|system\.posix_acl_|trusted\.|user\.)/;

/**
 * Converts a layer to the plain format: one owner, world-readable files and no setuid bits. The real attributes are
 * saved in `ATTRIBUTES_FILE`. Other users must not have access to the directory, because it may contain setuid programs
 * until this function returns.
 * @param canChown Whether the caller is root, possibly of a user namespace, and takes ownership of all files. Any other
 * caller already owns them.
 */
export function convertToPlainLayer(root: string, canChown: boolean): void {
  // Read all attributes before changing any, because a file may have several hard links.
  const files = [...listLayerFiles(root)];
  const attributesByPath = new Map<string, FileAttributes>();
  for (const file of files) {
    const mode = plainMode(file);
    if (!matchesDisk(file.attributes, mode)) attributesByPath.set(file.relativePath, file.attributes);
    makeFilePlain(file, mode, canChown);
  }
  const attributesPath = join(root, ATTRIBUTES_FILE);
  rmSync(attributesPath, { force: true });
  writeFileSync(attributesPath, formatAttributes(attributesByPath));
  chmodSync(attributesPath, 0o644);
  const [rootEntry] = files;
  if (rootEntry !== undefined) lutimesSync(attributesPath, rootEntry.stats.atime, rootEntry.stats.mtime);
  for (const { path, stats } of files) {
    if (stats.isDirectory()) lutimesSync(path, stats.atime, stats.mtime);
  }
}

function makeFilePlain({ path, stats }: LayerFile, mode: number, canChown: boolean): void {
  if (stats.isFile() || stats.isDirectory()) {
    for (const name of listXattrs(path)) if (PRIVILEGED_XATTRS.test(name)) removeXattr(path, name);
  } else if (!stats.isSymbolicLink() && !isWhiteout(stats)) {
    rmSync(path);
    writeFileSync(path, '');
    lutimesSync(path, stats.atime, stats.mtime);
  }
  if (canChown) lchownSync(path, 0, 0);
  if (!stats.isSymbolicLink()) chmodSync(path, mode & 0o777);
}

/** Returns the `st_mode` to use on disk. */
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
