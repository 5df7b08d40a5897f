import { existsSync, lstatSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { libc } from '../../../base/linux/syscall/libc.ts';
import { layerDigest } from './layer-digest.ts';
import { ATTRIBUTES_FILE } from './layer-files.ts';
import { convertToPlainLayer } from './make-plain.ts';
import type { StoreWorkspace, StoreProgressCallback } from '../store/store-workspace.ts';
import { formatImageName, readManifests } from '../store/store.ts';

/**
 * Converts layers from earlier versions of chaos to the current "plain" format, which has one owner and no setuid files
 * (see `ATTRIBUTES_FILE`). The caller must have locked the layers.
 */
export interface ConvertLayersCommand {
  readonly action: 'convert';
  readonly layers: readonly string[];
}

const AT_CWD = -100;
const RENAME_EXCHANGE = 2;

/**
 * Returns the digests of the layers that are not safely stored: other users could have modified them, or could use them
 * to gain privileges.
 */
export function findLegacyLayers(layersDirectory: string): readonly string[] {
  const { uid } = lstatSync(layersDirectory);
  return readdirSync(layersDirectory).filter((digest) => {
    const stats = lstatSync(join(layersDirectory, digest), { throwIfNoEntry: false });
    // Another process may remove a layer during the scan.
    if (stats === undefined) return false;
    // If other users can write to the layer, they may have written the attributes file.
    const isProtected = stats.isDirectory() && stats.uid === uid && (stats.mode & 0o022) === 0;
    return !isProtected || !existsSync(join(layersDirectory, digest, ATTRIBUTES_FILE));
  });
}

/**
 * Replaces each layer with a plain copy. It must be a copy, because other users may still have writable files open. A
 * layer that does not match its digest is removed with its images.
 */
export async function convertLayers(
  workspace: StoreWorkspace,
  command: ConvertLayersCommand,
  report: StoreProgressCallback,
): Promise<void> {
  for (const digest of command.layers) {
    const copy = await createPlainCopy(workspace, digest);
    if (copy === undefined) {
      removeModifiedLayer(workspace, digest, report);
      continue;
    }
    await execa('sync', ['--file-system', copy]);
    swapDirectories(copy, join(workspace.layers, digest));
  }
}

/**
 * Copies a layer to the work directory and converts the copy to the plain format, which needs root privileges. Returns
 * undefined if the layer does not match its digest.
 */
export async function createPlainCopy(
  { layers, work, canChown }: StoreWorkspace,
  digest: string,
): Promise<string | undefined> {
  const copy = join(work, digest);
  await execa('cp', ['--archive', '--reflink=auto', '--', join(layers, digest), copy]);
  if (!lstatSync(copy).isDirectory() || layerDigest(copy) !== digest) return undefined;
  convertToPlainLayer(copy, canChown);
  return copy;
}

/**
 * Swaps atomically if possible. Some file systems cannot, and an overlay cannot rename a directory of a lower layer.
 */
function swapDirectories(copy: string, directory: string): void {
  try {
    libc.renameat2(AT_CWD, copy, AT_CWD, directory, RENAME_EXCHANGE);
  } catch {
    rmSync(directory, { recursive: true });
    renameSync(copy, directory);
  }
}

function removeModifiedLayer({ layers, images }: StoreWorkspace, digest: string, report: StoreProgressCallback): void {
  const affected = readManifests(images).filter(({ manifest }) => manifest.layers.includes(digest));
  const names = affected.map(({ manifest }) => formatImageName(manifest)).join(', ');
  report(`removing layer ${digest} because it was modified; affected images: ${names || 'none'}`);
  for (const { file } of affected) rmSync(join(images, file));
  rmSync(join(layers, digest), { recursive: true });
}
