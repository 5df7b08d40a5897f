import { join } from 'node:path';
import { ChaosError, errorMessage } from '../../../base/errors/chaos-error.ts';
import type { ImageConfig } from '../../../model/topology/image-manifest.ts';
import { canBeDisk } from '../../../model/service/disks.ts';
import type { ContainerMount, VolumeMount } from '../../../model/topology/container/container-mounts.ts';
import type { LabContext } from '../lab.ts';
import type { TopologyNode } from '../../../model/topology/topology.ts';
import { ContainerStorage, countComponents } from './container-storage.ts';
import { ContainerVolume } from './container-volume.ts';
import { getInitPath } from './init-program.ts';
import { parseTmpfsOptions } from './node-root.ts';

const STORAGE_DIRECTORY = '/run/containers';

export interface ContainerImage {
  /** The layer directories, topmost first. */
  readonly layers: readonly string[];
  readonly config: ImageConfig;
}

/**
 * Creates and fills the volumes and writable layers of a lab's application containers. As in Docker, this happens
 * before the first container starts, in the order of their dependencies.
 */
export function createContainerStorage(
  nodes: readonly TopologyNode[],
  getImage: (node: TopologyNode) => ContainerImage,
  { runDirectory, blockDiskNodes = [] }: LabContext,
): ReadonlyMap<string, ContainerStorage> {
  const containers = sortByDependencies(nodes.filter(({ mounts }) => mounts !== undefined));
  // The program must not end up in a container's /run, which can be read-only or lose power.
  if (containers.length > 0) getInitPath();
  const mounts = new Map<string, readonly ContainerMount[]>();
  for (const node of containers) mounts.set(node.name, listMounts(node, getImage(node).config, mounts));
  const losingPower = new Set(
    blockDiskNodes.flatMap((name) => listVolumeMounts(mounts.get(name)).flatMap((m) => (m.isReadOnly ? [] : m.volume))),
  );
  const volumes = new Map<string, ContainerVolume>();
  const getVolume = ({ volume, tmpfsOptions }: VolumeMount): ContainerVolume =>
    volumes.getOrInsertComputed(volume, () => {
      const directory = `${STORAGE_DIRECTORY}/volumes/${volumes.size}`;
      if (tmpfsOptions === undefined) return new ContainerVolume(directory, losingPower.has(volume));
      return new ContainerVolume(directory, false, parseTmpfsOptions(tmpfsOptions).data.join(','));
    });
  const hostMounts = containers
    .flatMap((node) => listVolumeMounts(node.mounts?.list).map((mount) => ({ node, mount })))
    .sort((a, b) => countComponents(a.mount.subpath) - countComponents(b.mount.subpath));
  const filled = new Set<ContainerVolume>();
  for (const { node, mount } of hostMounts) {
    const { subpath = '', hostEntries, target } = mount;
    const volume = getVolume(mount);
    // A path below another bound directory usually came with that directory.
    if (hostEntries === undefined || (filled.has(volume) && volume.at(subpath).exists())) continue;
    filled.add(volume);
    const source = node.binds.find((bind) => bind.target === target)?.source;
    asStorageError(node.name, () => volume.fill(subpath, source && join(runDirectory, source), hostEntries));
  }
  const storages = containers.map((node) =>
    asStorageError(node.name, () => {
      const layer = new ContainerVolume(
        `${STORAGE_DIRECTORY}/nodes/${node.name}/layer`,
        blockDiskNodes.includes(node.name),
      );
      const list = (mounts.get(node.name) ?? []).map((m) => (m.type === 'tmpfs' ? m : { ...m, storage: getVolume(m) }));
      return new ContainerStorage(node, `${STORAGE_DIRECTORY}/nodes/${node.name}`, getImage(node), layer, list);
    }),
  );
  for (const storage of storages) storage.sync();
  return new Map(storages.map((storage) => [storage.name, storage]));
}

function listVolumeMounts(mounts: readonly ContainerMount[] = []): readonly VolumeMount[] {
  return mounts.filter((mount) => mount.type === 'volume');
}

/** A node's own mounts override inherited mounts, which override the image's volumes. */
function listMounts(
  { name, mounts: { list = [], inheritsFrom = [] } = {} }: TopologyNode,
  { volumes = [] }: ImageConfig,
  known: ReadonlyMap<string, readonly ContainerMount[]>,
): readonly ContainerMount[] {
  const anonymous = volumes
    .map((path) => join('/', path, '.'))
    .filter((target) => canBeDisk(target) || target === '/run')
    .map((target): VolumeMount => ({ type: 'volume', target, volume: `${name}:${target}`, copiesImage: true }));
  const inherited = inheritsFrom.flatMap(({ node, isReadOnly }) =>
    listVolumeMounts(known.get(node)).map(({ copiesImage: _, ...mount }) => ({
      ...mount,
      ...(isReadOnly && { isReadOnly }),
    })),
  );
  return [...new Map([...anonymous, ...inherited, ...list].map((mount) => [mount.target, mount])).values()];
}

function sortByDependencies(nodes: readonly TopologyNode[]): readonly TopologyNode[] {
  const remaining = new Map(nodes.map((node) => [node.name, node]));
  const sorted: TopologyNode[] = [];
  const visit = (name: string): void => {
    const node = remaining.get(name);
    if (node === undefined) return;
    remaining.delete(name);
    for (const other of [...(node.mounts?.inheritsFrom ?? []), ...(node.settings?.waitFor ?? [])]) visit(other.node);
    sorted.push(node);
  };
  for (const { name } of nodes) visit(name);
  return sorted;
}

function asStorageError<T>(node: string, body: () => T): T {
  try {
    return body();
  } catch (cause) {
    throw new ChaosError('lab-failed', `cannot create the files of node '${node}': ${errorMessage(cause)}`, { cause });
  }
}
