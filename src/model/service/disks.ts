import { unique } from '../../base/collections/lists.ts';
import { getNodeImageDefinition } from './added-daemons.ts';
import type { ImageDefinition } from './service.ts';
import { listDataVolumes } from '../topology/container/container-mounts.ts';
import type { TopologyNode } from '../topology/topology.ts';

/** The disk size if the lab file sets none. A disk uses memory only for the data on it. */
export const DEFAULT_DISK_BYTES = 2 ** 30;

/** Returns the directories of a node that survive when it is powered off. */
export function listDiskPaths(node: TopologyNode): readonly string[] {
  if (node.mounts !== undefined) {
    return unique([...listDataVolumes(node.mounts).map(({ target }) => target), ...(node.volumes ?? []), '/']);
  }
  const declared = (node.disks ?? []).map(({ path }) => path);
  return unique([...listImageDiskPaths(getNodeImageDefinition(node)), ...(node.volumes ?? []), ...declared]);
}

/** Returns the data directories of a built-in image, which need no declaration in the lab file. */
export function listImageDiskPaths(image: ImageDefinition | undefined): readonly string[] {
  return (image?.privateDirectories ?? []).filter(({ survivesPowerLoss }) => survivesPowerLoss).map(({ path }) => path);
}

/**
 * Returns the volumes of a node's image that need a disk of their own. A volume needs no disk if another disk contains it,
 * or if the lab file mounts a tmpfs or a read-only bind at its path.
 */
export function listVolumePaths(
  { disks = [], binds, settings }: TopologyNode,
  volumes: readonly string[] = [],
): string[] {
  const normalize = (path: string): string => `/${path.split('/').filter(Boolean).join('/')}`;
  const tmpfs = Object.keys(settings?.tmpfs ?? {}).map(normalize);
  const covered = [...tmpfs, ...binds.filter(({ readOnly }) => readOnly).map(({ target }) => target)];
  // As in Docker, a volume at /run keeps stale PID files and sockets.
  const paths = unique(volumes.map(normalize)).filter(
    (path) => (canBeDisk(path) || path === '/run') && !covered.includes(path),
  );
  return paths
    .filter((path) => !paths.some((other) => other !== path && isAtOrBelow(path, other)))
    .filter((path) => !disks.some((disk) => isAtOrBelow(path, disk.path)))
    .sort();
}

/** Returns false for the directories that every boot creates anew. */
export function canBeDisk(path: string): boolean {
  return path !== '/' && path !== '/run' && !['/dev', '/proc', '/sys'].some((each) => isAtOrBelow(path, each));
}

/** Checks whether `path` is `directory` or lies below it. */
export function isAtOrBelow(path: string, directory: string): boolean {
  return `${path}/`.startsWith(`${directory}/`);
}
