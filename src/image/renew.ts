import { existsSync, lstatSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { libc } from '../host/libc.ts';
import { layerDigest } from './layer-digest.ts';
import { ATTRIBUTES_FILE } from './layer-files.ts';
import { makePlain } from './make-plain.ts';
import type { Place, Say } from './place.ts';
import { nameOf, readTrees } from './store.ts';

/** Layers that are not plain. Whoever gives it has locked them. */
export interface RenewOrder {
  readonly act: 'renew';
  readonly layers: readonly string[];
}

const AT_CWD = -100;
const RENAME_EXCHANGE = 2;

/** Digests of layers in this directory that somebody may have changed, or that others may run as somebody else. */
export function oldLayers(layers: string): readonly string[] {
  const { uid } = lstatSync(layers);
  return readdirSync(layers).filter((digest) => {
    const stats = lstatSync(join(layers, digest));
    // where others may write, the list may be theirs
    const isOurs = stats.isDirectory() && stats.uid === uid && (stats.mode & 0o022) === 0;
    return !isOurs || !existsSync(join(layers, digest, ATTRIBUTES_FILE));
  });
}

/**
 * Puts a plain copy in the place of each. A copy, because files that others could write may still be open for them. A layer
 * that is not what its name says is taken away, with its images.
 */
export async function renewLayers(place: Place, order: RenewOrder, say: Say): Promise<void> {
  for (const digest of order.layers) {
    const copy = await plainCopy(place, digest);
    if (copy === undefined) {
      removeChanged(place, digest, say);
      continue;
    }
    await execa('sync', ['--file-system', copy]);
    exchange(copy, join(place.layers, digest));
  }
}

/** In the work directory, by one who owns all; undefined for a layer that is not what its name says. */
export async function plainCopy(
  { layers, work, ownsAll }: Place,
  digest: string,
): Promise<string | undefined> {
  const copy = join(work, digest);
  await execa('cp', ['--archive', '--reflink=auto', '--', join(layers, digest), copy]);
  if (!lstatSync(copy).isDirectory() || layerDigest(copy) !== digest) return undefined;
  makePlain(copy, ownsAll);
  return copy;
}

/** At once, where the file system can: some cannot, and an overlay cannot rename what is in a layer below. */
function exchange(copy: string, directory: string): void {
  try {
    libc.renameat2(AT_CWD, copy, AT_CWD, directory, RENAME_EXCHANGE);
  } catch {
    rmSync(directory, { recursive: true });
    renameSync(copy, directory);
  }
}

function removeChanged({ layers, images }: Place, digest: string, say: Say): void {
  const gone = readTrees(images).filter(({ tree }) => tree.layers.includes(digest));
  const names = gone.map(({ tree }) => nameOf(tree)).join(', ');
  say(`removing layer ${digest} because it was modified; affected images: ${names || 'none'}`);
  for (const { file } of gone) rmSync(join(images, file));
  rmSync(join(layers, digest), { recursive: true });
}
