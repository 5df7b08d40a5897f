import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { libc } from '../host/libc.ts';
import { MNT_DETACH } from '../host/mount.ts';
import type { Apt } from './apt.ts';
import { makeAttributeLayer } from './attribute-layer.ts';
import { addFiles } from './added-files.ts';
import { download } from './download.ts';
import { STATUS, versionsIn } from './dpkg-status.ts';
import { finishLayer } from './finish-layer.ts';
import { bootstrap, installIn } from './install.ts';
import { keepLayer, keepTree } from './keep.ts';
import { layerDigest } from './layer-digest.ts';
import { shareLibraryPaths } from './library-path.ts';
import { lockTimes } from './lock-times.ts';
import { makeManDirectories, removeEmptyManDirectories } from './man-directories.ts';
import { mountOverlay } from './overlay.ts';
import { leaveLocked, namesInLists } from './package-lists.ts';
import { packageLock } from './package-lock.ts';
import { keepPackageNames } from './package-names.ts';
import { readArchive } from './read-archive.ts';
import { recipeDigest } from './recipe-digest.ts';
import { BASE, ENGINE, RECIPES } from './recipes.ts';
import type { Release } from '../service/release.ts';
import { ENGINE_NODE, fetchEngineNode } from './engine-node.ts';
import type { Place, Say } from './place.ts';
import type { ImageTree } from './tree.ts';
import { withoutOverlay } from './upper-layer.ts';

export interface BuildOrder {
  readonly act: 'build';
  readonly release: Release;
  readonly names: readonly string[];
  /** the base, where it is there already */
  readonly base?: ImageTree;
}

/** Builds images of ours, as root of the sandbox. */
export async function buildLayers(place: Place, order: BuildOrder, say: Say): Promise<void> {
  const { release } = order;
  say(`${release}: reading the package lists`);
  const locks = order.names.map((name) => packageLock(release, name));
  const wanted = { locks, times: lockTimes(release, order.names) };
  const apt = await readArchive(join(place.work, 'apt'), release, wanted, (line) => {
    say(`${release}: ${line}`);
  });
  keepPackageNames(place, namesInLists(apt), release);
  leaveLocked(apt, locks);
  const base = order.base ?? (await buildBase(place, release, apt, say));
  for (const name of order.names) {
    if (name === BASE) continue;
    if (name === ENGINE) {
      await buildEngine(place, release, say);
      continue;
    }
    const packages = RECIPES[name]?.packages ?? [];
    const layers: string[] = [];
    if (packages.length > 0) {
      const below = base.layers.map((layer) => join(place.layers, layer));
      const builtInLock = packageLock(release, name).packages;
      await download(apt, { packages, layers: below, builtInLock }, (line) => {
        say(`${release}: ${name}: ${line}`);
      });
      layers.push(await buildLayer(place, apt, base, { name, packages }));
    }
    const status = join(place.layers, layers[0] ?? base.layers[0] ?? '', STATUS);
    const tree = {
      ...{ name, layers: [...base.layers, ...layers], release },
      recipe: recipeDigest({ name, release }),
      ...{ packages: versionsIn(status, packages), config: {} },
    };
    keepTree(place, tree, say);
  }
}

async function buildEngine(place: Place, release: Release, say: Say): Promise<void> {
  say(`${release}: ${ENGINE}: node ${ENGINE_NODE.version}`);
  const startedMs = Date.now();
  const layer = await takeLayer(place, await fetchEngineNode(place.work), startedMs);
  const recipe = recipeDigest({ name: ENGINE, release });
  const packages = { [ENGINE_NODE.package]: ENGINE_NODE.version };
  keepTree(place, { name: ENGINE, layers: [layer], release, recipe, packages, config: {} }, say);
}

async function buildBase(place: Place, release: Release, apt: Apt, say: Say): Promise<ImageTree> {
  const packages = RECIPES[BASE]?.packages ?? [];
  const builtInLock = packageLock(release).packages;
  await download(
    apt,
    { packages: ['?essential', ...packages], layers: [], builtInLock },
    (line) => {
      say(`${release}: ${BASE}: ${line}`);
    },
  );
  const root = join(place.work, BASE);
  const startedMs = Date.now();
  await bootstrap(root, apt, packages);
  const versions = versionsIn(join(root, STATUS), packages);
  addFiles(root, packages);
  await shareLibraryPaths(root, root);
  const layer = await takeLayer(place, root, startedMs);
  const tree = {
    ...{ name: BASE, layers: [layer], release },
    recipe: recipeDigest({ name: BASE, release }),
    ...{ packages: versions, config: {} },
  };
  keepTree(place, tree, say);
  return tree;
}

export interface LayerRecipe {
  readonly name: string;
  readonly packages: readonly string[];
  /** Set for packages that a lab adds. Built-in images install without these directories. */
  readonly needsManDirectories?: true;
}

/** Installs downloaded packages in an overlay over an image: what the overlay took is the layer. */
export async function buildLayer(
  place: Place,
  apt: Apt,
  base: ImageTree,
  { name, packages, needsManDirectories }: LayerRecipe,
): Promise<string> {
  const at = (...parts: string[]): string => join(place.work, name, ...parts);
  mkdirSync(at(), { recursive: true });
  const startedMs = Date.now();
  const lower = base.layers.map((layer) => join(place.layers, layer)).reverse();
  const seen = lower.flatMap((layer, index) => {
    const attributes = at(`attributes-${String(index)}`);
    return makeAttributeLayer(layer, attributes, 'copy') ? [attributes, layer] : [layer];
  });
  mountOverlay(place, at(), seen);
  try {
    if (needsManDirectories) makeManDirectories(at('merged'));
    await installIn(at('merged'), apt, packages);
    addFiles(at('merged'), packages);
    await shareLibraryPaths(at('merged'), at('upper'));
  } finally {
    libc.umount2(at('merged'), MNT_DETACH);
  }
  if (needsManDirectories) removeEmptyManDirectories(at('upper'));
  await withoutOverlay(at('upper'), lower);
  return takeLayer(place, at('upper'), startedMs);
}

async function takeLayer(place: Place, root: string, startedMs: number): Promise<string> {
  finishLayer(root, startedMs);
  const digest = layerDigest(root);
  await keepLayer(place, root, digest);
  return digest;
}
