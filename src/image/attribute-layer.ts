import {
  chmodSync,
  copyFileSync,
  lchownSync,
  lstatSync,
  lutimesSync,
  mkdirSync,
  readlinkSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { setXattr } from '../linux/fs/extended-attributes.ts';
import { libc } from '../linux/syscall/libc.ts';
import {
  ATTRIBUTES_FILE,
  readAttributes,
  TYPE_MASK,
  getFileType,
  type FileAttributes,
} from './layer-files.ts';

/**
 * Where the contents of a file are whose attributes are in an attribute layer: in the layer below, which is refused outside of the
 * machine's own user namespace, or in a copy.
 */
export type AttributeLayerMode = 'layer below' | 'copy';

/** The option of an overlay with the directories that it is made of, the uppermost first. */
export function formatLowerdirOption(directories: readonly string[]): string {
  return `lowerdir=${directories.map((path) => path.replaceAll(/[\\:,]/g, '\\$&')).join(':')}`;
}

const METACOPY = 'trusted.overlay.metacopy';
/** S_IFCHR of inode(7), with the number 0 */
const WHITEOUT = 0o20000;
const FIFO = 0o010000;

/** Whether what is in a directory may have its contents in a layer below it. */
export function detectAttributeLayerMode(directory: string): AttributeLayerMode {
  try {
    setXattr(directory, 'trusted.chaos', Buffer.from('1'));
    return 'layer below';
  } catch {
    return 'copy';
  }
}

/**
 * Makes a directory that lies directly over a plain layer in an overlay, and in which its files are what they are in the image:
 * their modes, owners and capabilities. Gives false, and makes nothing, for a layer whose files have them themselves.
 */
export function makeAttributeLayer(
  layer: string,
  target: string,
  layerMode: AttributeLayerMode,
): boolean {
  const listed = readAttributes(layer);
  if (listed === undefined) return false;
  const directories = new Map<string, FileAttributes>();
  const makeDirectory = (name: string): void => {
    if (directories.has(name)) return;
    if (name !== '') makeDirectory(parentPath(name));
    mkdirSync(join(target, name), { recursive: name === '' });
    // it covers the layer's, of which the disk says all that the list does not
    const { mode } = lstatSync(join(layer, name));
    directories.set(name, listed.get(name) ?? { mode, uid: 0, gid: 0 });
  };
  makeDirectory('');
  for (const [name, attributes] of listed) {
    if (getFileType(attributes) === 'directory') {
      makeDirectory(name);
      continue;
    }
    makeDirectory(parentPath(name));
    makeFile(join(layer, name), join(target, name), attributes, layerMode);
  }
  libc.mknod(join(target, ATTRIBUTES_FILE), WHITEOUT, 0);
  for (const [name, attributes] of directories) {
    applyAttributes(join(layer, name), join(target, name), attributes);
  }
  return true;
}

function parentPath(name: string): string {
  const parent = dirname(name);
  return parent === '.' ? '' : parent;
}

function makeFile(
  from: string,
  to: string,
  attributes: FileAttributes,
  layerMode: AttributeLayerMode,
): void {
  switch (getFileType(attributes)) {
    case 'link':
      symlinkSync(readlinkSync(from), to);
      break;
    case 'special':
      // a node has a /dev of its own, and nobody listens at a socket that came in an image
      libc.mknod(to, (attributes.mode & TYPE_MASK) === FIFO ? FIFO : WHITEOUT, 0);
      break;
    default:
      if (layerMode === 'copy') copyFileSync(from, to);
      else {
        writeFileSync(to, '');
        truncateSync(to, lstatSync(from).size);
        setXattr(to, METACOPY, Buffer.alloc(0));
      }
  }
  applyAttributes(from, to, attributes);
}

/** In the order in which one does not take away another. */
function applyAttributes(
  from: string,
  to: string,
  { mode, uid, gid, capability }: FileAttributes,
): void {
  lchownSync(to, uid, gid);
  if (getFileType({ mode }) !== 'link') chmodSync(to, mode & 0o7777);
  if (capability !== undefined) {
    setXattr(to, 'security.capability', Buffer.from(capability, 'hex'));
  }
  const { atime, mtime } = lstatSync(from);
  lutimesSync(to, atime, mtime);
}
