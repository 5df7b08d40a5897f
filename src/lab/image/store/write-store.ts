import { existsSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { convertToPlainLayer } from '../layers/make-plain.ts';
import type { StoreWorkspace, StoreProgressCallback } from './store-workspace.ts';
import { findPulledImageIn } from '../known-images.ts';
import { manifestFileName, formatImageName, readManifests } from './store.ts';
import type { ImageManifest } from '../../../model/topology/image-manifest.ts';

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
  try {
    renameSync(root, directory);
  } catch (error) {
    // Another process may have stored the same layer in the meantime.
    if (!existsSync(directory)) throw error;
    rmSync(root, { recursive: true });
  }
}

/** Saves the manifest of an image whose layers are all stored, which makes the image available. */
export function storeManifest(
  { images, work }: StoreWorkspace,
  manifest: ImageManifest,
  report: StoreProgressCallback,
): void {
  const fileName = manifestFileName(manifest);
  // `nginx` and `docker.io/library/nginx:latest` are one image, but their manifests have different file names.
  const previous = readManifests(images).filter(
    (each) => each.file === fileName || (manifest.release === '' && findPulledImageIn([each.manifest], manifest.name)),
  );
  writeFileSync(join(work, 'tree.json'), `${JSON.stringify(manifest, null, 2)}\n`);
  renameSync(join(work, 'tree.json'), join(images, fileName));
  for (const { file } of previous) if (file !== fileName) rmSync(join(images, file), { force: true });
  const replaced = previous.find((each) => each.manifest.layers.join() !== manifest.layers.join())?.manifest.layers;
  report(`${formatImageName(manifest)} is ready${replaced ? ` and replaces ${replaced.at(-1) ?? ''}` : ''}`);
}
