import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { makePlain } from './make-plain.ts';
import type { Place, Say } from './place.ts';
import { fileOfTree, nameOf } from './store.ts';
import type { ImageTree } from './tree.ts';

/** Takes a directory into the store, plain, as the layer of that digest. */
export async function keepLayer(
  { layers, ownsAll }: Place,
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
export function keepTree({ images, work }: Place, tree: ImageTree, say: Say): void {
  const file = join(images, fileOfTree(tree));
  const before = existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as ImageTree) : tree;
  writeFileSync(join(work, 'tree.json'), `${JSON.stringify(tree, null, 2)}\n`);
  renameSync(join(work, 'tree.json'), file);
  const replaced = before.layers.at(-1) ?? '';
  const isAnother = before.layers.join() !== tree.layers.join();
  say(`${nameOf(tree)} is ready${isAnother ? ` and replaces ${replaced}` : ''}`);
}
