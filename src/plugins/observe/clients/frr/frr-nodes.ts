import type { Topology, TopologyNode } from '../../../../model/topology/topology.ts';
import type { ParamRejection } from '../../../../input/scenario/rejection.ts';
import { validateNodeNames, listNodeNames } from '../../topology-queries.ts';

/** Returns the routers to query: those that the scenario lists, or else all that run FRR. */
export function getFrrNodes(explicitNodes: readonly string[] | undefined, topology: Topology): readonly string[] {
  return explicitNodes ?? listNodeNames(topology, runsFrr);
}

/** Validates the `nodes` parameter of an observer that queries FRR. */
export function validateFrrNodes(
  explicitNodes: readonly string[] | undefined,
  topology: Topology,
): ParamRejection | undefined {
  if (getFrrNodes(explicitNodes, topology).length === 0) return { message: 'no node in the lab runs FRR' };
  return validateNodeNames(explicitNodes, topology, ['nodes'], (node) =>
    runsFrr(node) ? undefined : `'${node.name}' does not run FRR (its image is '${node.image}')`,
  );
}

/** Returns whether a node uses the FRR image, or has the FRR package or configuration (a firewall, for example). */
export function runsFrr({ mappedImage, packages = [], binds, vendor }: TopologyNode): boolean {
  if (vendor === 'vm') return false;
  const isConfigured = binds.some(({ target }) => /^\/etc\/frr(?:\/|$)/.test(target));
  return mappedImage === 'frr' || isConfigured || packages.includes('frr');
}
