import { mkdirSync } from 'node:fs';
import { basename } from 'node:path';
import { libc } from '../../../base/linux/syscall/libc.ts';
import {
  detectAttributeLayerMode,
  formatLowerdirOption,
  createAttributeLayer,
  type AttributeLayerMode,
} from '../../image/layers/attribute-layer.ts';

/**
 * The in-memory directory for attribute layers. An attribute layer is an extra overlay layer that gives the files of an
 * image layer their real owners and modes.
 */
const ATTRIBUTES_DIRECTORY = '/run/attributes';

/** In a user namespace, overlayfs can only use user.* attributes, and cannot take file contents from a lower layer. */
const OVERLAY_OPTIONS = {
  metacopy: 'metacopy=on',
  copy: 'userxattr',
} as const satisfies Record<AttributeLayerMode, string>;

let detectedLayerMode: AttributeLayerMode | undefined;
/**
 * The overlay directories for each image layer: its attribute layer, if any, and then the layer itself. They are
 * read-only, so all nodes share them.
 */
const directoriesByLayer = new Map<string, readonly string[]>();

/**
 * Mounts an image's layers (topmost first) as a node's root, with the image's owners and modes. The node's writes go to
 * `upper` in `stagingDirectory`.
 */
export function mountLayers(layers: readonly string[], root: string, stagingDirectory: string): void {
  mkdirSync(ATTRIBUTES_DIRECTORY, { recursive: true });
  const layerMode = (detectedLayerMode ??= detectAttributeLayerMode(ATTRIBUTES_DIRECTORY));
  const lower = layers.flatMap((layer) => withAttributes(layer, layerMode));
  const data = [
    ...[formatLowerdirOption(lower), `upperdir=${stagingDirectory}/upper`, `workdir=${stagingDirectory}/work`],
    OVERLAY_OPTIONS[layerMode],
  ];
  libc.mount('node', root, 'overlay', 0, data.join(','));
}

function withAttributes(layer: string, layerMode: AttributeLayerMode): readonly string[] {
  return directoriesByLayer.getOrInsertComputed(layer, () => {
    const target = `${ATTRIBUTES_DIRECTORY}/${basename(layer)}`;
    return createAttributeLayer(layer, target, layerMode) ? [target, layer] : [layer];
  });
}
