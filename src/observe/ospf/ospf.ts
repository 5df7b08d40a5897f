import { z } from 'zod';
import { getRouterNodes, validateRouterNodes } from '../clients/router-nodes.ts';
import { routingSignal, createSignalBuilder } from '../signal-builder.ts';
import { findConnectedPairs } from '../topology-queries.ts';
import type { ObserverKind } from '../observer.ts';
import { nameListParam, pollParam } from '../parameters.ts';
import { toNeighborDiagramSignals } from '../diagram-signals.ts';
import { instancePath } from '../signal-path.ts';
import { ospfChain } from './ospf-chain.ts';
import { NEIGHBOR_DOWN_ALIASES } from '../session-signals.ts';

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
  nodes: nameListParam.describe('routers to observe (default: all nodes that run FRR or BIRD)'),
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
  preferences: { neighbors: 'higher', full: 'higher', 'hello-gap': 'lower', state: { good: ['full'] } },
  signals: (id, params, topology) => [
    routingSignal.count(
      `${id}.neighbors`,
      'adjacencies',
      'number of adjacencies that are Full at both ends (at one end, if the neighbor is not observed)',
    ),
    routingSignal.boolean(
      `${id}.full`,
      'all adjacencies that are announced in hellos, or that were Full earlier, are Full',
    ),
    ...findConnectedPairs(getRouterNodes(params.nodes, topology), topology).flatMap(([from, to]) => [
      routingSignal.state(
        instancePath(`${id}.state`, from, to),
        OSPF_NEIGHBOR_STATES,
        `state of neighbor ${to} on ${from}`,
        NEIGHBOR_DOWN_ALIASES,
      ),
      createSignalBuilder(HELLO_GAP_RESOLUTION_NS).duration(
        instancePath(`${id}.hello-gap`, from, to),
        `time between the last two hellos from ${to} that reached ${from}; it keeps growing while no hello arrives`,
      ),
    ]),
  ],
  getDiagramSignals: (id, params, topology) =>
    toNeighborDiagramSignals(
      `${id}.state`,
      findConnectedPairs(getRouterNodes(params.nodes, topology), topology),
      OSPF_NEIGHBOR_STATES,
      { upState: 'full', downStates: ['down'] },
    ),
  validate: ({ nodes }, topology) => validateRouterNodes(nodes, topology),
  buildChain: ospfChain,
  load: async () => (await import('./ospf-runtime.ts')).startOspf,
};
