import { readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { StoreWorkspace } from './store-workspace.ts';
import { formatImageName, readManifests } from './store.ts';
import type { ImageManifest } from './manifest.ts';

/** Whoever gives it has locked the layers: nobody stands on them. */
export interface RemoveImagesCommand {
  readonly act: 'remove';
  /** of images */
  readonly files: readonly string[];
  readonly layers: readonly string[];
}

interface RemovalPlan {
  /** of every version of chaos that made it */
  readonly files: readonly string[];
  /** digests of its layers that no other image stands on */
  readonly layers: readonly string[];
  /** layers of no image: that of a tag, for instance, which is another image now */
  readonly orphans: readonly string[];
}

/** What goes with these images. */
export function planRemoval(
  { layers, images }: Pick<StoreWorkspace, 'layers' | 'images'>,
  manifests: readonly ImageManifest[],
): RemovalPlan {
  const names = new Set(manifests.map(formatImageName));
  const all = readManifests(images);
  const removed = all.filter(({ tree: manifest }) => names.has(formatImageName(manifest)));
  const kept = all.filter((each) => !removed.includes(each));
  const needed = new Set(kept.flatMap(({ tree: manifest }) => manifest.layers));
  const removedLayers = new Set(removed.flatMap(({ tree: manifest }) => manifest.layers));
  const unneeded = readdirSync(layers).filter((digest) => !needed.has(digest));
  return {
    files: removed.map(({ file }) => file),
    layers: unneeded.filter((digest) => removedLayers.has(digest)),
    orphans: unneeded.filter((digest) => !removedLayers.has(digest)),
  };
}

export function removeFromStore(
  { work, layers, images }: StoreWorkspace,
  { files, layers: digests }: RemoveImagesCommand,
): Promise<void> {
  for (const file of files) rmSync(join(images, file), { force: true });
  // away at once; how long the files take is nobody's business
  for (const digest of digests) renameSync(join(layers, digest), join(work, digest));
  return Promise.resolve();
}
