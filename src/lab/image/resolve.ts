import type { IgnoredSetting, Topology, TopologyNode } from '../../model/topology/topology.ts';
import { RECIPES, type BuiltInImageName } from './recipes.ts';
import { DEFAULT_RELEASE, RELEASES } from '../../model/service/release.ts';
import { getRepository, parseImageReference, parseImageRelease } from '../../model/service/image-reference.ts';
import { OFFICIAL_IMAGES_WITH_BUILT_IN_NAME } from '../../model/service/public-images.ts';
import { findBuiltInImage } from '../../model/service/registry.ts';
import { getPublicImage } from '../../model/service/replacement.ts';

/**
 * Returns the version that a built-in image has or will have. Images without a main program, such as a plain host, have
 * none.
 */
export type ImageVersionLookup = (name: BuiltInImageName) => string | undefined;

/**
 * Selects the built-in image for a node. If the node requests a version (`frrouting/frr:9.1`), it selects the oldest
 * Debian release that has this version or a later one, or else the newest release. Returns undefined for a third-party
 * image.
 */
export function resolveBuiltInImage(
  { foreign, image, mappedImage: name }: Pick<TopologyNode, 'foreign' | 'image' | 'mappedImage'>,
  lookUpVersion: ImageVersionLookup,
): BuiltInImageName | undefined {
  if (foreign !== undefined) return undefined;
  const explicitRelease = parseImageRelease(image);
  if (explicitRelease !== undefined) return { name, release: explicitRelease };
  const requested = parseTagVersion(image);
  if (requested === undefined && !isRollingTag(image)) return { name, release: DEFAULT_RELEASE };
  let release = DEFAULT_RELEASE;
  for (const candidate of RELEASES) {
    const version = lookUpVersion({ name, release: candidate });
    if (version === undefined) continue;
    release = candidate;
    if (requested !== undefined && !isOlder(version, requested)) break;
  }
  return { name, release };
}

/** Checks whether a reference without a version, such as `redis:alpine`, means the newest version of a public image. */
function isRollingTag(image: string): boolean {
  if (parseImageReference(image).digest !== undefined || findFrozenVersion(image) !== undefined) return false;
  // Without a tag, a name such as `redis` selects the built-in image itself.
  if (OFFICIAL_IMAGES_WITH_BUILT_IN_NAME.includes(getRepository(image))) return /:[^/]+$/.test(image);
  return findBuiltInImage(image)?.isExact === false;
}

/** FRR moved to quay.io after 8.4.1, so `latest` on Docker Hub stays at 8.4 (FRRouting/frr#12772). */
function findFrozenVersion(image: string): string | undefined {
  const { registry, repository, digest } = parseImageReference(image);
  return digest === undefined && registry === 'docker.io' && repository === 'frrouting/frr' ? '8.4' : undefined;
}

/** Returns '10.2.1' for `frrouting/frr:v10.2.1-alpine`, or undefined if the tag has no version. */
function parseTagVersion(image: string): string | undefined {
  if (image === '') return undefined;
  return /^v?(\d+(?:\.\d+)*)(?![\da-z])/i.exec(parseImageReference(image).tag)?.[1];
}

/** Returns the upstream part of a Debian version: '2.2.7' for '1:2.2.7-1+b2'. */
export function upstreamVersion(version: string): string {
  return version
    .replace(/^\d+:/, '')
    .replace(/-[^-]*$/, '')
    .replace(/[+~].*$/, '');
}

/** Compares only the parts that both versions have: PostgreSQL's package is version 15 for every 15.x. */
function isOlder(version: string, other: string): boolean {
  const otherParts = other.split('.').map(Number);
  const differences = version.split('.').map((part, i) => Number(part) - (otherParts[i] ?? Number(part)));
  return (differences.find((difference) => difference !== 0) ?? 0) < 0;
}

/**
 * Returns one notice for each public image that a built-in image replaces, unless the requested version and the
 * built-in version match.
 */
