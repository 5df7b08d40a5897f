import { createHash } from 'node:crypto';
import { readlinkSync } from 'node:fs';
import { toShortHex } from '../../../base/linux/hash/short-checksum.ts';
import { listLayerFiles, getFileType, type LayerFile } from './layer-files.ts';
import { hashFile } from '../../../base/linux/fs/read-chunks.ts';

/**
 * Returns a layer's name: 16 hex digits of a hash over its paths, types, modes, owners, capabilities and contents. It
 * uses the attributes in the image, not those on disk. Timestamps and write order do not matter.
 */
export function layerDigest(root: string): string {
  const digest = createHash('sha256');
  for (const file of listLayerFiles(root)) {
    const { mode, uid, gid, capability } = file.attributes;
    const fields = [file.relativePath, mode.toString(8), uid, gid];
    if (capability !== undefined) fields.push(capability);
    digest.update(`${fields.join('\0')}\0${describeContent(file)}\n`);
  }
  return toShortHex(digest);
}

function describeContent({ path, attributes }: LayerFile): string {
  switch (getFileType(attributes)) {
    case 'link':
      return readlinkSync(path);
    case 'file':
      return hashFile(path);
    case 'directory':
      return '';
    case 'special':
      return (attributes.device ?? 0).toString();
  }
}
