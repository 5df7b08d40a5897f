import type { Topology, TopologyNode } from '../../lab/topology.ts';
import type { ParamRejection } from '../../scenario/rejection.ts';
import { validateNodeNames } from '../topology-queries.ts';
import { runsFrr } from './frr-nodes.ts';

/** The routers whose daemons are asked: those that a scenario names, or all that run FRR or BIRD. */
export function getRouterNodes(
  listed: readonly string[] | undefined,
  topology: Topology,
): readonly string[] {
  return listed ?? topology.nodes.filter(isRouter).map(({ name }) => name);
}

/** What is wrong with the parameter `nodes` of an observer that asks FRR and BIRD. */
export function validateRouterNodes(
  listed: readonly string[] | undefined,
  topology: Topology,
): ParamRejection | undefined {
  if (getRouterNodes(listed, topology).length === 0) {
    return { message: 'no node in the lab runs FRR or BIRD' };
  }
  return validateNodeNames(listed, topology, ['nodes'], (node) =>
    isRouter(node)
      ? undefined
      : `'${node.name}' does not run FRR or BIRD (its image is '${node.image}')`,
  );
}

/** Nodes of the BIRD image, and others that get its package or its configuration. On a node with both, only FRR is observed. */
export function runsBird(node: TopologyNode): boolean {
  const isConfigured = node.binds.some(({ target }) => /\/etc\/bird(?:\/|\.conf$|$)/.test(target));
  const isInstalled =
    node.mappedImage === 'bird' || node.packages?.some((name) => /^bird[23]$/.test(name)) === true;
  return (isInstalled || isConfigured) && !runsFrr(node);
}

function isRouter(node: TopologyNode): boolean {
  return runsFrr(node) || runsBird(node);
}