export function getImageVersionNotices(
  topology: Topology,
  lookUpVersion: ImageVersionLookup,
  driver = 'netns',
): readonly IgnoredSetting[] {
  const notices = new Map<string, IgnoredSetting>();
  for (const node of topology.nodes) {
    const builtIn = resolveBuiltInImage(node, lookUpVersion);
    if (builtIn === undefined || notices.has(node.image)) continue;
    const difference = describeVersionDifference(node.image, builtIn, lookUpVersion(builtIn));
    if (difference === undefined) continue;
    const message = `${node.image}: ${difference}`;
    notices.set(node.image, { key: 'image', message, driver, position: node.position });
  }
  return [...notices.values()];
}

function describeVersionDifference(
  image: string,
  builtIn: BuiltInImageName,
  actual: string | undefined,
): string | undefined {
  const requested = parseTagVersion(image);
  if (requested !== undefined && actual !== undefined) {
    return isSameVersion(requested, actual)
      ? undefined
      : `using the built-in image "${builtIn.name}" ${actual} from Debian ${builtIn.release} instead of ${requested}`;
  }
  // A built-in image that is named directly or selected by a label needs no notice.
  if (findBuiltInImage(image)?.isExact !== false) return undefined;
  const version = actual === undefined ? '' : ` ${actual}`;
  return `using the built-in image "${builtIn.name}"${version} from Debian ${builtIn.release} instead`;
}

function isSameVersion(requested: string, actual: string): boolean {
  return actual === requested || actual.startsWith(`${requested}.`);
}

/** Ignores the patch level. In keepalived and nginx, the third number counts releases with new features. */
function isSameRelease(name: string, requested: string, actual: string): boolean {
  const release = requested.split('.', ['keepalived', 'nginx'].includes(name) ? 3 : 2).join('.');
  return !isOlder(release, actual) && !isOlder(actual, release);
}

/** Sets `versionAdvice` if the node's built-in image replaces a public image whose release is different or unknown. */
export function withVersionAdvice(node: TopologyNode, lookUpVersion: ImageVersionLookup): TopologyNode {
  const { image } = node;
  const builtIn = resolveBuiltInImage(node, lookUpVersion);
  const actual = builtIn && lookUpVersion(builtIn);
  if (builtIn === undefined || actual === undefined || parseImageRelease(image) !== undefined) return node;
  const requested = parseTagVersion(image) ?? findFrozenVersion(image);
  if (
    requested === undefined ? getPublicImage({ image }) === undefined : isSameRelease(builtIn.name, requested, actual)
  )
    return node;
  const { name } = builtIn;
  const choices = RELEASES.map((release) => `${name}@${release} is ${lookUpVersion({ name, release }) ?? 'unknown'}`);
  const pull = `to run that image: chaos images pull ${image}`;
  const choose = `choose a version with --image ${node.writtenImage ?? image}=${name}@RELEASE: ${choices.join(', ')}`;
  // The label overrides a pulled image. A known version has already decided the release.
  const remedies =
    node.labels['chaos.image'] !== undefined ? [choose] : requested === undefined ? [pull, choose] : [pull];
  const versionAdvice = `chaos ran ${name} ${actual} instead of ${image}; ${remedies.join(', or ')}`;
  return { ...node, versionAdvice };
}

/** Sets `release` for a node that runs as a container. The engine names its Docker image, but has no package locks. */
export function withContainerRelease(node: TopologyNode, lookUpVersion: ImageVersionLookup): TopologyNode {
  const release = resolveBuiltInImage(node, lookUpVersion)?.release ?? DEFAULT_RELEASE;
  return release === DEFAULT_RELEASE ? node : { ...node, release };
}

/** Returns the package that determines an image's version, if the image has a main program. */
export function getMainPackage(name: string): string | undefined {
  const { packages = [], mainPackage } = RECIPES[name] ?? {};
  return packages.length === 1 ? packages[0] : mainPackage;
}
