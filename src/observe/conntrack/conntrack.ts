import { z } from 'zod';
import type { Topology } from '../../lab/topology.ts';
import type { Refusal } from '../../scenario/refusal.ts';
import { refuseNodes } from '../lab-view.ts';
import { EVENT_RESOLUTION_NS } from '../lateness.ts';
import type { ObserverKind, SignalSpec } from '../observer.ts';
import { names, poll } from '../parameters.ts';
import { instance } from '../signal-path.ts';
import { conntrackChain } from './conntrack-chain.ts';

const schema = z.strictObject({
  pair: names.describe('two nodes whose kernel conntrack tables should contain the same sessions'),
  nodes: names.describe(
    'additional nodes to observe (default without `pair`: all nodes with the image chaos/firewall)',
  ),
  poll: poll('kernel'),
});

export type ConntrackParams = Readonly<z.output<typeof schema>>;

export const conntrack: ObserverKind<ConntrackParams> = {
  name: 'conntrack',
  about:
    'tracks the conntrack tables of firewalls, the synchronization lag within a pair, and the sessions that survive a failover',
  schema,
  example: 'state: { conntrack: { pair: [fw-a, fw-b] } }',
  better: {
    sessions: 'higher',
    survived: 'higher',
    invalid: 'lower',
    missing: 'lower',
    lag: 'lower',
    entries: 'depends',
  },
  signals: (id, params, topology) => [
    ...trackingNodes(params, topology).flatMap((node) => [
      count(
        instance(`${id}.entries`, node),
        'entries',
        `number of conntrack entries on ${node}, including its own connections`,
      ),
      count(
        instance(`${id}.sessions`, node),
        'sessions',
        `number of established TCP connections between other hosts that ${node} tracks`,
      ),
      count(
        instance(`${id}.invalid`, node),
        'packets',
        `number of packets that ${node} classified as invalid (neither part of a connection nor the start of one), since the start`,
        params.poll,
      ),
    ]),
    ...pairSignals(id, params),
  ],
  refuse: (params, topology) =>
    refuseNodes(params.nodes, topology, ['nodes']) ??
    refuseNodes(params.pair, topology, ['pair']) ??
    refuseTooFew(params, topology),
  chain: conntrackChain,
  load: async () => (await import('./conntrack-run.ts')).startConntrack,
};

export function trackingNodes(
  { pair = [], nodes = [] }: ConntrackParams,
  topology: Topology,
): readonly string[] {
  const named = new Set([...pair, ...nodes]);
  if (named.size > 0) return [...named];
  return topology.nodes
    .filter(({ mappedImage }) => mappedImage === 'firewall')
    .map(({ name }) => name);
}

function pairSignals(id: string, { pair, poll: pollNs }: ConntrackParams): readonly SignalSpec[] {
  if (pair === undefined) return [];
  return [
    count(`${id}.missing`, 'sessions', 'number of sessions that only one node of the pair has'),
    {
      path: `${id}.lag`,
      valueType: 'duration',
      unit: 'ms',
      resolutionNs: EVENT_RESOLUTION_NS,
      about:
        'how long the oldest missing session has been missing, updated when that ends or at the next poll; 0 if none is missing',
    },
    count(
      `${id}.survived`,
      'sessions',
      'number of sessions that both nodes of the pair have forwarded in both directions, since the start',
      pollNs,
    ),
  ];
}

function count(
  path: string,
  unit: string,
  about: string,
  resolutionNs = EVENT_RESOLUTION_NS,
): SignalSpec {
  return { path, about, unit, valueType: 'count', resolutionNs };
}

function refuseTooFew(params: ConntrackParams, topology: Topology): Refusal | undefined {
  const { pair } = params;
  if (pair !== undefined && (pair.length !== 2 || pair[0] === pair[1])) {
    return {
      path: ['pair'],
      message: `[${pair.join(', ')}] is not a valid pair`,
      expected: 'two different nodes',
    };
  }
  if (trackingNodes(params, topology).length > 0) return undefined;
  return { message: 'no node has the image chaos/firewall', expected: "'pair' or 'nodes'" };
}
