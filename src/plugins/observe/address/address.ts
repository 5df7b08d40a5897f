import { z } from 'zod';
import type { Topology } from '../../../model/topology/topology.ts';
import { createHolderSignal, eventSignal } from '../signal-builder.ts';
import { validateNodeNames, listNodeNames } from '../topology-queries.ts';
import type { ObserverKind } from '../observer.ts';
import { nameListParam } from '../parameters.ts';
import { toNodeDiagramSignals } from '../diagram-signals.ts';
import { instancePath } from '../signal-path.ts';
import { describeSignals } from '../describe-signals.ts';

const schema = z.strictObject({
  address: z.union([z.ipv4(), z.ipv6()]).describe('IP address, without a prefix length'),
  nodes: nameListParam.describe(
    'nodes to observe, counted together (default: all nodes, counted separately for each network). LANs are separate networks if no bridge or tunnel joins them. All VLANs of a LAN count as one network',
  ),
});

export type AddressParams = Readonly<z.output<typeof schema>>;

/** Observes a floating address, which a cluster manager, keepalived or an operator may move. */
export const address: ObserverKind<AddressParams> = {
  name: 'address',
  about: 'tracks which nodes hold an IP address, regardless of which program assigned it',
  schema,
  example: 'floating: { address: { address: 10.0.10.100 } }',
  title: 'IP address',
  ...describeSignals({
    holders: { text: 'nodes that have it', better: 'one' },
    holder: { text: 'node that has it', better: { bad: ['none', 'several'] } },
    holds: { text: 'assignment', true: 'assigned', false: 'not assigned', better: 'depends' },
  }),
  signals(id, params, topology) {
    const nodes = getAddressNodes(params, topology);
    const scope = params.nodes === undefined ? ', in the network with the most holders' : '';
    return [
      eventSignal.count(
        `${id}.holders`,
        'nodes',
        `number of nodes that have ${params.address} on an interface that is up and has carrier${scope}`,
        nodes.length,
      ),
      createHolderSignal(`${id}.holder`, nodes, `the node that has ${params.address}`),
      ...nodes.map((node) => eventSignal.boolean(instancePath(`${id}.holds`, node), `${node} has ${params.address}`)),
    ];
  },
  getDiagramSignals: (id, params, topology) =>
    toNodeDiagramSignals(
      `${id}.holds`,
      getAddressNodes(params, topology),
      { true: { say: `has ${params.address}`, look: 'lead' } },
      id,
    ),
  validate: ({ nodes }, topology) => validateNodeNames(nodes, topology, ['nodes']),
  buildChain: (log, { address }) =>
    log.changes('holds', ({ keys: [node], to }) => `${node} ${to === true ? 'acquired' : 'released'} ${address}`),
  getKernelNodes: (params, topology) => ({ nodes: getAddressNodes(params, topology) }),
  load: async () => (await import('./address-runtime.ts')).startAddress,
};

export function getAddressNodes({ nodes }: AddressParams, topology: Topology): readonly string[] {
  return nodes ?? listNodeNames(topology);
}
