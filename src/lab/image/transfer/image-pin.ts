import type { ImagePin } from '../../../model/topology/container/container-image.ts';
import type { TopologyNode } from '../../../model/topology/topology.ts';
import { parseImageReference } from '../../../model/service/image-reference.ts';
import { findPulledImageIn } from '../known-images.ts';
import type { ImageManifest } from '../../../model/topology/image-manifest.ts';
import { shortDigest } from '../recipe-digest.ts';

export function getImagePin({ layers, config, digest }: ImageManifest): ImagePin {
  // An import can change the order of the keys. The order of the variables is part of the image.
  const sort = (fields: object = {}): unknown => Object.entries(fields).sort(([a], [b]) => (a < b ? -1 : 1));
  const checksum = shortDigest([layers, sort({ ...config, healthcheck: sort(config.healthcheck) })]);
  return { checksum, ...(digest !== undefined && { digest }) };
}

/** The digest also finds an image that another version of chaos has stored with another checksum. */
export function findPinnedImage(manifests: readonly ImageManifest[], pin: ImagePin): ImageManifest | undefined {
  return (
    manifests.find((manifest) => manifest.release === '' && getImagePin(manifest).checksum === pin.checksum) ??
    manifests.find(({ digest }) => digest !== undefined && digest === pin.digest)
  );
}

/** Finds the third-party image that a node runs. */
export function findNodeImage(manifests: readonly ImageManifest[], node: TopologyNode): ImageManifest | undefined {
  const { pin, build } = node.imageSource ?? {};
  if (pin !== undefined) return findPinnedImage(manifests, pin);
  return build === undefined ? findPulledImageIn(manifests, node.image) : undefined;
}

/** Returns `redis@DIGEST` if the digest is known. Otherwise it adds a missing tag, because `redis` is a built-in image. */
export function formatPullReference(image: string, digest = parseImageReference(image).digest): string {
  const [, name, tag = ':latest'] = /^([^@]*?)(:[^:/@]*)?(?:@.*)?$/u.exec(image)!;
  return `${name}${digest === undefined ? tag : `@${digest}`}`;
}
