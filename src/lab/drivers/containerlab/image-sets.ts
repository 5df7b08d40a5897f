import { unique } from '../../../base/collections/lists.ts';
import { parseImageRelease } from '../../../model/service/image-reference.ts';
import { images } from '../../../model/service/registry.ts';
import { DEFAULT_RELEASE } from '../../../model/service/release.ts';
import type { Topology } from '../../../model/topology/topology.ts';

/**
 * Returns the images that are built by default for a private Docker daemon: all built-in images except the rarely used
 * ones.
 */
function listDefaultImages(): readonly string[] {
  return Object.values(images)
    .filter(({ hasOwnLockFile }) => hasOwnLockFile !== true)
    .map(({ name }) => name);
}

/**
 * Returns the images that a lab needs in a private Docker daemon: 'frr', 'frr@trixie', or the reference of a
 * third-party image.
 */
export function listContainerImages({ nodes }: Pick<Topology, 'nodes'>): readonly string[] {
  return nodes.map(({ foreign, image, mappedImage, release = parseImageRelease(image) ?? DEFAULT_RELEASE }) => {
    if (foreign !== undefined) return image;
    return release === DEFAULT_RELEASE ? mappedImage : `${mappedImage}@${release}`;
  });
}

/**
 * Returns the arguments for `chaos lab images build`: none if the default set is enough, and otherwise exactly the
 * needed images.
 */
export function getImageBuildArguments(requiredImages: readonly string[]): readonly string[] {
  const defaults = listDefaultImages();
  return requiredImages.every((name) => defaults.includes(name)) ? [] : unique(requiredImages).sort();
}

/**
 * Returns the images that are built together for a lab: the default set if it contains all required images, and
 * otherwise only the required images.
 */
export function selectImageSet(requiredImages: readonly string[]): readonly string[] {
  const names = getImageBuildArguments(requiredImages);
  return names.length === 0 ? listDefaultImages() : names;
}

/** Returns the command that builds the image set for the needed images. */
export function imageSetBuildCommand(requiredImages: readonly string[]): readonly string[] {
  return ['chaos', 'lab', 'images', 'build', ...getImageBuildArguments(requiredImages)];
}
