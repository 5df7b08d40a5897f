import type { Topology, TopologyNode } from '../../lab/topology.ts';
import type { ParamRejection } from '../../scenario/rejection.ts';
import { validateNodeNames, listNodeNames } from '../topology-queries.ts';
import { runsFrr } from './frr-nodes.ts';

/** Returns the routers to query: those that the scenario lists, or else all that run FRR or BIRD. */
export function getRouterNodes(explicitNodes: readonly string[] | undefined, topology: Topology): readonly string[] {
  return explicitNodes ?? listNodeNames(topology, isRouter);
}

/** Validates the `nodes` parameter of an observer that queries FRR and BIRD. */
export function validateRouterNodes(
  explicitNodes: readonly string[] | undefined,
  topology: Topology,
): ParamRejection | undefined {
  if (getRouterNodes(explicitNodes, topology).length === 0) return { message: 'no node in the lab runs FRR or BIRD' };
  return validateNodeNames(explicitNodes, topology, ['nodes'], (node) =>
    isRouter(node) ? undefined : `'${node.name}' does not run FRR or BIRD (its image is '${node.image}')`,
  );
}

/**
 * Returns whether a node uses the BIRD image, or has the BIRD package or configuration. If it also runs FRR, only FRR
 * is observed.
 */
export function runsBird(node: TopologyNode): boolean {
  const isConfigured = node.binds.some(({ target }) => /\/etc\/bird(?:\/|\.conf$|$)/.test(target));
  const isInstalled = node.mappedImage === 'bird' || node.packages?.some((name) => /^bird[23]$/.test(name)) === true;
  return (isInstalled || isConfigured) && !runsFrr(node);
}

function isRouter(node: TopologyNode): boolean {
  return runsFrr(node) || runsBird(node);
}
