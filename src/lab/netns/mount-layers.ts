import { mkdirSync } from 'node:fs';
import { basename } from 'node:path';
import { libc } from '../../linux/syscall/libc.ts';
import {
  detectAttributeLayerMode,
  formatLowerdirOption,
  makeAttributeLayer,
  type AttributeLayerMode,
} from '../../image/attribute-layer.ts';

/** Where the engine has what lies over the layers of images, in memory. */
const ATTRIBUTES_DIRECTORY = '/run/attributes';

/** In a user namespace overlayfs may only use user.* attributes, and contents are not looked for in other layers. */
const OVERLAY_OPTIONS = {
  'layer below': 'metacopy=on',
  copy: 'userxattr',
} as const satisfies Record<AttributeLayerMode, string>;

let detectedContents: AttributeLayerMode | undefined;
/** By layer: its own directory, under the one that says whose its files are. Nodes only read them, so one is made for all. */
const directoriesByLayer = new Map<string, readonly string[]>();

/**
 * Mounts layers of an image (the uppermost first) as a node's root, whose files are there as the image has them. What the node
 * writes goes to `upper` in the directory `site`.
 */
export function mountLayers(
  layers: readonly string[],
  root: string,
  stagingDirectory: string,
): void {
  mkdirSync(ATTRIBUTES_DIRECTORY, { recursive: true });
  const contents = (detectedContents ??= detectAttributeLayerMode(ATTRIBUTES_DIRECTORY));
  const lower = layers.flatMap((layer) => withAttributes(layer, contents));
  const data = [
    ...[
      formatLowerdirOption(lower),
      `upperdir=${stagingDirectory}/upper`,
      `workdir=${stagingDirectory}/work`,
    ],
    OVERLAY_OPTIONS[contents],
  ];
  libc.mount('node', root, 'overlay', 0, data.join(','));
}

function withAttributes(layer: string, contents: AttributeLayerMode): readonly string[] {
  let directories = directoriesByLayer.get(layer);
  if (directories === undefined) {
    const target = `${ATTRIBUTES_DIRECTORY}/${basename(layer)}`;
    directories = makeAttributeLayer(layer, target, contents) ? [target, layer] : [layer];
    directoriesByLayer.set(layer, directories);
  }
  return directories;
}
