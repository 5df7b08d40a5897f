import { createHash } from 'node:crypto';
import { closeSync, openSync, readlinkSync, readSync } from 'node:fs';
import { listLayerFiles, getFileType, type LayerFile } from './layer-files.ts';

/**
 * The name of a layer: 16 hex digits of what is in it (paths, types, modes, owners, capabilities, contents), as the image has it
 * and not the disk. Time stamps and the order in which it was written are not.
 */
export function layerDigest(root: string): string {
  const digest = createHash('sha256');
  for (const file of listLayerFiles(root)) {
    const { mode, uid, gid, capability } = file.attributes;
    const fields = [file.name, mode.toString(8), uid, gid];
    if (capability !== undefined) fields.push(capability);
    digest.update(`${fields.join('\0')}\0${describeContent(file)}\n`);
  }
  return digest.digest('hex').slice(0, 16);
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

/** By parts: node reads no file of more than 2 GiB at once. */
const chunkBuffer = Buffer.allocUnsafe(1 << 20);

function hashFile(path: string): string {
  const digest = createHash('sha256');
  const fd = openSync(path, 'r');
  try {
    for (;;) {
      const bytes = readSync(fd, chunkBuffer, 0, chunkBuffer.length, null);
      if (bytes === 0) return digest.digest('hex');
      digest.update(chunkBuffer.subarray(0, bytes));
    }
  } finally {
    closeSync(fd);
  }
}
