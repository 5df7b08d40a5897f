import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { ChaosError } from '../errors.ts';
import {
  differencesOf,
  nameWith,
  recipeWith,
  requiredIn,
  type LockedPackages,
  type WantedPackages,
} from './added-packages.ts';
import { buildLayer } from './build-layers.ts';
import { download } from './download.ts';
import { STATUS, versionsIn } from './dpkg-status.ts';
import { keepLayer, keepTree } from './keep.ts';
import { layerDigest } from './layer-digest.ts';
import { lockTimes } from './lock-times.ts';
import { namesInLists } from './package-lists.ts';
import { packageLock } from './package-lock.ts';
import { keepPackageNames, requirePackages } from './package-names.ts';
import type { Place, Say } from './place.ts';
import { readArchive } from './read-archive.ts';
import { ownNameOf } from './recipes.ts';
import { fileOfTree, nameOf } from './store.ts';
import type { ImageTree } from './tree.ts';

export interface PackagesOrder extends WantedPackages {
  readonly act: 'packages';
  /** the layers of `below`, lowest first: another user's store may have them */
  readonly directories: readonly string[];
  readonly locked: LockedPackages;
}

/** Puts packages in a layer above an image of ours, as root of the sandbox. */
export async function buildPackages(place: Place, order: PackagesOrder, say: Say): Promise<void> {
  const { below, packages, locked } = order;
  const own = ownNameOf(nameOf(below));
  if (own === undefined) throw new Error(`${below.name} is not a built-in image`);
  const { release } = own;
  const name = nameWith(order);
  const tell: Say = (line) => {
    say(`${release}: ${name}: ${line}`);
  };
  tell('reading the package lists');
  const lock = packageLock(release, below.name);
  const times = [
    ...Object.values(locked).flatMap(({ lockedAt }) => lockedAt ?? []),
    ...lockTimes(release, [below.name]),
  ];
  const locks = [lock, { packages: locked }];
  const apt = await readArchive(join(place.work, 'apt'), release, { locks, times }, tell);
  const names = namesInLists(apt);
  keepPackageNames(place, names, release);
  const notLocked = packages.filter((one) => !Object.hasOwn(locked, one));
  if (names.size > 0) requirePackages(notLocked, names, release);
  const wanted = {
    packages,
    layers: order.directories,
    builtInLock: lock.packages,
    labLock: locked,
  };
  const added = await download(apt, wanted, tell);
  requireLocked(added, order);
  const recipe = recipeWith(order, added);
  const there = treeThere(place, { name, release, recipe });
  if (there !== undefined) {
    keepTree(place, there, say);
    return;
  }
  tell('installing');
  for (const directory of order.directories) await takeLayerBelow(place, directory);
  const layerRecipe = { name, packages, needsManDirectories: true } as const;
  const layer = await buildLayer(place, apt, below, layerRecipe);
  // The new layer may have upgraded or removed packages of the image below.
  const shown = [...Object.keys(below.packages), ...packages];
  const tree = {
    ...{ name, layers: [...below.layers, layer], release, recipe, added, config: {} },
    packages: versionsIn(join(place.layers, layer, STATUS), shown),
  };
  keepTree(place, tree, say);
}

/** Who is no root of the machine can change no files of root's: he gets his own, which are the same. */
async function takeLayerBelow(place: Place, directory: string): Promise<void> {
  const digest = basename(directory);
  if (existsSync(join(place.layers, digest))) return;
  const copy = join(place.work, digest);
  const argv = ['--recursive', '--no-dereference', '--preserve=mode,timestamps,links'];
  await execa('cp', [...argv, '--reflink=auto', '--', directory, copy]);
  if (layerDigest(copy) !== digest) throw new Error(`${directory} does not match its digest`);
  await keepLayer(place, copy, digest);
}

/** @throws ChaosError 'cannot-run-here' where the archive has none of the locked files any more */
function requireLocked(added: LockedPackages, { locked, ...wanted }: PackagesOrder): void {
  const [first, ...more] = differencesOf(added, requiredIn(locked));
  if (first === undefined) return;
  const others = more.length === 0 ? '' : ` (and ${String(more.length)} more)`;
  const image = nameOf({ name: nameWith(wanted), release: wanted.below.release });
  const message = `the Debian archive has ${first.name} ${first.found.version}, but the locked version ${first.locked.version} is unavailable or incompatible with the image`;
  throw new ChaosError('cannot-run-here', `${message}${others}`, {
    hint: `set CHAOS_DEBIAN_SNAPSHOT=1 to get the locked versions from Debian's snapshot archive, or lock the current versions with chaos lab lock LAB. You can also run chaos images export FILE ${image} on a machine that has the image, then chaos images import FILE here`,
  });
}

function treeThere(
  { images, layers }: Place,
  tree: Pick<ImageTree, 'name' | 'release' | 'recipe'>,
): ImageTree | undefined {
  const file = join(images, fileOfTree(tree));
  if (!existsSync(file)) return undefined;
  const found = JSON.parse(readFileSync(file, 'utf8')) as ImageTree;
  return found.layers.every((layer) => existsSync(join(layers, layer))) ? found : undefined;
}
