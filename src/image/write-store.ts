import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { makePlain } from './make-plain.ts';
import type { StoreWorkspace, StoreProgress } from './store-workspace.ts';
import { manifestFileName, formatImageName } from './store.ts';
import type { ImageManifest } from './manifest.ts';

/** Takes a directory into the store, plain, as the layer of that digest. */
export async function storeLayer(
  { layers, ownsAll }: StoreWorkspace,
  root: string,
  digest: string,
): Promise<void> {
  const directory = join(layers, digest);
  if (existsSync(directory)) {
    rmSync(root, { recursive: true });
    return;
  }
  makePlain(root, ownsAll);
  // a name must not be on the disk before the files are
  await execa('sync', ['--file-system', root]);
  renameSync(root, directory);
}

/** Writes down an image whose layers are all there: from then on it can be taken. */
export function storeManifest(
  { images, work }: StoreWorkspace,
  manifest: ImageManifest,
  report: StoreProgress,
): void {
  const file = join(images, manifestFileName(manifest));
  const previous = existsSync(file)
    ? (JSON.parse(readFileSync(file, 'utf8')) as ImageManifest)
    : manifest;
  writeFileSync(join(work, 'tree.json'), `${JSON.stringify(manifest, null, 2)}\n`);
  renameSync(join(work, 'tree.json'), file);
  const replaced = previous.layers.at(-1) ?? '';
  const isReplacement = previous.layers.join() !== manifest.layers.join();
  report(
    `${formatImageName(manifest)} is ready${isReplacement ? ` and replaces ${replaced}` : ''}`,
  );
}
