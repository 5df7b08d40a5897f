import type { Topology, TopologyNode } from '../../lab/topology.ts';
import type { ParamRejection } from '../../scenario/rejection.ts';
import { validateNodeNames } from '../topology-queries.ts';

/** The routers whose daemons are asked: those that a scenario names, or all that run FRR. */
export function getFrrNodes(
  listed: readonly string[] | undefined,
  topology: Topology,
): readonly string[] {
  return listed ?? topology.nodes.filter(runsFrr).map(({ name }) => name);
}

/** What is wrong with the parameter `nodes` of an observer that asks FRR. */
export function validateFrrNodes(
  listed: readonly string[] | undefined,
  topology: Topology,
): ParamRejection | undefined {
  if (getFrrNodes(listed, topology).length === 0) return { message: 'no node in the lab runs FRR' };
  return validateNodeNames(listed, topology, ['nodes'], (node) =>
    runsFrr(node) ? undefined : `'${node.name}' does not run FRR (its image is '${node.image}')`,
  );
}

/** Nodes of the FRR image, and other nodes (firewalls, say) that get its package or its configuration. */
export function runsFrr({ mappedImage, packages = [], binds }: TopologyNode): boolean {
  const isConfigured = binds.some(({ target }) => /^\/etc\/frr(?:\/|$)/.test(target));
  return mappedImage === 'frr' || isConfigured || packages.includes('frr');
}
