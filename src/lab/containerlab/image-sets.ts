import { parseImageRelease } from '../../service/image-reference.ts';
import { images } from '../../service/registry.ts';
import { DEFAULT_RELEASE } from '../../service/release.ts';
import type { Topology } from '../topology.ts';

/** What one Docker starts with: all images of ours but those that few labs ask for. */
function defaultImages(): readonly string[] {
  return Object.values(images)
    .filter(({ lockedAlone }) => lockedAlone !== true)
    .map(({ name }) => name);
}

/**
 * The images that the containers of a lab are made of in a Docker of its own: 'frr', 'frr@trixie', and those of other people
 * as their references are written.
 */
export function listContainerImages({ nodes }: Pick<Topology, 'nodes'>): readonly string[] {
  return nodes.map(({ foreign, image, mappedImage }) => {
    if (foreign !== undefined) return image;
    const release = parseImageRelease(image) ?? DEFAULT_RELEASE;
    return release === DEFAULT_RELEASE ? mappedImage : `${mappedImage}@${release}`;
  });
}

/**
 * What `chaos lab images build` is told for a lab of these images: nothing where the usual ones will do, otherwise what a
 * set of its own has, which is these alone.
 */
export function namesToBuild(needed: readonly string[]): readonly string[] {
  const defaults = defaultImages();
  return needed.every((name) => defaults.includes(name)) ? [] : [...new Set(needed)].sort();
}

/** The images of the set that a lab of these needs. */
export function imageSetFor(needed: readonly string[]): readonly string[] {
  const names = namesToBuild(needed);
  return names.length === 0 ? defaultImages() : names;
}

/** Makes that set. */
export function imageSetBuildCommand(needed: readonly string[]): readonly string[] {
  return ['chaos', 'lab', 'images', 'build', ...namesToBuild(needed)];
}
