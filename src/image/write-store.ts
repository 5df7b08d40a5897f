import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { convertToPlainLayer } from './make-plain.ts';
import type { StoreWorkspace, StoreProgressCallback } from './store-workspace.ts';
import { manifestFileName, formatImageName } from './store.ts';
import type { ImageManifest } from './manifest.ts';

/**
 * Converts a directory to the plain layer format (see `ATTRIBUTES_FILE`) and moves it into the store under the name
 * `digest`.
 */
export async function storeLayer({ layers, canChown }: StoreWorkspace, root: string, digest: string): Promise<void> {
  const directory = join(layers, digest);
  if (existsSync(directory)) {
    rmSync(root, { recursive: true });
    return;
  }
  convertToPlainLayer(root, canChown);
  // Sync before the rename, so that a crash cannot leave a layer with incomplete files.
  await execa('sync', ['--file-system', root]);
  renameSync(root, directory);
}

/** Saves the manifest of an image whose layers are all stored, which makes the image available. */
export function storeManifest(
  { images, work }: StoreWorkspace,
  manifest: ImageManifest,
  report: StoreProgressCallback,
): void {
  const file = join(images, manifestFileName(manifest));
  const previous = existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as ImageManifest) : manifest;
  writeFileSync(join(work, 'tree.json'), `${JSON.stringify(manifest, null, 2)}\n`);
  renameSync(join(work, 'tree.json'), file);
  const replaced = previous.layers.at(-1) ?? '';
  const isReplacement = previous.layers.join() !== manifest.layers.join();
  report(`${formatImageName(manifest)} is ready${isReplacement ? ` and replaces ${replaced}` : ''}`);
}
