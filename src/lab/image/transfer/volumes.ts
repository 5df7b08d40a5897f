import { posix } from 'node:path';
import type { IgnoredSetting, Topology, TopologyNode } from '../../../model/topology/topology.ts';
import { isAtOrBelow, listVolumePaths } from '../../../model/service/disks.ts';
import { findNodeImage } from './image-pin.ts';
import type { ImageManifest } from '../../../model/topology/image-manifest.ts';

/** Adds the volumes of pulled images to the nodes, with a notice for each volume that chaos cannot mount as declared. */
export function withImageVolumes(topology: Topology, manifests: readonly ImageManifest[]): Topology {
  const notices: IgnoredSetting[] = [];
  const outdatedImages = new Set<ImageManifest>();
  const nodes = topology.nodes.map((node): TopologyNode => {
    const manifest = node.foreign && findNodeImage(manifests, node);
    if (manifest === undefined) return node;
    if (manifest.config.volumes === undefined && !outdatedImages.has(manifest)) {
      outdatedImages.add(manifest);
      const message = `an older version of chaos stored ${node.image} without its VOLUME, STOPSIGNAL and HEALTHCHECK, so they have no effect; pull or import the image again`;
      notices.push({ node: node.name, key: 'image', message, position: node.position });
    }
    const volumes = listVolumePaths(node, manifest.config.volumes);
    notices.push(...findHiddenTmpfs(node, volumes));
    return volumes.length === 0 ? node : { ...node, volumes };
  });
  return { ...topology, nodes, notHonoured: [...topology.notHonoured, ...notices] };
}

function findHiddenTmpfs({ name, settings, position }: TopologyNode, volumes: readonly string[]): IgnoredSetting[] {
  return Object.keys(settings?.tmpfs ?? {}).flatMap((path): IgnoredSetting[] => {
    const volume = volumes.find((each) => isAtOrBelow(posix.resolve('/', path), each));
    if (volume === undefined) return [];
    const message = `the image's volume ${volume} hides the tmpfs ${path}, whose files would survive a power-off; remove the tmpfs, or use it for all of ${volume}`;
    return [{ node: name, key: 'tmpfs', message, driver: 'netns', otherLab: true, position }];
  });
}
