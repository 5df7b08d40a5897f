import type { Topology, TopologyNode } from '../topology.ts';
import type { ComposeProject } from './project.ts';
import { translateImage } from './translate/image.ts';
import { translateMounts } from './translate/mounts.ts';
import { translateNetworks } from './translate/networks.ts';
import { translateProcesses } from './translate/process.ts';
import { Translation, type ServiceReplica } from './translate/translation.ts';

/**
 * Translates a Compose project into a lab.
 * @throws ChaosError 'invalid' with the position of every problem
 */
export function translateProject(project: ComposeProject, file: string): Topology {
  const translation = new Translation(project);
  const replicas = Object.entries(project.model.services).map(([serviceName, service]): ServiceReplica => {
    const containerName = service.container_name ?? `${project.model.name}-${serviceName}-1`;
    return { node: serviceName, serviceName, service, path: ['services', serviceName], containerName };
  });
  const { fields, nodes: addedNodes, ...networks } = translateNetworks(replicas, translation);
  const parts = [translateProcesses(replicas, translation), translateMounts(replicas, translation), fields];
  const nodes = replicas.map((replica): TopologyNode => {
    const base: TopologyNode = {
      name: replica.node,
      kind: 'linux',
      ...translateImage(replica, translation),
      mappedImage: '',
      foreign: {},
      binds: [],
      exec: [],
      env: {},
      labels: { service: replica.serviceName },
      sysctls: {},
      position: project.positionOf(replica.path, 'key'),
    };
    return parts.reduce((node, part) => {
      const added = part.get(replica.node);
      const [settings, sysctls] = [
        { ...node.settings, ...added?.settings },
        { ...node.sysctls, ...added?.sysctls },
      ];
      return { ...node, ...added, settings, sysctls };
    }, base);
  });
  translation.throwIfRefused(file);
  return {
    name: project.model.name,
    file,
    nodes: [...nodes, ...addedNodes],
    ...networks,
    notHonoured: translation.notices,
  };
}
