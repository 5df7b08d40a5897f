import type { ForeignImageSettings } from '../topology.ts';
import type { InheritedNode } from './inherited-node.ts';

const FOREIGN_IMAGE_KEYS = ['image-pull-policy', 'entrypoint', 'cmd', 'user'] as const;

/** Returns the keys that are passed on to containerlab for a node whose image is not replaced by a built-in image. */
export function readForeignImage(node: InheritedNode): ForeignImageSettings {
  const entries = FOREIGN_IMAGE_KEYS.flatMap((key) => {
    const text = node.text(key)?.text;
    return text === undefined ? [] : [[key, text] as const];
  });
  return Object.fromEntries(entries);
}
