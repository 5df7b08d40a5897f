import { z } from 'zod';
import { getRouterNodes, validateRouterNodes } from '../clients/router-nodes.ts';
import { findConnectedPairs } from '../topology-queries.ts';
import type { ObserverKind, SignalSpec } from '../observer.ts';
import { nameListParam, pollParam } from '../parameters.ts';
import { ROUTING_LOG_SIGNAL } from '../session-signals.ts';
import { toNeighborDiagramSignals } from '../diagram-signals.ts';
import { instancePath } from '../signal-path.ts';
import { ospfChain } from './ospf-chain.ts';

/** The neighbor states of RFC 2328 10.1, in order. 'none' means that the daemon has no such neighbor. */
export const OSPF_NEIGHBOR_STATES = [
  'none',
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
  signals(id, params, topology) {
    const specs: SignalSpec[] = [
      {
        ...ROUTING_LOG_SIGNAL,
        path: `${id}.neighbors`,
        valueType: 'count',
        unit: 'adjacencies',
        about: 'number of adjacencies that are Full at both ends (at one end, if the neighbor is not observed)',
      },
      {
        ...ROUTING_LOG_SIGNAL,
        path: `${id}.full`,
        valueType: 'boolean',
        about: 'all adjacencies that are announced in hellos, or that were Full earlier, are Full',
      },
    ];
    for (const [from, to] of findConnectedPairs(getRouterNodes(params.nodes, topology), topology)) {
      const path = instancePath(`${id}.state`, from, to);
      const about = `state of neighbor ${to} on ${from}`;
      specs.push({
        ...ROUTING_LOG_SIGNAL,
        path,
        valueType: 'state',
        states: OSPF_NEIGHBOR_STATES,
        about,
      });
      specs.push({
        path: instancePath(`${id}.hello-gap`, from, to),
        about: `time between the last two hellos from ${to} that reached ${from}; it keeps growing while no hello arrives`,
        valueType: 'duration',
        unit: 'ms',
        resolutionNs: 1_000_000,
      });
    }
    return specs;
  },
  getDiagramSignals: (id, params, topology) =>
    toNeighborDiagramSignals(
      `${id}.state`,
      findConnectedPairs(getRouterNodes(params.nodes, topology), topology),
      OSPF_NEIGHBOR_STATES,
      { good: 'full', none: ['none', 'down'] },
    ),
  validate: ({ nodes }, topology) => validateRouterNodes(nodes, topology),
  buildChain: ospfChain,
  load: async () => (await import('./ospf-runtime.ts')).startOspf,
};
