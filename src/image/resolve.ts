import type { IgnoredSetting, Topology, TopologyNode } from '../lab/topology.ts';
import { RECIPES, type BuiltInImageName } from './recipes.ts';
import { DEFAULT_RELEASE, RELEASES } from '../service/release.ts';
import { parseImageReference, parseImageRelease } from '../service/image-reference.ts';
import { findBuiltInImage } from '../service/registry.ts';
import { getPublicImage } from '../service/replacement.ts';

/**
 * Returns the version that a built-in image has or will have. Images without a main program, such as a plain host, have
 * none.
 */
export type ImageVersionLookup = (name: BuiltInImageName) => string | undefined;

/**
 * Selects the built-in image for a node. If the node requests a version (`frrouting/frr:10.2.1`), it selects the Debian
 * release with the closest version. Returns undefined for a third-party image.
 */
export function resolveBuiltInImage(
  { foreign, image, mappedImage: name }: Pick<TopologyNode, 'foreign' | 'image' | 'mappedImage'>,
  lookUpVersion: ImageVersionLookup,
): BuiltInImageName | undefined {
  if (foreign !== undefined) return undefined;
  const explicitRelease = parseImageRelease(image);
  if (explicitRelease !== undefined) return { name, release: explicitRelease };
  const requested = parseTagVersion(image);
  if (requested === undefined) return { name, release: DEFAULT_RELEASE };
  const others = RELEASES.filter((release) => release !== DEFAULT_RELEASE);
  return [DEFAULT_RELEASE, ...others]
    .map((release) => ({ name, release }))
    .reduce((best, next) => (isCloser(requested, lookUpVersion(next), lookUpVersion(best)) ? next : best));
}

/**
 * Returns the built-in image of a container node. These images are built once for many labs, so a non-default release
 * is used only if it is named (`frr@trixie`).
 */
export function resolveContainerImage(
  node: Pick<TopologyNode, 'foreign' | 'image' | 'mappedImage'>,
): BuiltInImageName | undefined {
  return resolveBuiltInImage(node, () => undefined);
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

function isCloser(requested: string, candidate: string | undefined, other: string | undefined): boolean {
  if (candidate === undefined || other === undefined) return false;
  const distance = (version: string): number => Math.abs(versionToNumber(version) - versionToNumber(requested));
  return distance(candidate) < distance(other);
}

/** Converts a version to a number that sorts in the same order. */
function versionToNumber(version: string): number {
  const [major = 0, minor = 0, patch = 0] = version.split('.').map(Number);
  return (major * 1000 + minor) * 1000 + patch;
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
    const nearest = resolveBuiltInImage(node, lookUpVersion);
    const builtIn = driver === 'containerlab' ? resolveContainerImage(node) : nearest;
    if (builtIn === undefined || notices.has(node.image)) continue;
    const difference = describeVersionDifference(node.image, builtIn, lookUpVersion(builtIn));
    if (difference === undefined) continue;
    const isNearest = nearest === undefined || nearest.release === builtIn.release;
    const suggestion = isNearest
      ? ''
      : `; use --image ${node.image}=${nearest.name}@${nearest.release} to run ${lookUpVersion(nearest) ?? ''}`;
    const message = `${node.image}: ${difference}${suggestion}`;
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

/** Sets `versionAdvice` if the node's built-in image replaces a public image whose version is different or unknown. */
export function withVersionAdvice(
  node: TopologyNode,
  lookUpVersion: ImageVersionLookup,
  driver = 'netns',
): TopologyNode {
  const { image } = node;
  const builtIn = driver === 'containerlab' ? resolveContainerImage(node) : resolveBuiltInImage(node, lookUpVersion);
  const actual = builtIn && lookUpVersion(builtIn);
  if (builtIn === undefined || actual === undefined || parseImageRelease(image) !== undefined) return node;
  const requested = parseTagVersion(image);
  if (requested === undefined ? getPublicImage({ image }) === undefined : isSameVersion(requested, actual)) return node;
  const { name } = builtIn;
  const choices = RELEASES.map((release) => `${name}@${release} is ${lookUpVersion({ name, release }) ?? 'unknown'}`);
  const versionAdvice = `chaos ran ${name} ${actual} instead of ${image}; choose a version with --image ${node.writtenImage ?? image}=${name}@RELEASE: ${choices.join(', ')}`;
  return { ...node, versionAdvice };
}

/** Returns the package that determines an image's version, if the image has a main program. */
export function getMainPackage(name: string): string | undefined {
  const { packages = [], mainPackage } = RECIPES[name] ?? {};
  return packages.length === 1 ? packages[0] : mainPackage;
}
