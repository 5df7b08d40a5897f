import type { FaultKind } from '../../../plugins/fault/fault.ts';
import type { FaultTarget } from '../../../plugins/fault/planned-fault.ts';
import { endpointName, type Topology } from '../../../model/topology/topology.ts';

/** Returns the reasons why a fault would not do what it says on the vendor nodes that it affects. */
export function findVendorProblems(
  { vendorSupport = 'none', dropsCarrier }: FaultKind<unknown>,
  { nodes = [], endpoints, directions }: FaultTarget,
  topology: Topology,
): readonly string[] {
  if (vendorSupport === 'all') return [];
  // Both ends of a link take part in a fault on one end.
  const links = topology.links.filter(
    ({ id, a, b }) =>
      directions.some(({ link }) => link === id) || [a, b].some((end) => endpoints.includes(endpointName(end))),
  );
  const affected = new Set([...nodes, ...links.flatMap(({ a, b }) => [a.node, b.node])]);
  return topology.nodes.flatMap(({ name, vendor }) => {
    if (!affected.has(name) || vendor === undefined) return [];
    if (vendorSupport === 'none') {
      return `would act on the container '${name}', not on the vendor's system in it (use exec to run the vendor's CLI)`;
    }
    if (vendor === 'container') return [];
    return dropsCarrier === true
      ? `would not reach '${name}', because a VM does not see the interfaces of its container (use carrier-loss instead)`
      : `would act on the container '${name}', not on the VM in it (use node-pause, or exec to run the vendor's CLI)`;
  });
}
