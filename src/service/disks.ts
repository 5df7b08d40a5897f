import { unique } from '../collections/lists.ts';
import { getNodeImageDefinition } from './added-daemons.ts';
import type { ImageDefinition } from './service.ts';
import type { TopologyNode } from '../lab/topology.ts';

/** The size of a disk that the lab file gives no size. A disk uses memory only for the data on it. */
export const DEFAULT_DISK_BYTES = 2 ** 30;

/** Returns the directories of a node that survive when it is powered off. */
export function listDiskPaths(node: TopologyNode): readonly string[] {
  const declared = (node.disks ?? []).map(({ path }) => path);
  return unique([...listImageDiskPaths(getNodeImageDefinition(node)), ...declared]);
}

/** Returns the data directories of a built-in image, which need no declaration in the lab file. */
export function listImageDiskPaths(image: ImageDefinition | undefined): readonly string[] {
  return (image?.privateDirectories ?? []).filter(({ survivesPowerLoss }) => survivesPowerLoss).map(({ path }) => path);
}

/** Checks whether `path` is `directory` or lies below it. */
export function isAtOrBelow(path: string, directory: string): boolean {
  return `${path}/`.startsWith(`${directory}/`);
}
