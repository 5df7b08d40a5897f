import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../errors.ts';
import { prebuilt } from '../host/prebuilt.ts';
import type { BuildOrder } from './build-layers.ts';
import { hasOldLayers, inStore, type StoreOptions } from './in-store.ts';
import { recipeDigest } from './recipe-digest.ts';
import { BASE, ownNameOf, RECIPES, type OwnName } from './recipes.ts';
import type { Release } from '../service/release.ts';
import { CONTENTS, ownStore, storedTrees, usableTreesIn } from './store.ts';
import type { ImageTree } from './tree.ts';

/**
 * The trees of images of ours, in the order asked ('frr', 'frr@trixie'); those that are missing are made first, which
 * takes a minute or two each and the network.
 * @throws ChaosError 'not-found' for a name that is none of ours, 'cannot-run-here' when one cannot be made
 */
export async function ensureTrees(
  names: readonly string[],
  options: StoreOptions,
): Promise<readonly ImageTree[]> {
  const asked = names.map(requireOwnName);
  if (hasOldLayers(options)) await inStore(options, () => undefined);
  for (const release of new Set(asked.map((one) => one.release))) {
    const images = [
      ...new Set(asked.filter((one) => one.release === release).map((one) => one.name)),
    ];
    await makeMissing(images, release, options);
  }
  return asked.map((one) => {
    const tree = currentTree(one, options) ?? anyTree(one, options);
    if (tree !== undefined) return tree;
    throw new ChaosError(
      'cannot-run-here',
      `the image ${one.name} was removed right after it was built`,
      {
        hint: 'chaos images list',
      },
    );
  });
}

async function makeMissing(
  images: readonly string[],
  release: Release,
  options: StoreOptions,
): Promise<void> {
  const missing = (): readonly string[] =>
    images.filter((name) => currentTree({ name, release }, options) === undefined);
  const isDone = (): boolean => missing().length === 0;
  if (isDone()) return;
  await takePrebuilt(missing, release, options);
  const decide = (): BuildOrder | undefined => {
    if (isDone()) return undefined;
    // that of another user's store has owners who do not exist for this one
    const own = usableTreesIn(ownStore(options.environment), options.environment);
    const base = own.find(isCurrent({ name: BASE, release }));
    return { act: 'build', release, names: missing(), ...(base && { base }) };
  };
  try {
    await inStore(options, decide, isDone);
  } catch (error) {
    const older = missing().every((name) => anyTree({ name, release }, options) !== undefined);
    if (!(error instanceof ChaosError) || error.code === 'interrupted' || !older) throw error;
    options.progress(`${error.message}; using images built by another version of chaos`);
  }
}

/** From a package that brings images ready made (docs/contributing/releasing.md), where one has any of those that are missing. */
async function takePrebuilt(
  missing: () => readonly string[],
  release: Release,
  options: StoreOptions,
): Promise<void> {
  for (const directory of prebuilt('images')) {
    const contents = join(directory, CONTENTS);
    if (!existsSync(contents)) continue;
    const trees = JSON.parse(readFileSync(contents, 'utf8')) as readonly ImageTree[];
    const has = (name: string): boolean => trees.some(isCurrent({ name, release }));
    if (!missing().some(has)) continue;
    options.progress(`unpacking prebuilt images from ${directory}`);
    const file = join(directory, 'images.tar');
    await inStore(options, () => (missing().some(has) ? { act: 'import', file } : undefined));
  }
}

function requireOwnName(text: string): OwnName {
  const name = ownNameOf(text);
  if (name !== undefined) return name;
  throw new ChaosError('not-found', `unknown built-in image '${text}'`, {
    hint: `built-in images: ${Object.keys(RECIPES).join(', ')}`,
  });
}

/** As this version of chaos makes it. */
function currentTree(name: OwnName, { environment, seenBy }: StoreOptions): ImageTree | undefined {
  return storedTrees(environment, seenBy).find(isCurrent(name));
}

function isCurrent(name: OwnName): (tree: ImageTree) => boolean {
  const recipe = recipeDigest(name);
  return (tree) => isOf(tree, name) && tree.recipe === recipe;
}

function anyTree(name: OwnName, { environment, seenBy }: StoreOptions): ImageTree | undefined {
  return storedTrees(environment, seenBy).find((tree) => isOf(tree, name));
}

function isOf(tree: ImageTree, { name, release }: OwnName): boolean {
  return tree.name === name && tree.release === release;
}
