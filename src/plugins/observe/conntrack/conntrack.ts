import { z } from 'zod';
import { unique } from '../../../base/collections/lists.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import type { ParamRejection } from '../../../input/scenario/rejection.ts';
import { eventSignal, createSignalBuilder } from '../signal-builder.ts';
import { validateNodeNames, listNodeNames } from '../topology-queries.ts';
import type { ObserverKind, SignalSpec } from '../observer.ts';
import { nameListParam, pollParam } from '../parameters.ts';
import { instancePath } from '../signal-path.ts';
import { describeSignals } from '../describe-signals.ts';

const schema = z.strictObject({
  pair: nameListParam.describe('two nodes whose kernel conntrack tables should contain the same sessions'),
  nodes: nameListParam.describe(
    'additional nodes to observe (default without `pair`: all nodes with the image chaos/firewall)',
  ),
  poll: pollParam('kernel'),
});

export type ConntrackParams = Readonly<z.output<typeof schema>>;

/**
 * Defines the `conntrack` observer, which tracks the connection tables of firewalls and compares those of a failover
 * pair.
 */
export const conntrack: ObserverKind<ConntrackParams> = {
  name: 'conntrack',
  about:
    'tracks the conntrack tables of firewalls, the synchronization lag within a pair, and the sessions that survive a failover',
  schema,
  example: 'state: { conntrack: { pair: [fw-a, fw-b] } }',
  title: 'Conntrack',
  ...describeSignals({
    sessions: { text: 'TCP sessions', better: 'higher' },
    survived: { text: 'sessions taken over', better: 'higher' },
    invalid: { text: 'invalid packets', better: 'lower' },
    missing: { text: 'unsynced sessions', better: 'lower' },
    lag: { text: 'sync lag', better: 'lower' },
    entries: { text: 'table entries', better: 'depends' },
  }),
  signals: (id, params, topology) => [
    ...getConntrackNodes(params, topology).flatMap((node) => [
      eventSignal.count(
        instancePath(`${id}.entries`, node),
        'entries',
        `number of conntrack entries on ${node}, including its own connections`,
      ),
      eventSignal.count(
        instancePath(`${id}.sessions`, node),
        'sessions',
        `number of established TCP connections between other hosts that ${node} tracks`,
      ),
      createSignalBuilder(params.poll).counter(
        instancePath(`${id}.invalid`, node),
        'packets',
        `number of packets that ${node} classified as invalid (neither part of a connection nor the start of one)`,
      ),
    ]),
    ...buildPairSignals(id, params),
  ],
  validate: (params, topology) =>
    validateNodeNames(params.nodes, topology, ['nodes']) ??
    validateNodeNames(params.pair, topology, ['pair']) ??
    validateNodeCount(params, topology),
  // Entries change with every connection, so only the first invalid packets and the first surviving session are listed.
  buildChain: (log) => [
    ...log.changes('invalid', ({ keys: [node], from }) =>
      from === 0 ? `${node} counted its first invalid packets` : undefined,
    ),
    ...log.changes('survived', ({ from }) =>
      from === 0 ? 'a session continued through the other firewall' : undefined,
    ),
  ],
  getKernelNodes: ({ pair = [], nodes = [] }) => ({ pair, nodes }),
  load: async () => (await import('./conntrack-runtime.ts')).startConntrack,
};

export function getConntrackNodes({ pair = [], nodes = [] }: ConntrackParams, topology: Topology): readonly string[] {
  const listed = unique([...pair, ...nodes]);
  return listed.length > 0 ? listed : listNodeNames(topology, ({ mappedImage }) => mappedImage === 'firewall');
}

function buildPairSignals(id: string, { pair, poll: pollNs }: ConntrackParams): readonly SignalSpec[] {
  if (pair === undefined) return [];
  return [
    eventSignal.count(`${id}.missing`, 'sessions', 'number of sessions that only one node of the pair has'),
    eventSignal.duration(
      `${id}.lag`,
      'how long the oldest missing session has been missing, updated when that ends or at the next poll; 0 if none is missing',
    ),
    createSignalBuilder(pollNs).counter(
      `${id}.survived`,
      'sessions',
      'number of sessions that both nodes of the pair have forwarded in both directions',
    ),
  ];
}

function validateNodeCount(params: ConntrackParams, topology: Topology): ParamRejection | undefined {
  const { pair } = params;
  if (pair !== undefined && (pair.length !== 2 || pair[0] === pair[1])) {
    return {
      path: ['pair'],
      message: `[${pair.join(', ')}] is not a valid pair`,
      expected: 'two different nodes',
    };
  }
  if (getConntrackNodes(params, topology).length > 0) return undefined;
  return { message: 'no node has the image chaos/firewall', expected: "'pair' or 'nodes'" };
}
