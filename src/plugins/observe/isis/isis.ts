import { z } from 'zod';
import { getFrrNodes, runsFrr } from '../clients/frr/frr-nodes.ts';
import { validateRouterNodes } from '../clients/router-nodes.ts';
import { routingSignal } from '../signal-builder.ts';
import { findConnectedPairs } from '../topology-queries.ts';
import type { ObserverKind } from '../observer.ts';
import { nameListParam, pollParam } from '../parameters.ts';
import { buildSessionPairSignals, NEIGHBOR_DOWN_ALIASES } from '../session-signals.ts';
import { toNeighborDiagramSignals } from '../diagram-signals.ts';
import { neighborChain } from '../neighbor-chain.ts';
import { getRouterKernelNodes } from '../clients/router-nodes.ts';
import { describeSignals } from '../describe-signals.ts';

/** The states in order. An adjacency that the daemon does not list is 'down'. */
export const ADJACENCY_STATES = ['down', 'initializing', 'up'] as const;
export type AdjacencyState = (typeof ADJACENCY_STATES)[number];

const schema = z.strictObject({
  nodes: nameListParam.describe('routers to observe (default: all nodes that run FRR)'),
  poll: pollParam('daemon'),
});

export type IsisParams = Readonly<z.output<typeof schema>>;

/** Defines the `isis` observer, which tracks the IS-IS adjacencies of FRR routers. */
export const isis: ObserverKind<IsisParams> = {
  name: 'isis',
  about: 'tracks IS-IS adjacencies as the daemons at both ends report them',
  schema,
  example: 'core: { isis: {} }',
  title: 'IS-IS',
  ...describeSignals({
    neighbors: { text: 'adjacencies up', better: 'higher' },
    up: { text: 'all adjacencies', true: 'all up', false: 'not all up', better: 'higher' },
    flaps: { text: 'adjacency losses', better: 'lower' },
    state: { text: 'adjacency state', better: { good: ['up'] } },
  }),
  signals: (id, params, topology) => [
    routingSignal.count(
      `${id}.neighbors`,
      'adjacencies',
      'number of adjacencies that are Up at both ends (at one end, if the neighbor is not observed); on a LAN, each level counts separately',
    ),
    routingSignal.boolean(`${id}.up`, 'all adjacencies are Up, including every adjacency that was Up earlier'),
    ...findConnectedPairs(getFrrNodes(params.nodes, topology), topology).flatMap((pair) =>
      buildSessionPairSignals(id, pair, 'adjacency', ADJACENCY_STATES, NEIGHBOR_DOWN_ALIASES),
    ),
  ],
  getDiagramSignals: (id, params, topology) =>
    toNeighborDiagramSignals(
      `${id}.state`,
      findConnectedPairs(getFrrNodes(params.nodes, topology), topology),
      ADJACENCY_STATES,
      ['down'],
    ),
  validate: ({ nodes }, topology) => validateRouterNodes(nodes, topology, runsFrr, 'FRR'),
  buildChain: (log) => neighborChain(log, 'isis'),
  getKernelNodes: getRouterKernelNodes,
  load: async () => (await import('./isis-runtime.ts')).startIsis,
};
