import { z } from 'zod';
import { getSoftwareName, recognizeStore } from '../../../model/topology/container/container-software.ts';
import type { Topology, TopologyNode } from '../../../model/topology/topology.ts';
import { createSignalBuilder } from '../signal-builder.ts';
import { validateNodeNames, listNodeNames } from '../topology-queries.ts';
import type { ObserverKind } from '../observer.ts';
import { validateSingleCluster } from '../clients/cluster-membership.ts';
import { nameListParam, pollParam } from '../parameters.ts';
import { toNodeDiagramSignals } from '../diagram-signals.ts';
import { instancePath } from '../signal-path.ts';
import { replicationChain } from './replication-chain.ts';

/** The role that a server reports. 'down' means that it is not running or not accepting clients. */
const SERVER_ROLES = ['primary', 'replica', 'down'] as const;
export type ServerRole = (typeof SERVER_ROLES)[number];

/** The images whose daemons this observer can query. */
const REPLICATING_IMAGES = ['postgres', 'redis'] as const;
export type ReplicatingImage = (typeof REPLICATING_IMAGES)[number];

const schema = z.strictObject({
  nodes: nameListParam.describe('servers of one database (default: all nodes that run PostgreSQL or Redis)'),
  poll: pollParam('server'),
});

export type ReplicationParams = Readonly<z.output<typeof schema>>;

/** Observes replication roles and lag. Each server is queried from inside its node. */
export const replication: ObserverKind<ReplicationParams> = {
  name: 'replication',
  about: 'tracks the primaries and replicas of a database: their roles, replication lag and diverged histories',
  schema,
  example: 'copies: { replication: { poll: 500ms } }',
  preferences: {
    'in-sync': 'higher',
    diverged: 'lower',
    lag: 'lower',
    behind: 'lower',
    parted: 'lower',
    primaries: 'one',
    primary: { bad: ['none'] },
    role: 'depends',
    timeline: 'depends',
  },
  signals(id, params, topology) {
    const polledSignal = createSignalBuilder(params.poll);
    const servers = getServerNodes(params, topology);
    return [
      polledSignal.count(
        `${id}.primaries`,
        'servers',
        'number of servers with the primary role, plus writable replicas; more than 1 means split brain. A primary counts even if it rejects writes, so test writes with a `ledger` or `command` probe',
      ),
      polledSignal.state(
        `${id}.primary`,
        [...servers, 'none'],
        "the primary on the latest timeline; 'none' if no server has the primary role",
      ),
      polledSignal.boolean(
        `${id}.in-sync`,
        'exactly one server has the primary role, and the other servers have all the data that it had at the previous poll',
      ),
      polledSignal.count(
        `${id}.diverged`,
        'servers',
        'number of servers with writes that the primary does not have and will never receive',
      ),
      ...servers.flatMap((node) => [
        polledSignal.state(instancePath(`${id}.role`, node), SERVER_ROLES, `the role that ${node} reports`),
        polledSignal.duration(
          instancePath(`${id}.lag`, node),
          `replication lag of ${node}: the age of the oldest data on the primary that it does not have yet`,
        ),
        polledSignal.count(
          instancePath(`${id}.behind`, node),
          'bytes',
          `amount of data that the primary has written and ${node} does not have yet`,
        ),
        polledSignal.count(
          instancePath(`${id}.parted`, node),
          'bytes',
          `amount of data that ${node} has written since its history diverged from the primary`,
        ),
      ]),
      ...servers
        .filter((node) => hasNumberedTimelines(node, topology))
        .map((node) =>
          polledSignal.count(
            instancePath(`${id}.timeline`, node),
            'timelines',
            `the timeline that ${node} writes or follows; each promotion starts a new timeline`,
          ),
        ),
    ];
  },
  getDiagramSignals: (id, params, topology) =>
    toNodeDiagramSignals(
      `${id}.role`,
      getServerNodes(params, topology),
      {
        primary: { say: 'primary', look: 'lead' },
        down: { say: 'no response', look: 'bad' },
      },
      id,
    ),
  validate(params, topology) {
    const images = REPLICATING_IMAGES.join(', ');
    const rejection = validateNodeNames(params.nodes, topology, ['nodes'], (node) =>
      getReplicatingImage(node) === undefined
        ? `'${node.name}' does not run any of ${images} (its image is '${node.image}')`
        : undefined,
    );
    if (rejection !== undefined) return rejection;
    const servers = getServerNodes(params, topology);
    if (servers.length === 0) return { message: `no node in the lab runs any of ${images}` };
    return validateSingleCluster(topology.nodes.filter(({ name }) => servers.includes(name)));
  },
  buildChain: replicationChain,
  getKernelNodes: ({ nodes = [] }) => ({ nodes }),
  load: async () => (await import('./replication-runtime.ts')).startReplication,
};

export function getServerNodes(params: ReplicationParams, topology: Topology): readonly string[] {
  return params.nodes ?? listNodeNames(topology, (node) => getReplicatingImage(node) !== undefined);
}

/**
 * Returns whether a node has a `timeline` signal. PostgreSQL numbers its timelines, but Redis has only opaque
 * replication IDs.
 */
function hasNumberedTimelines(name: string, { nodes }: Topology): boolean {
  return !nodes.some((node) => node.name === name && getSoftwareName(node) === 'redis');
}

export function getReplicatingImage(node: TopologyNode): ReplicatingImage | undefined {
  // The node runs only a sentinel.
  if (node.env['REDIS_SERVER'] === 'off' || recognizeStore(node) === 'sentinel') return undefined;
  return REPLICATING_IMAGES.find((name) => name === getSoftwareName(node));
}
