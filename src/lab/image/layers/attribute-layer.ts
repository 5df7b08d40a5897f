import {
  chmodSync,
  copyFileSync,
  lchownSync,
  linkSync,
  lstatSync,
  lutimesSync,
  mkdirSync,
  readlinkSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { setXattr } from '../../../base/linux/fs/extended-attributes.ts';
import { libc } from '../../../base/linux/syscall/libc.ts';
import { ATTRIBUTES_FILE, readAttributes, FILE_TYPE_MASK, getFileType, type FileAttributes } from './layer-files.ts';
import { hasSingleUser } from '../../../base/linux/process/single-user.ts';

/**
 * How the files of an attribute layer get their contents. With `metacopy`, overlayfs reads them from the layer below,
 * which works only in the initial user namespace. With `copy`, they are copied.
 */
export type AttributeLayerMode = 'metacopy' | 'copy';

/** Returns the overlay option for the given directories, topmost first. */
export function formatLowerdirOption(directories: readonly string[]): string {
  return `lowerdir=${directories.map((path) => path.replaceAll(/[\\:,]/g, '\\$&')).join(':')}`;
}

const METACOPY = 'trusted.overlay.metacopy';
/** S_IFCHR (inode(7)). A whiteout has the device number 0. */
const WHITEOUT = 0o20000;
const FIFO = 0o010000;

/** Detects whether files in `directory` can take their contents from a lower layer. */
export function detectAttributeLayerMode(directory: string): AttributeLayerMode {
  try {
    setXattr(directory, 'trusted.chaos', Buffer.from('1'));
    return 'metacopy';
  } catch {
    return 'copy';
  }
}

/**
 * Creates an attribute layer: a directory to put directly above an image layer in an overlay. Layers are stored without
 * their real modes, owners and capabilities, and the attribute layer restores them. Returns false, and creates nothing,
 * if the layer's files already have their real attributes.
 */
export function createAttributeLayer(layer: string, target: string, layerMode: AttributeLayerMode): boolean {
  const attributesByPath = readAttributes(layer);
  if (attributesByPath === undefined) return false;
  const directories = new Map<string, FileAttributes>();
  const makeDirectory = (name: string): void => {
    if (directories.has(name)) return;
    if (name !== '') makeDirectory(parentPath(name));
    mkdirSync(join(target, name), { recursive: name === '' });
    // In the overlay, this directory's attributes replace those in the image layer. If the attributes file has no entry
    // for it, the mode on disk is correct.
    const { mode } = lstatSync(join(layer, name));
    directories.set(name, attributesByPath.get(name) ?? { mode, uid: 0, gid: 0 });
  };
  makeDirectory('');
  /** A name of each file that has hard links. */
  const linkTargets = new Map<bigint, string>();
  for (const [name, attributes] of attributesByPath) {
    if (getFileType(attributes) === 'directory') {
      makeDirectory(name);
      continue;
    }
    makeDirectory(parentPath(name));
    const [from, to] = [join(layer, name), join(target, name)];
    const { ino, nlink } = lstatSync(from, { bigint: true });
    const linkTarget = linkTargets.get(ino);
    if (linkTarget !== undefined) linkSync(linkTarget, to);
    else makeFile(from, to, attributes, layerMode);
    if (nlink > 1) linkTargets.set(ino, to);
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

function makeFile(from: string, to: string, attributes: FileAttributes, layerMode: AttributeLayerMode): void {
  switch (getFileType(attributes)) {
    case 'link':
      symlinkSync(readlinkSync(from), to);
      break;
    case 'special':
      // Keep FIFOs, but hide devices and sockets. A node has a separate /dev, and a socket from an image has no
      // listener.
      libc.mknod(to, (attributes.mode & FILE_TYPE_MASK) === FIFO ? FIFO : WHITEOUT, 0);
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

/** The order matters, because chown clears setuid bits and capabilities. */
function applyAttributes(from: string, to: string, { mode, uid, gid, capability }: FileAttributes): void {
  if (!hasSingleUser()) lchownSync(to, uid, gid);
  if (getFileType({ mode }) !== 'link') chmodSync(to, mode & 0o7777);
  if (capability !== undefined) {
    setXattr(to, 'security.capability', Buffer.from(capability, 'hex'));
  }
  const { atime, mtime } = lstatSync(from);
  lutimesSync(to, atime, mtime);
}
