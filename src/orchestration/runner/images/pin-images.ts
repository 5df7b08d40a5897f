import { getOwn } from '../../../base/collections/maps.ts';
import { findPinnedImage, getImagePin } from '../../../lab/image/transfer/image-pin.ts';
import { findPulledImageIn } from '../../../lab/image/known-images.ts';
import { packageLockPathFor, readLabLock, type LabLock } from '../../../lab/image/locks/lab-lock.ts';
import { parseBaseImages } from '../../../lab/image/debian/lab-repository.ts';
import type { ImageManifest } from '../../../model/topology/image-manifest.ts';
import { shortDigest } from '../../../lab/image/recipe-digest.ts';
import type { ImageBuild, ImageSource } from '../../../model/topology/container/container-image.ts';
import type { Topology, TopologyNode } from '../../../model/topology/topology.ts';
import { normalizeImageReference, parseImageReference } from '../../../model/service/image-reference.ts';
import { hashBuildInputs, readDockerfile } from './build-inputs.ts';

export type SourcedNode = TopologyNode & { readonly imageSource: ImageSource };

/** A command hashes each build context once, so that its runs agree even if a file changes in the meantime. */
export const buildInputsCache = new Map<string, string>();

/** Returns the first node of each image that chaos installs by itself. */
export function listSourcedNodes({ nodes }: Topology): readonly SourcedNode[] {
  const sourced = nodes.filter((node): node is SourcedNode => node.imageSource !== undefined);
  return [...Map.groupBy(sourced, getSourceKey).values()].map(([first]) => first!);
}

function getSourceKey({ image, imageSource }: SourcedNode): string {
  return `${normalizeImageReference(image)} ${imageSource.build === undefined}`;
}

/** Selects the exact image of each node, and adds a notice for each missing image. */
export function withPinnedImages(topology: Topology, manifests: readonly ImageManifest[]): Topology {
  const lock = readLabLock(topology.file);
  const sourced = listSourcedNodes(topology);
  const pins = new Map(sourced.map((node) => [getSourceKey(node), choosePin(node, topology, lock, manifests)]));
  const nodes = topology.nodes.map(({ imageSource, ...node }) => ({
    ...node,
    ...(imageSource && { imageSource: { ...imageSource, ...pins.get(getSourceKey({ ...node, imageSource })) } }),
  }));
  const notices = sourced
    .filter((node) => pins.get(getSourceKey(node))?.isMissing)
    .map(({ image, imageSource: { build, position } }) => {
      const state = build === undefined ? 'is not installed' : 'has not been built from the current files';
      return { key: 'image', message: `${image} ${state}; a run or chaos images pull installs it`, position };
    });
  return { ...topology, nodes, notHonoured: [...topology.notHonoured, ...notices] };
}

function choosePin(
  { image, imageSource: { build } }: SourcedNode,
  topology: Topology,
  lock: LabLock,
  manifests: readonly ImageManifest[],
): Pick<ImageSource, 'pin' | 'isMissing'> {
  const locked = build === undefined ? getOwn(lock.images ?? {}, normalizeImageReference(image)) : undefined;
  const { digest } = parseImageReference(image);
  let found;
  if (build !== undefined) {
    const inputs = digestBuild(build, topology);
    const current = manifests.filter(({ buildInputs }) => buildInputs === inputs);
    found = findPulledImageIn(current, getBuildName(build)) ?? current[0];
  } else if (locked !== undefined) found = findPinnedImage(manifests, locked);
  else found = findPulledImageIn(manifests, image) ?? manifests.find((each) => digest && each.digest === digest);
  if (found === undefined) return { ...(locked && { pin: locked }), isMissing: true };
  return { pin: { ...getImagePin(found), ...(locked?.digest !== undefined && { digest: locked.digest }) } };
}

/** Returns the name of a build's image in the store. It depends on the context's path, so projects never share one. */
export function getBuildName(build: ImageBuild): string {
  return `localhost/chaos-build:${shortDigest(build)}`;
}

/** Returns a checksum that changes with the inputs of a build and of the lab's images that it starts from. */
export function digestBuild(build: ImageBuild, topology: Topology): string {
  return shortDigest(
    [...listBaseBuilds(build, topology).values(), build].map((each) =>
      buildInputsCache.getOrInsertComputed(JSON.stringify(each), () =>
        hashBuildInputs(each, packageLockPathFor(topology.file)),
      ),
    ),
  );
}

/** Returns the lab's other builds that a Dockerfile starts from, by image name and in build order. */
export function listBaseBuilds(build: ImageBuild, { nodes }: Topology): ReadonlyMap<string, ImageBuild> {
  const builds = new Map(
    nodes.flatMap(({ image, imageSource }) => {
      const { build: base, buildAliases = [] } = imageSource ?? {};
      if (base === undefined) return [];
      return [image, ...buildAliases].map((name) => [normalizeImageReference(name), { name, base }] as const);
    }),
  );
  const bases = new Map<string, ImageBuild>();
  const visit = (dependent: ImageBuild, chain: readonly string[]): void => {
    for (const reference of parseBaseImages(readDockerfile(dependent))) {
      const found = builds.get(normalizeImageReference(reference));
      if (found === undefined || bases.has(found.name) || chain.includes(getBuildName(found.base))) continue;
      visit(found.base, [...chain, getBuildName(found.base)]);
      bases.set(found.name, found.base);
    }
  };
  visit(build, [getBuildName(build)]);
  return bases;
}
