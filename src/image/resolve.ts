import type { NotHonoured, Topology, TopologyNode } from '../lab/topology.ts';
import { RECIPES, type OwnName } from './recipes.ts';
import { DEFAULT_RELEASE, RELEASES } from '../service/release.ts';
import { parseReference, releaseIn } from '../service/reference.ts';
import { imageFor } from '../service/registry.ts';

/** The version that one of ours has or will have; undefined for what has none: a tool box, a plain host. */
export type VersionOf = (name: OwnName) => string | undefined;

/**
 * The image of ours that a node runs on: that of the release whose version is nearest to the one that the lab asks for
 * (`frrouting/frr:10.2.1`). undefined for an image of other people, which runs as it is.
 */
export function ownImageOf(
  { foreign, image, mappedImage: name }: Pick<TopologyNode, 'foreign' | 'image' | 'mappedImage'>,
  versionOf: VersionOf,
): OwnName | undefined {
  if (foreign !== undefined) return undefined;
  const given = releaseIn(image);
  if (given !== undefined) return { name, release: given };
  const asked = versionAsked(image);
  if (asked === undefined) return { name, release: DEFAULT_RELEASE };
  const others = RELEASES.filter((release) => release !== DEFAULT_RELEASE);
  return [DEFAULT_RELEASE, ...others]
    .map((release) => ({ name, release }))
    .reduce((best, next) => (isNearer(asked, versionOf(next), versionOf(best)) ? next : best));
}

/**
 * That of a node that is a container: such images are made once, for many labs, so another release than the usual one is taken
 * only where it is named (`frr@trixie`).
 */
export function ownImageOfContainer(
  node: Pick<TopologyNode, 'foreign' | 'image' | 'mappedImage'>,
): OwnName | undefined {
  return ownImageOf(node, () => undefined);
}

/** '10.2.1' of `frrouting/frr:v10.2.1-alpine`; undefined where the tag says no version. */
function versionAsked(image: string): string | undefined {
  if (image === '') return undefined;
  return /^v?(\d+(?:\.\d+)*)(?![\da-z])/i.exec(parseReference(image).tag)?.[1];
}

/** The version that the authors gave, of a package's: '2.2.7' of '1:2.2.7-1+b2'. */
export function upstreamVersion(version: string): string {
  return version
    .replace(/^\d+:/, '')
    .replace(/-[^-]*$/, '')
    .replace(/[+~].*$/, '');
}

function isNearer(asked: string, one: string | undefined, other: string | undefined): boolean {
  if (one === undefined || other === undefined) return false;
  const distance = (version: string): number => Math.abs(weight(version) - weight(asked));
  return distance(one) < distance(other);
}

/** One number in the order of versions. */
function weight(version: string): number {
  const [major = 0, minor = 0, patch = 0] = version.split('.').map(Number);
  return (major * 1000 + minor) * 1000 + patch;
}

/**
 * What a lab is to know of its images, once for each: that another version runs than it asks for, or that one of ours stands
 * in for an image whose name says no version.
 */
export function versionNotices(
  topology: Topology,
  versionOf: VersionOf,
  driver = 'netns',
): readonly NotHonoured[] {
  const notices = new Map<string, NotHonoured>();
  for (const node of topology.nodes) {
    const nearest = ownImageOf(node, versionOf);
    const own = driver === 'containerlab' ? ownImageOfContainer(node) : nearest;
    if (own === undefined || notices.has(node.image)) continue;
    const difference = differenceOf(node.image, own, versionOf(own));
    if (difference === undefined) continue;
    const isNearest = nearest === undefined || nearest.release === own.release;
    const better = isNearest
      ? ''
      : `; use --image ${node.image}=${nearest.name}@${nearest.release} to run ${versionOf(nearest) ?? ''}`;
    const message = `${node.image}: ${difference}${better}`;
    notices.set(node.image, { key: 'image', message, driver, position: node.position });
  }
  return [...notices.values()];
}

function differenceOf(image: string, own: OwnName, runs: string | undefined): string | undefined {
  const asked = versionAsked(image);
  if (asked !== undefined && runs !== undefined) {
    return runs === asked || runs.startsWith(`${asked}.`)
      ? undefined
      : `using the built-in image "${own.name}" ${runs} from Debian ${own.release} instead of ${asked}`;
  }
  // one of ours by its own name, or chosen by a label, is what was asked for
  if (imageFor(image)?.exact !== false) return undefined;
  const version = runs === undefined ? '' : ` ${runs}`;
  return `using the built-in image "${own.name}"${version} from Debian ${own.release} instead`;
}

/** The package whose version is that of an image, where the image is there for one program. */
export function mainPackage(name: string): string | undefined {
  const { packages = [], mainPackage: main } = RECIPES[name] ?? {};
  return packages.length === 1 ? packages[0] : main;
}
