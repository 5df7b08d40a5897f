import { listLinks, type LinkMessage } from '../../linux/rtnetlink/link.ts';
import type { StartedNode } from '../../lab/lab.ts';
import { withNodeNetlink } from '../../undo/network.ts';

/** Reads the current state of a node's network interface. Returns undefined if the interface does not exist. */
export function findInterface(node: StartedNode, name: string): LinkMessage | undefined {
  return withNodeNetlink(node, listLinks).find((link) => link.name === name);
}
