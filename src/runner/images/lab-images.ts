import { dirname, join } from 'node:path';
import { ChaosError } from '../../errors/chaos-error.ts';
import { extendedImageName, packagesNotInImage } from '../../image/added-packages.ts';
import { ensureBuiltInImages } from '../../image/ensure-images.ts';
import type { StoreOptions } from '../../image/update-store.ts';
import { holdLayers } from '../../image/layer-locks.ts';
import { builtInImageVersion } from '../../image/known-images.ts';
import { lockFromManifests, readLabLock, type LabLock } from '../../image/lab-lock.ts';
import { BASE_IMAGE, ENGINE_IMAGE } from '../../image/recipes.ts';
import { canonicalReference } from '../../service/image-reference.ts';
import { resolveBuiltInImage } from '../../image/resolve.ts';
import {
  layerDirectory,
  formatImageName,
  listUsableImages,
  type ImageKernel,
} from '../../image/store.ts';
import type { ImageManifest, LabImages } from '../../image/manifest.ts';
import type { SandboxOptions } from '../../kernel/sandbox.ts';
import type { Topology } from '../../lab/topology.ts';
import type { RunFile } from '../../events/run-file.ts';
import type { Caller, ClientContext } from '../caller.ts';
import { withAddedPackages, type NodeWithImage } from './added-packages.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** The release whose base is the engine's own root in the embedded kernel, whatever the nodes are made of. */
export const ENGINE_RELEASE = 'bookworm';

/**
 * The file trees of a lab's nodes, those of an earlier run (`repeats`) where they are still here: what is missing is made first,
 * unless the user has enough of it. undefined: its driver has images of its own.
 */
export async function prepareLabImages(
  topology: Topology,
  { driver, kernel }: Pick<RunFile, 'driver' | 'kernel'>,
  { environment, interrupts, log }: Caller,
  {
    repeats: storedRun,
    home: client,
  }: { readonly repeats?: RunFile; readonly home?: ClientContext | undefined },
): Promise<LabImages | undefined> {
  if (driver === 'containerlab' || driver === 'attach') return undefined;
  const trees = Object.values(storedRun?.images?.trees ?? {});
  const isInstalled = (layer: string): boolean =>
    layerDirectory(layer, environment, kernel) !== undefined;
  if (storedRun?.images && trees.every(({ layers }) => layers.every(isInstalled)))
    return storedRun.images;
  const progress = (line: string): void => log(`images: ${line}`);
  const options = { environment, progress, signal: interrupts.signal, kernel };
  const lock = storedRun
    ? lockFromManifests(trees)
    : client && { file: undefined, packages: client.packages };
  return ensureLabImages(topology, options, lock);
}

/**
 * The tree of each node; those of ours that are missing are made first.
 * @param lock of the packages that nodes have beside their images; default: that of the lab file
 * @throws ChaosError 'cannot-run-here' when one cannot be made
 */
export async function ensureLabImages(
  topology: Topology,
  options: StoreOptions,
  lock?: LabLock,
): Promise<LabImages> {
  const nodes = await ensureNodeImages(topology, options);
  const hasPackages = nodes.some(({ node }) => node.packages !== undefined);
  const nodesWithPackages = hasPackages
    ? await withAddedPackages(nodes, lock ?? readLabLock(topology.file), options)
    : nodes;
  const trees: Record<string, ImageManifest> = {};
  const ofNode: Record<string, string> = {};
  for (const { node, tree } of nodesWithPackages) {
    const key = tree.layers.at(-1) ?? '';
    trees[key] = tree;
    ofNode[node.name] = key;
  }
  return { trees, ofNode };
}

/** Without the packages that the lab file adds. */
export async function ensureNodeImages(
  topology: Topology,
  options: StoreOptions,
): Promise<readonly NodeWithImage[]> {
  const nodeImages = topology.nodes.map((node) => ({
    node,
    own: resolveBuiltInImage(node, builtInImageVersion),
  }));
  const names = nodeImages.flatMap(({ own: builtIn }) =>
    builtIn === undefined ? [] : [formatImageName(builtIn)],
  );
  const engineImages = [BASE_IMAGE, ENGINE_IMAGE].map((name) =>
    formatImageName({ name, release: ENGINE_RELEASE }),
  );
  const imageNames = [...new Set([...engineImages, ...names])];
  const builtImages = await ensureBuiltInImages(imageNames, options);
  const stored = listUsableImages(options.environment, options.kernel).filter(
    ({ release }) => release === '',
  );
  return nodeImages.map(({ node, own: builtIn }) => {
    const reference = canonicalReference(node.image);
    const tree =
      builtIn === undefined
        ? stored.find(({ name }) => canonicalReference(name) === reference)
        : builtImages[imageNames.indexOf(formatImageName(builtIn))];
    if (tree === undefined) {
      throw new ChaosError('cannot-run-here', `image ${node.image} is not installed`, {
        hint: `chaos images pull ${node.image}`,
      });
    }
    return { node, tree };
  });
}

/** Does a run of the lab take it: for a node, with or without its packages, or for the engine? */
export function isImageUsedBy({ nodes }: Topology, tree: ImageManifest): boolean {
  if (tree.release === ENGINE_RELEASE && [BASE_IMAGE, ENGINE_IMAGE].includes(tree.name))
    return true;
  return nodes.some((node) => {
    const builtIn = resolveBuiltInImage(node, builtInImageVersion);
    if (builtIn === undefined) {
      return (
        tree.release === '' && canonicalReference(tree.name) === canonicalReference(node.image)
      );
    }
    const packages = packagesNotInImage(builtIn.name, node.packages ?? []);
    const names = [
      builtIn.name,
      extendedImageName({ below: { ...tree, name: builtIn.name }, packages }),
    ];
    return tree.release === builtIn.release && names.includes(tree.name);
  });
}

/** Where the Node is that runs the engine in the embedded kernel; undefined: this machine's own does. */
export function findEngineNodeDirectory(environment: Environment): string | undefined {
  const engine = listUsableImages(environment, 'embedded').find(
    ({ name }) => name === ENGINE_IMAGE,
  );
  const layer = engine && layerDirectory(engine.layers[0] ?? '', environment, 'embedded');
  return layer && join(layer, 'bin');
}

/** What a sandbox is started with; nobody removes it until `held` is disposed of. */
export function holdImages(
  images: LabImages,
  environment: Environment,
  kernel: ImageKernel,
): { readonly given: Pick<SandboxOptions, 'layers' | 'node'>; readonly held: Disposable } {
  const layers = layerDirectories(images, environment, kernel);
  const node = kernel === 'embedded' ? findEngineNodeDirectory(environment) : undefined;
  const held = holdLayers([...layers, ...(node === undefined ? [] : [dirname(node)])]);
  return { given: { layers, ...(node !== undefined && { node }) }, held };
}

/** Directories of all layers that a run needs, that of the engine's own root first. */
export function layerDirectories(
  images: LabImages,
  environment: Environment,
  seenBy?: ImageKernel,
): readonly string[] {
  const base = listUsableImages(environment, seenBy).find(
    ({ name, release }) => name === BASE_IMAGE && release === ENGINE_RELEASE,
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
  const nodeLayers = Object.values(images.trees).flatMap(({ layers }) => layers);
  return [...new Set([...base, ...nodeLayers.sort()])];
}
