import { existsSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { ChaosError } from '../errors.ts';
import { importOrder } from './import-source.ts';
import { inStore, readStore, type StoreOptions } from './in-store.ts';
import { lockUnused } from './in-use.ts';
import type { PulledImage } from './pull.ts';
import { ownNameOf } from './recipes.ts';
import { nearName } from '../scenario/near-name.ts';
import {
  canonicalReference,
  isOnLoopback,
  isReference,
  withoutTagOfDigest,
} from '../service/reference.ts';
import { DEFAULT_RELEASE } from '../service/release.ts';
import { removalOf } from './remove.ts';
import { nameOf, ownStore, stores, treesIn } from './store.ts';
import type { ImageTree } from './tree.ts';

/** An image and the store that has it. */
export interface StoredTree {
  readonly tree: ImageTree;
  readonly store: string;
}

type Environment = StoreOptions['environment'];

/** Every image that is here, this user's own first; the same one in two stores once. */
export function listTrees(environment: Environment): readonly StoredTree[] {
  const all = stores(environment).flatMap((store) =>
    treesIn(store).map((tree): StoredTree => ({ tree, store })),
  );
  return all.filter(
    ({ tree }, at) => all.findIndex((one) => nameOf(one.tree) === nameOf(tree)) === at,
  );
}

/** @throws ChaosError 'not-found' with the nearest name */
export function findTrees(
  names: readonly string[],
  trees: readonly StoredTree[],
): readonly StoredTree[] {
  return names.map((name) => {
    const own = ownNameOf(name);
    const wanted = own === undefined ? canonicalReference(name) : nameOf(own);
    // with packages beside its own: 'keepalived+haproxy'
    const ours = [wanted, name, nameOf({ name, release: DEFAULT_RELEASE })];
    const found = trees.find(({ tree }) =>
      tree.release === '' ? canonicalReference(tree.name) === wanted : ours.includes(nameOf(tree)),
    );
    if (found !== undefined) return found;
    const there = trees.flatMap(({ tree }) => [nameOf(tree), tree.name]);
    const near = nearName(name, there);
    throw new ChaosError('not-found', `the image ${name} was not found on this machine`, {
      hint: near === undefined ? 'chaos images list' : `did you mean ${near}?`,
    });
  });
}

/** Fetches images of other people from their registries, or from where containers-transports(5) says. */
export async function pullImages(
  references: readonly string[],
  options: StoreOptions,
): Promise<void> {
  const images = references.map(pulledImage);
  await inStore(options, () => ({ act: 'pull', images }));
  await sweep(options);
}

const DOCKER = 'docker-daemon:';

function pulledImage(reference: string): PulledImage {
  const isOfDocker = reference.startsWith(DOCKER);
  const name = reference.replace(/^(?:docker-daemon:|docker:\/\/)/, '');
  if (isReference(name) && ownNameOf(name) === undefined) {
    const asked = withoutTagOfDigest(name);
    if (isOfDocker) return { name, source: `${DOCKER}${asked}` };
    return { name, source: `docker://${asked}`, isLocal: isOnLoopback(name) };
  }
  const [transport, path = ''] = reference.split(/:(.*)/s);
  throw new ChaosError('usage', `'${reference}' is not a registry image reference`, {
    hint: FILE_TRANSPORTS.includes(transport ?? '')
      ? `chaos images import ${path}`
      : cureOfName(name),
  });
}

/** containers-transports(5): what they name lies in files */
const FILE_TRANSPORTS: readonly string[] = ['docker-archive', 'oci', 'oci-archive', 'dir'];

function cureOfName(name: string): string {
  if (ownNameOf(name) !== undefined) {
    const [own = '', release] = name.split('@');
    return `chaos images build ${own}${release === undefined ? '' : ` --release ${release}`}`;
  }
  if (existsSync(name)) return `chaos images import ${name}`;
  const small = name.toLowerCase();
  return `chaos images pull ${isReference(small) ? small : 'quay.io/frrouting/frr:10.2.1'}`;
}

/** Takes the images of an archive or an OCI layout, ours or other people's. */
export async function importImages(
  path: string,
  name: string | undefined,
  options: StoreOptions,
): Promise<void> {
  const order = await importOrder(resolve(path), name);
  await inStore(options, () => order);
  await sweep(options);
}

/** Writes images into one archive, for a machine without network or a CI's cache. */
export async function exportImages(
  path: string,
  names: readonly string[],
  options: StoreOptions,
): Promise<void> {
  const all = listTrees(options.environment);
  const chosen = names.length === 0 ? all : findTrees(names, all);
  if (chosen.length === 0) {
    throw new ChaosError('not-found', 'this machine has no images', { hint: 'chaos images build' });
  }
  const [store = '', another] = new Set(chosen.map((one) => one.store));
  if (another !== undefined) {
    throw new ChaosError(
      'usage',
      `cannot export from two image stores at once: ${store} and ${another}`,
      {
        hint: 'name images from one store only; see chaos images list',
      },
    );
  }
  const file = resolve(path);
  if (!existsSync(dirname(file))) {
    throw new ChaosError('not-found', `the directory ${dirname(file)} does not exist`);
  }
  const trees = chosen.map(({ tree }) => tree);
  await readStore(store, dirname(file), { act: 'export', file, trees }, options);
}

/** Takes images of this user's store away. */
export async function removeImages(names: readonly string[], options: StoreOptions): Promise<void> {
  const own = ownStore(options.environment);
  const trees = findTrees(names, listTrees(options.environment)).map(({ tree, store }) => {
    if (store === own) return tree;
    throw new ChaosError(
      'cannot-run-here',
      `cannot remove ${nameOf(tree)}: it is in the system-wide cache ${dirname(store)}`,
      {
        hint: `sudo chaos images remove ${nameOf(tree)}`,
      },
    );
  });
  await removeTrees(trees, options);
}

/** Takes away what a tag was before. Images that have come are there: a signal does not change that any more. */
function sweep(options: StoreOptions): Promise<void> {
  return removeTrees([], { ...options, signal: undefined });
}

/** With them go layers that no image has and nobody uses. */
async function removeTrees(trees: readonly ImageTree[], options: StoreOptions): Promise<void> {
  const own = ownStore(options.environment);
  const layers = join(own, 'layers');
  let free = (): void => undefined;
  try {
    await inStore(options, () => {
      const removal = removalOf({ layers, images: join(own, 'images') }, trees);
      const pathOf = (digest: string): string => join(layers, digest);
      const unused = lockUnused(removal.layers.map(pathOf), removal.orphans.map(pathOf));
      free = unused.free;
      const digests = unused.directories.map((path) => basename(path));
      if (removal.files.length + digests.length === 0) return undefined;
      return { act: 'remove', files: removal.files, layers: digests };
    });
  } finally {
    free();
  }
}
