import { dirname, join } from 'node:path';
import { ChaosError } from '../../errors.ts';
import { nameWith, packagesBeside } from '../../image/added-packages.ts';
import { ensureTrees } from '../../image/ensure.ts';
import type { StoreOptions } from '../../image/in-store.ts';
import { holdLayers } from '../../image/in-use.ts';
import { ownVersion } from '../../image/known-images.ts';
import { lockOfTrees, readLabLock, type LabLock } from '../../image/lab-lock.ts';
import { BASE, ENGINE } from '../../image/recipes.ts';
import { canonicalReference } from '../../service/reference.ts';
import { ownImageOf } from '../../image/resolve.ts';
import { layerDirectory, nameOf, storedTrees, type SeenBy } from '../../image/store.ts';
import type { ImageTree, LabImages } from '../../image/tree.ts';
import type { SandboxOptions } from '../../kernel/sandbox.ts';
import type { Topology } from '../../lab/topology.ts';
import type { RunFile } from '../../record/run-file.ts';
import type { Caller, Home } from '../caller.ts';
import { withAddedPackages, type NodeTree } from './added-packages.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** The release whose base is the engine's own root in the embedded kernel, whatever the nodes are made of. */
export const ENGINE_RELEASE = 'bookworm';

/**
 * The file trees of a lab's nodes, those of an earlier run (`repeats`) where they are still here: what is missing is made first,
 * unless the user has enough of it. undefined: its driver has images of its own.
 */
export async function readyImages(
  topology: Topology,
  { driver, kernel }: Pick<RunFile, 'driver' | 'kernel'>,
  { environment, interrupts, say }: Caller,
  { repeats: then, home }: { readonly repeats?: RunFile; readonly home?: Home | undefined },
): Promise<LabImages | undefined> {
  if (driver === 'containerlab' || driver === 'attach') return undefined;
  const trees = Object.values(then?.images?.trees ?? {});
  const isHere = (layer: string): boolean =>
    layerDirectory(layer, environment, kernel) !== undefined;
  if (then?.images && trees.every(({ layers }) => layers.every(isHere))) return then.images;
  const progress = (line: string): void => say(`images: ${line}`);
  const options = { environment, progress, signal: interrupts.signal, seenBy: kernel };
  const lock = then ? lockOfTrees(trees) : home && { file: undefined, packages: home.packages };
  return imagesOf(topology, options, lock);
}

/**
 * The tree of each node; those of ours that are missing are made first.
 * @param lock of the packages that nodes have beside their images; default: that of the lab file
 * @throws ChaosError 'cannot-run-here' when one cannot be made
 */
export async function imagesOf(
  topology: Topology,
  options: StoreOptions,
  lock?: LabLock,
): Promise<LabImages> {
  const nodes = await treesOfNodes(topology, options);
  const hasPackages = nodes.some(({ node }) => node.packages !== undefined);
  const all = hasPackages
    ? await withAddedPackages(nodes, lock ?? readLabLock(topology.file), options)
    : nodes;
  const trees: Record<string, ImageTree> = {};
  const ofNode: Record<string, string> = {};
  for (const { node, tree } of all) {
    const key = tree.layers.at(-1) ?? '';
    trees[key] = tree;
    ofNode[node.name] = key;
  }
  return { trees, ofNode };
}

/** Without the packages that the lab file adds. */
export async function treesOfNodes(
  topology: Topology,
  options: StoreOptions,
): Promise<readonly NodeTree[]> {
  const ofNodes = topology.nodes.map((node) => ({ node, own: ownImageOf(node, ownVersion) }));
  const names = ofNodes.flatMap(({ own }) => (own === undefined ? [] : [nameOf(own)]));
  const ofEngine = [BASE, ENGINE].map((name) => nameOf({ name, release: ENGINE_RELEASE }));
  const asked = [...new Set([...ofEngine, ...names])];
  const made = await ensureTrees(asked, options);
  const stored = storedTrees(options.environment, options.seenBy).filter(
    ({ release }) => release === '',
  );
  return ofNodes.map(({ node, own }) => {
    const wanted = canonicalReference(node.image);
    const tree =
      own === undefined
        ? stored.find(({ name }) => canonicalReference(name) === wanted)
        : made[asked.indexOf(nameOf(own))];
    if (tree === undefined) {
      throw new ChaosError('cannot-run-here', `image ${node.image} is not installed`, {
        hint: `chaos images pull ${node.image}`,
      });
    }
    return { node, tree };
  });
}

/** Does a run of the lab take it: for a node, with or without its packages, or for the engine? */
export function isTreeOf({ nodes }: Topology, tree: ImageTree): boolean {
  if (tree.release === ENGINE_RELEASE && [BASE, ENGINE].includes(tree.name)) return true;
  return nodes.some((node) => {
    const own = ownImageOf(node, ownVersion);
    if (own === undefined) {
      return (
        tree.release === '' && canonicalReference(tree.name) === canonicalReference(node.image)
      );
    }
    const packages = packagesBeside(own.name, node.packages ?? []);
    const names = [own.name, nameWith({ below: { ...tree, name: own.name }, packages })];
    return tree.release === own.release && names.includes(tree.name);
  });
}

/** Where the Node is that runs the engine in the embedded kernel; undefined: this machine's own does. */
export function engineNode(environment: Environment): string | undefined {
  const engine = storedTrees(environment, 'embedded').find(({ name }) => name === ENGINE);
  const layer = engine && layerDirectory(engine.layers[0] ?? '', environment, 'embedded');
  return layer && join(layer, 'bin');
}

/** What a sandbox is started with; nobody removes it until `held` is disposed of. */
export function holdImages(
  images: LabImages,
  environment: Environment,
  kernel: SeenBy,
): { readonly given: Pick<SandboxOptions, 'layers' | 'node'>; readonly held: Disposable } {
  const layers = layersOf(images, environment, kernel);
  const node = kernel === 'embedded' ? engineNode(environment) : undefined;
  const held = holdLayers([...layers, ...(node === undefined ? [] : [dirname(node)])]);
  return { given: { layers, ...(node !== undefined && { node }) }, held };
}

/** Directories of all layers that a run needs, that of the engine's own root first. */
export function layersOf(
  images: LabImages,
  environment: Environment,
  seenBy?: SeenBy,
): readonly string[] {
  const base = storedTrees(environment, seenBy).find(
    ({ name, release }) => name === BASE && release === ENGINE_RELEASE,
  );
  return layerOrder(base?.layers ?? [], images).map((digest) => {
    const path = layerDirectory(digest, environment, seenBy);
    if (path !== undefined) return path;
    throw new ChaosError(
      'cannot-run-here',
      `an image layer that the lab needs is missing: ${digest}`,
      {
        hint: 'chaos images build',
      },
    );
  });
}

/** The order in which the embedded kernel is given the layers of a run. Each layer occurs once. */
export function layerOrder(base: readonly string[], images: LabImages): readonly string[] {
  const ofNodes = Object.values(images.trees).flatMap(({ layers }) => layers);
  return [...new Set([...base, ...ofNodes.sort()])];
}
