import { listLinks, type LinkMessage } from '../../../base/linux/rtnetlink/link.ts';
import type { StartedNode } from '../../../lab/drivers/lab.ts';
import { withNodeNetlink } from '../../../lab/undo/network.ts';

/** Reads the current state of a node's network interface. Returns undefined if the interface does not exist. */
export function findInterface(node: StartedNode, name: string): LinkMessage | undefined {
  return withNodeNetlink(node, listLinks).find((link) => link.name === name);
}
