import { z } from 'zod';
import { frrNodes, refuseFrrNodes } from '../ask/frr-nodes.ts';
import { joinedPairs } from '../lab-view.ts';
import type { ObserverKind } from '../observer.ts';
import { names, poll } from '../parameters.ts';
import { LOGGED, pairSignals } from '../session-signals.ts';
import { shownOfNeighbours } from '../shown.ts';
import { isisChain } from './isis-chain.ts';

/** In order; 'none': the daemon has no such adjacency. */
export const ADJACENCY_STATES = ['none', 'initializing', 'up'] as const;
export type AdjacencyState = (typeof ADJACENCY_STATES)[number];

const schema = z.strictObject({
  nodes: names.describe('routers to observe (default: all nodes that run FRR)'),
  poll: poll('daemon'),
});

export type IsisParams = Readonly<z.output<typeof schema>>;

export const isis: ObserverKind<IsisParams> = {
  name: 'isis',
  about: 'tracks IS-IS adjacencies as the daemons at both ends report them',
  schema,
  example: 'core: { isis: {} }',
  better: { neighbors: 'higher', up: 'higher', flaps: 'lower', state: { good: ['up'] } },
  signals: (id, params, topology) => [
    {
      ...LOGGED,
      path: `${id}.neighbors`,
      valueType: 'count',
      unit: 'adjacencies',
      about:
        'number of adjacencies that are Up at both ends (at one end, if the neighbor is not observed); on a LAN, each level counts separately',
    },
    {
      ...LOGGED,
      path: `${id}.up`,
      valueType: 'boolean',
      about: 'all adjacencies are Up, including every adjacency that was Up earlier',
    },
    ...joinedPairs(frrNodes(params.nodes, topology), topology).flatMap((pair) =>
      pairSignals(id, pair, 'adjacency', ADJACENCY_STATES),
    ),
  ],
  shows: (id, params, topology) =>
    shownOfNeighbours(
      `${id}.state`,
      joinedPairs(frrNodes(params.nodes, topology), topology),
      ADJACENCY_STATES,
      { good: 'up', none: ['none'] },
    ),
  refuse: ({ nodes }, topology) => refuseFrrNodes(nodes, topology),
  chain: isisChain,
  load: async () => (await import('./isis-run.ts')).startIsis,
};
