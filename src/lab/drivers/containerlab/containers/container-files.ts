import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../../../../base/errors/chaos-error.ts';
import { getStartPlan } from '../../../../model/service/start-plan.ts';
import { thirdPartyImage, images } from '../../../../model/service/registry.ts';
import type { ImageDefinition, ImageStartPlan } from '../../../../model/service/service.ts';
import { createHostsFile } from '../../network/hosts-file.ts';
import { isAtOrBelow, listImageDiskPaths } from '../../../../model/service/disks.ts';
import type { LabContext } from '../../lab.ts';
import { toBoundFileReader, readBoundNodeFiles, toNodeFiles, writeNodeFiles } from '../../node-files.ts';
import { makeOwnedDirectories } from '../../owned-directory.ts';
import { createDnsFiles } from '../../start-node.ts';
import type { Topology, TopologyNode } from '../../../../model/topology/topology.ts';
import type { ContainerNode } from './container-node.ts';
import { bindCopyPath } from '../deploy-document.ts';

/** Returns the path of the container's log file, which is in the same directory as the node's service logs. */
export function containerLogPath({ name }: ContainerNode, { runDirectory }: LabContext): string {
  return join(runDirectory, 'logs', name, 'container.log');
}

/**
 * Copies the node's bind sources from the run directory to `directory`. The container mounts these copies, so it cannot
 * modify the originals that are stored with the run.
 * @param keptPaths the directories in the node whose copies stay as they are
 */
export function copyBinds(
  node: TopologyNode,
  directory: string,
  runDirectory: string,
  keptPaths: readonly string[] = [],
): void {
  node.binds.forEach(({ source, target }, index) => {
    if (keptPaths.some((path) => isAtOrBelow(target, path))) return;
    const copy = bindCopyPath(directory, node.name, index);
    rmSync(copy, { recursive: true, force: true });
    cpSync(join(runDirectory, source), copy, { recursive: true, verbatimSymlinks: true });
  });
}

/** Writes the files that the node's image definition generates into the container. Returns the image's start plan. */
export function prepareContainerFiles(node: ContainerNode, topology: Topology, context: LabContext): ImageStartPlan {
  const { binds, settings } = node.topology;
  const image = getImageDefinition(node.topology);
  const links = topology.links.filter(({ a, b }) => a.node === node.name || b.node === node.name);
  const files = toBoundFileReader(readBoundNodeFiles(node.topology, context.runDirectory));
  const startPlan = getStartPlan(image, node.topology, links, files);
  const isBound = (path: string): boolean => binds.some(({ target }) => isAtOrBelow(path, target));
  const hosts = createHostsFile(topology, node.topology);
  const generated = {
    ...startPlan.files,
    ...(hosts !== undefined && { '/etc/hosts': hosts }),
    ...createDnsFiles(settings?.dns),
  };
  const unboundFiles = toNodeFiles(generated).filter(({ path }) => !isBound(path));
  node.runInNamespaces(() => {
    makeOwnedDirectories(image.privateDirectories);
    writeNodeFiles(unboundFiles);
  });
  return { ...startPlan, healthcheck: node.imageConfig.healthcheck ?? {} };
}

/** Returns the directories whose files survive a power loss. */
export function getPersistentDirectories(node: TopologyNode): readonly string[] {
  return listImageDiskPaths(getImageDefinition(node));
}

function getImageDefinition({ mappedImage, foreign }: TopologyNode): ImageDefinition {
  const image = foreign === undefined ? images[mappedImage] : thirdPartyImage;
  if (image === undefined) throw new ChaosError('bug', `image '${mappedImage}' is not registered`);
  return image;
}
