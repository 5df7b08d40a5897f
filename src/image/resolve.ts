import type { IgnoredSetting, Topology, TopologyNode } from '../lab/topology.ts';
import { RECIPES, type BuiltInImageName } from './recipes.ts';
import { DEFAULT_RELEASE, RELEASES } from '../service/release.ts';
import { parseImageReference, parseImageRelease } from '../service/image-reference.ts';
import { findBuiltInImage } from '../service/registry.ts';

/** The version that one of ours has or will have; undefined for what has none: a tool box, a plain host. */
export type ImageVersionLookup = (name: BuiltInImageName) => string | undefined;

/**
 * The image of ours that a node runs on: that of the release whose version is nearest to the one that the lab asks for
 * (`frrouting/frr:10.2.1`). undefined for an image of other people, which runs as it is.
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
    .reduce((best, next) =>
      isCloser(requested, lookUpVersion(next), lookUpVersion(best)) ? next : best,
    );
}

/**
 * That of a node that is a container: such images are made once, for many labs, so another release than the usual one is taken
 * only where it is named (`frr@trixie`).
 */
export function resolveContainerImage(
  node: Pick<TopologyNode, 'foreign' | 'image' | 'mappedImage'>,
): BuiltInImageName | undefined {
  return resolveBuiltInImage(node, () => undefined);
}

/** '10.2.1' of `frrouting/frr:v10.2.1-alpine`; undefined where the tag says no version. */
function parseTagVersion(image: string): string | undefined {
  if (image === '') return undefined;
  return /^v?(\d+(?:\.\d+)*)(?![\da-z])/i.exec(parseImageReference(image).tag)?.[1];
}

/** The version that the authors gave, of a package's: '2.2.7' of '1:2.2.7-1+b2'. */
export function upstreamVersion(version: string): string {
  return version
    .replace(/^\d+:/, '')
    .replace(/-[^-]*$/, '')
    .replace(/[+~].*$/, '');
}

function isCloser(
  requested: string,
  candidate: string | undefined,
  other: string | undefined,
): boolean {
  if (candidate === undefined || other === undefined) return false;
  const distance = (version: string): number =>
    Math.abs(versionToNumber(version) - versionToNumber(requested));
  return distance(candidate) < distance(other);
}

/** One number in the order of versions. */
function versionToNumber(version: string): number {
  const [major = 0, minor = 0, patch = 0] = version.split('.').map(Number);
  return (major * 1000 + minor) * 1000 + patch;
}

/**
 * What a lab is to know of its images, once for each: that another version runs than it asks for, or that one of ours stands
 * in for an image whose name says no version.
 */
export function versionNotices(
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
    return actual === requested || actual.startsWith(`${requested}.`)
      ? undefined
      : `using the built-in image "${builtIn.name}" ${actual} from Debian ${builtIn.release} instead of ${requested}`;
  }
  // one of ours by its own name, or chosen by a label, is what was asked for
  if (findBuiltInImage(image)?.exact !== false) return undefined;
  const version = actual === undefined ? '' : ` ${actual}`;
  return `using the built-in image "${builtIn.name}"${version} from Debian ${builtIn.release} instead`;
}

/** The package whose version is that of an image, where the image is there for one program. */
export function mainPackage(name: string): string | undefined {
  const { packages = [], mainPackage: main } = RECIPES[name] ?? {};
  return packages.length === 1 ? packages[0] : main;
}
