import { findLeftOutNodes } from '../clab/nodes/left-out-nodes.ts';
import type { Topology, TopologyNode } from '../../model/topology/topology.ts';
import type { ComposeProject, ComposeService } from './project.ts';
import { checkKeys } from './translate/check-keys.ts';
import { translateImage } from './translate/image.ts';
import { translateMounts } from './translate/mounts.ts';
import { translateNetworks } from './translate/networks.ts';
import { translateProcesses } from './translate/process.ts';
import { listReplicas } from './translate/replicas.ts';
import { Translation, type NodeFields, type TranslationOptions } from './translate/translation.ts';

/**
 * Translates a Compose project into a lab.
 * @throws ChaosError 'invalid' with the position of every problem
 */
export function translateProject(whole: ComposeProject, file: string, options: TranslationOptions = {}): Topology {
  const leftOut = findLeftOutNodes(options.without ?? [], Object.keys(whole.model.services));
  const project = removeServices(whole, leftOut);
  const translation = new Translation(project, options);
  checkKeys(translation);
  const replicas = listReplicas(translation);
  const { fields, nodes: addedNodes, ...networks } = translateNetworks(replicas, translation);
  const parts = [
    translateProcesses(replicas, translation),
    translateMounts(replicas, translation, options.hostFiles),
    fields,
  ];
  const nodes = replicas.map((replica) => {
    const base: TopologyNode = {
      name: replica.node,
      kind: 'linux',
      ...translateImage(replica, translation),
      mappedImage: '',
      foreign: {},
      binds: [],
      exec: [],
      env: {},
      labels: { ...replica.service.labels, service: replica.serviceName },
      sysctls: {},
      position: project.positionOf(replica.path, 'key'),
    };
    return parts.map((part) => part.get(replica.node)).reduce(addFields, base);
  });
  translation.throwIfRefused(file);
  const warnings = project.warnings.map(({ message, hint, position }) => ({
    key: position.file === file ? `line ${position.line}` : `${position.file}:${position.line}`,
    message: hint === undefined ? message : `${message}; ${hint}`,
    position,
  }));
  return {
    name: project.model.name,
    file,
    nodes: [...nodes, ...addedNodes],
    ...networks,
    ...(leftOut.size > 0 && { leftOut: [...leftOut] }),
    notHonoured: [...warnings, ...translation.notices],
  };
}

function addFields(node: TopologyNode, added: NodeFields = {}): TopologyNode {
  return {
    ...node,
    ...added,
    settings: { ...node.settings, ...added.settings },
    sysctls: { ...node.sysctls, ...added.sysctls },
  };
}

/** Removes services, and the dependencies on them. */
function removeServices(project: ComposeProject, names: ReadonlySet<string>): ComposeProject {
  if (names.size === 0) return project;
  const omit = <T>(entries: Readonly<Record<string, T>> = {}): [string, T][] =>
    Object.entries(entries).filter(([name]) => !names.has(name));
  const services = omit(project.model.services).map(([name, service]): [string, ComposeService] => [
    name,
    { ...service, depends_on: Object.fromEntries(omit(service.depends_on)) },
  ]);
  return {
    ...project,
    model: { ...project.model, services: Object.fromEntries(services) },
    positionOf: (path, part) => project.positionOf(path, part),
  };
}
