import { z } from 'zod';
import type { Topology, TopologyNode } from '../../../model/topology/topology.ts';
import { isRouter, validateRouterNodes } from '../clients/router-nodes.ts';
import { routingSignal, createSignalBuilder } from '../signal-builder.ts';
import { findConnectedPairs, listNodeNames } from '../topology-queries.ts';
import type { ObserverKind } from '../observer.ts';
import { nameListParam, pollParam } from '../parameters.ts';
import { toNeighborDiagramSignals } from '../diagram-signals.ts';
import { instancePath } from '../signal-path.ts';
import { NEIGHBOR_DOWN_ALIASES } from '../session-signals.ts';
import { explainHiddenState, isVendor, markUnobservable } from '../vendor-nodes.ts';
import { describeSignals } from '../describe-signals.ts';
import { neighborChain } from '../neighbor-chain.ts';

/** The neighbor states of RFC 2328 10.1, in order. A neighbor that the daemon does not list is 'down'. */
export const OSPF_NEIGHBOR_STATES = [
  'down',
  'attempt',
  'init',
  'two-way',
  'exstart',
  'exchange',
  'loading',
  'full',
] as const;
export type OspfNeighborState = (typeof OSPF_NEIGHBOR_STATES)[number];

/** The time between hellos is measured from the timestamps of captured frames. */
const HELLO_GAP_RESOLUTION_NS = 1_000_000;

const schema = z.strictObject({
  nodes: nameListParam.describe('routers to observe (default: all vendor nodes and nodes that run FRR or BIRD)'),
  version: z
    .union([z.literal(2), z.literal(3)], 'expected 2 or 3')
    .default(2)
    .describe('OSPF version: 2 (default), or 3 for IPv6'),
  poll: pollParam('daemon'),
});

export type OspfParams = Readonly<z.output<typeof schema>>;

/**
 * Defines the `ospf` observer. It tracks neighbors through each daemon's live log, and captures hello packets on the
 * links.
 */
export const ospf: ObserverKind<OspfParams> = {
  name: 'ospf',
  about: 'tracks OSPF adjacencies as the daemons report them, and hello packets on the links',
  schema,
  example: 'core: { ospf: { poll: 1s } }',
  title: 'OSPF',
  ...describeSignals({
    neighbors: { text: 'adjacency count', better: 'higher' },
    full: { text: 'full adjacencies', true: 'all full', false: 'not all full', better: 'higher' },
    'hello-gap': { text: 'time between hellos', better: 'lower' },
    state: { text: 'neighbor state', better: { good: ['full'] } },
  }),
  signals(id, params, topology) {
    const nodes = getOspfNodes(params, topology);
    const closedNodes = listClosedRouters(params, topology);
    const explain = (names: readonly string[]): string | undefined =>
      explainHiddenState(names, topology, `use ${id}.hello-gap, or the state that an FRR or BIRD neighbor reports`);
    return [
      ...markUnobservable(explain(closedNodes), [
        routingSignal.count(
          `${id}.neighbors`,
          'adjacencies',
          'number of adjacencies that are Full at both ends (at one end, if the neighbor is not observed)',
        ),
        routingSignal.boolean(
          `${id}.full`,
          'all adjacencies that are announced in hellos, or that were Full earlier, are Full',
        ),
      ]),
      ...findConnectedPairs(nodes, topology).flatMap(([from, to]) => [
        ...markUnobservable(explain(closedNodes.includes(from) ? [from] : []), [
          routingSignal.state(
            instancePath(`${id}.state`, from, to),
            OSPF_NEIGHBOR_STATES,
            `state of neighbor ${to} on ${from}`,
            NEIGHBOR_DOWN_ALIASES,
          ),
        ]),
        createSignalBuilder(HELLO_GAP_RESOLUTION_NS).duration(
          instancePath(`${id}.hello-gap`, from, to),
          `time between the last two hellos from ${to} that reached ${from}; it keeps growing while no hello arrives`,
        ),
      ]),
    ];
  },
  getDiagramSignals: (id, params, topology) =>
    toNeighborDiagramSignals(
      `${id}.state`,
      findConnectedPairs(getOspfNodes(params, topology), topology),
      OSPF_NEIGHBOR_STATES,
      ['down'],
    ),
  validate: ({ nodes }, topology) => validateRouterNodes(nodes, topology, isOspfNode),
  buildChain(log, { version }) {
    const protocol = version === 3 ? 'OSPFv3' : 'OSPF';
    return [
      ...log.losses('ospf', (summary) => {
        const [, frameProtocol, router = ''] = /(\S+) hello of (\S+)/u.exec(summary) ?? [];
        return frameProtocol === protocol ? `${protocol} hellos from router ID ${router}` : undefined;
      }),
      ...neighborChain(log, version === 3 ? 'ospf6' : 'ospf'),
    ];
  },
  getKernelNodes: () => ({}),
  load: async () => (await import('./ospf-runtime.ts')).startOspf,
};

export function getOspfNodes({ nodes }: OspfParams, topology: Topology): readonly string[] {
  return nodes ?? listNodeNames(topology, isOspfNode);
}

/** Returns the observed vendor nodes whose daemon chaos cannot query. Only their hellos are observed. */
export function listClosedRouters({ nodes }: OspfParams, topology: Topology): readonly string[] {
  return listNodeNames(topology, (node) => isVendor(node) && !isRouter(node) && nodes?.includes(node.name) !== false);
}

function isOspfNode(node: TopologyNode): boolean {
  return isRouter(node) || isVendor(node);
}
