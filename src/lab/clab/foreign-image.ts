import type { ForeignImageSettings } from '../topology.ts';
import type { InheritedNode } from './inherited-node.ts';

const FOREIGN_IMAGE_KEYS = ['image-pull-policy', 'entrypoint', 'cmd', 'user'] as const;

/** Of a node whose image runs as it is these keys are containerlab's to read. */
export function readForeignImage(node: InheritedNode): ForeignImageSettings {
  const entries = FOREIGN_IMAGE_KEYS.flatMap((key) => {
    const text = node.text(key)?.text;
    return text === undefined ? [] : [[key, text] as const];
  });
  return Object.fromEntries(entries);
}
