import { existsSync, lstatSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { z } from 'zod';
import { ChaosError, messageOf } from '../errors.ts';
import { dieWithUs } from '../host/die-with-us.ts';
import { keepLayer, keepTree } from './keep.ts';
import { layerDigest } from './layer-digest.ts';
import { ATTRIBUTES_FILE } from './layer-files.ts';
import type { Place, Say } from './place.ts';
import { plainCopy } from './renew.ts';
import { CONTENTS } from './store.ts';
import { treeSchema } from './tree-schema.ts';
import type { ImageTree } from './tree.ts';

export interface ExportOrder {
  readonly act: 'export';
  readonly file: string;
  readonly trees: readonly ImageTree[];
}

export interface ImportOrder {
  readonly act: 'import';
  readonly file: string;
}

/**
 * Owners by number, and capabilities of files: layers that are not plain have them. A colon in the name of an archive would
 * make it a file of another machine.
 */
const TAR = [
  '--force-local',
  '--numeric-owner',
  '--xattrs',
  '--xattrs-include=security.capability',
];

/** All of a plain layer is the owner's of the store, whoever that is. */
const OF_ROOT = ['--owner=0', '--group=0'];

/** Writes images into one tar archive, compressed as its name says; it has that name when it is whole. */
export async function exportTrees(place: Place, { file, trees }: ExportOrder): Promise<void> {
  writeFileSync(join(place.work, CONTENTS), `${JSON.stringify(trees, null, 2)}\n`);
  const layers = layersOf(trees);
  const old = layers.filter((digest) => !isPlain(join(place.layers, digest)));
  // the store is only read; without all users' rights there are no copies, and the archive has the owners
  const copied = place.ownsAll ? old : [];
  for (const digest of copied) await copyForArchive(place, digest);
  // the suffix says the compression
  const whole = join(place.work, `whole-${basename(file)}`);
  await runTar([
    ...['--create', '--auto-compress', '--file', whole, '--sort=name', ...TAR],
    ...(copied.length === old.length ? OF_ROOT : []),
    ...['-C', place.work, CONTENTS],
    ...layers.flatMap((digest) => [
      ...['-C', copied.includes(digest) ? place.work : place.layers],
      digest,
    ]),
  ]);
  renameSync(whole, file);
}

async function copyForArchive(place: Place, digest: string): Promise<void> {
  if ((await plainCopy(place, digest)) !== undefined) return;
  throw new ChaosError('cannot-run-here', `layer ${digest} was modified after it was built`, {
    hint: 'chaos images build',
  });
}

/**
 * Takes the images of such an archive.
 * @throws ChaosError 'invalid' for one that is not as `exportTrees` writes it, or a layer that is not what its name says
 */
export async function importTrees(place: Place, { file }: ImportOrder, say: Say): Promise<void> {
  await runTar(['--extract', '--file', file, '-C', place.work, '--same-permissions', ...TAR]);
  let trees: readonly ImageTree[];
  try {
    trees = readContents(join(place.work, CONTENTS));
    for (const digest of layersOf(trees)) checkLayer(place, join(place.work, digest));
  } catch (error) {
    if (error instanceof ChaosError) throw error;
    throw new ChaosError('invalid', `${file}: ${messageOf(error)}`);
  }
  for (const digest of layersOf(trees)) await keepLayer(place, join(place.work, digest), digest);
  for (const tree of trees) keepTree(place, tree, say);
}

function layersOf(trees: readonly ImageTree[]): readonly string[] {
  return [...new Set(trees.flatMap((tree) => tree.layers))].sort();
}

/** In a process that ends with this one, also where there is no sandbox that would end it. */
async function runTar(argv: readonly string[]): Promise<void> {
  const [starter, ...rest] = dieWithUs(['tar', ...argv]);
  await execa(starter, rest);
}

function isPlain(layer: string): boolean {
  return existsSync(join(layer, ATTRIBUTES_FILE));
}

function readContents(path: string): readonly ImageTree[] {
  // a link would have this read, and a message quote, any file of the machine
  if (!lstatSync(path).isFile()) throw new Error(`${CONTENTS} is not a regular file`);
  try {
    return z.array(treeSchema).parse(JSON.parse(readFileSync(path, 'utf8')));
  } catch {
    throw new Error(`${CONTENTS} is not in the format of chaos images export`);
  }
}

/** @throws Error where it is not what its name says */
function checkLayer({ ownsAll }: Place, directory: string): void {
  const digest = basename(directory);
  const stats = lstatSync(directory, { throwIfNoEntry: false });
  if (stats === undefined) throw new Error(`layer ${digest} is missing from the archive`);
  if (!stats.isDirectory()) throw new Error(`layer ${digest} is not a directory`);
  if (!ownsAll && !isPlain(directory)) {
    throw new ChaosError('cannot-run-here', `files of layer ${digest} belong to several users`, {
      hint: 'give this user subordinate UIDs and GIDs, or export the image again with this version of chaos',
    });
  }
  const found = layerDigest(directory);
  if (found !== digest) throw new Error(`layer ${digest} was modified: its digest is now ${found}`);
}
