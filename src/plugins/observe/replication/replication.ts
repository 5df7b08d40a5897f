import { z } from 'zod';
import { getSoftwareName, recognizeStore } from '../../../model/topology/container/container-software.ts';
import type { Topology, TopologyNode } from '../../../model/topology/topology.ts';
import { listNodeNames } from '../topology-queries.ts';
import type { ObserverKind } from '../observer.ts';
import { validateMemberNodes, validateSingleCluster } from '../clients/cluster-membership.ts';
import { loginParam, nameListParam, pollParam, tlsParam } from '../parameters.ts';
import { toNodeDiagramSignals } from '../diagram-signals.ts';
import { listReplicationSignals } from './replication-signals.ts';
import { describeSignals } from '../describe-signals.ts';

/** The images whose daemons this observer can query. */
const REPLICATING_IMAGES = ['postgres', 'redis'] as const;
export type ReplicatingImage = (typeof REPLICATING_IMAGES)[number];
const SUPPORTED_PROGRAMS = 'PostgreSQL, Redis or Valkey';

const schema = z.strictObject({
  nodes: nameListParam.describe('servers of one database (default: all nodes that run PostgreSQL, Redis or Valkey)'),
  poll: pollParam('server'),
  login: loginParam,
  tls: tlsParam,
});

export type ReplicationParams = Readonly<z.output<typeof schema>>;

/** Observes replication roles and lag. Each server is queried from inside its node. */
export const replication: ObserverKind<ReplicationParams> = {
  name: 'replication',
  about: 'tracks the primaries and replicas of a database: their roles, replication lag and diverged histories',
  schema,
  example: 'copies: { replication: { poll: 500ms } }',
  title: 'Replication',
  ...describeSignals({
    'in-sync': { text: 'replicas', true: 'in sync', false: 'out of sync', better: 'higher' },
    diverged: { text: 'diverged servers', better: 'lower' },
    lag: { text: 'lag', better: 'lower' },
    behind: { text: 'missing data', better: 'lower' },
    parted: { text: 'diverged data', better: 'lower' },
    primaries: { text: 'primaries', better: 'one' },
    primary: { text: 'current primary', better: { bad: ['none'] } },
    role: { text: 'server role', better: 'depends' },
    timeline: { text: 'timeline ID', better: 'depends' },
  }),
  signals: (id, params, topology) =>
    listReplicationSignals(id, params.poll, getServerNodes(params, topology), topology),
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
    const rejection = validateMemberNodes(params.nodes, topology, SUPPORTED_PROGRAMS, getReplicatingImage);
    if (rejection !== undefined) return rejection;
    const servers = getServerNodes(params, topology);
    if (servers.length === 0) {
      return {
        message: `no node in the lab runs ${SUPPORTED_PROGRAMS}`,
        hint: "if a script or an image starts the servers, list them in 'nodes'",
      };
    }
    return validateSingleCluster(topology.nodes.filter(({ name }) => servers.includes(name)));
  },
  buildChain: (log) => [
    ...log.changes('role', ({ keys: [node], from, to }) => `${node} changed from ${from} to ${to}`),
    ...log.changes('parted', ({ keys: [node], from }) =>
      from === 0 ? `${node} had writes that are not in the primary's history` : undefined,
    ),
  ],
  getKernelNodes: ({ nodes = [] }) => ({ nodes }),
  load: async () => (await import('./replication-runtime.ts')).startReplication,
};

export function getServerNodes(params: ReplicationParams, topology: Topology): readonly string[] {
  return params.nodes ?? listNodeNames(topology, isEvidentServer);
}

/** Returns true if the lab file shows that the node is a server, so that a scenario need not list it. */
function isEvidentServer(node: TopologyNode): boolean {
  return getReplicatingImage(node) !== undefined && (node.foreign === undefined || recognizeStore(node) !== undefined);
}

export function getReplicatingImage(node: TopologyNode): ReplicatingImage | undefined {
  // The node runs only a sentinel.
  if (node.env['REDIS_SERVER'] === 'off' || recognizeStore(node) === 'sentinel') return undefined;
  return REPLICATING_IMAGES.find((name) => name === getSoftwareName(node));
}
