import { z } from 'zod';
import { splitAndTrim } from '../../../base/text/split-and-trim.ts';
import {
  getSoftwareName,
  hasGaleraSettings,
  recognizeStore,
} from '../../../model/topology/container/container-software.ts';
import type { Topology, TopologyNode } from '../../../model/topology/topology.ts';
import { listNodeNames } from '../topology-queries.ts';
import type { ObserverKind } from '../observer.ts';
import { validateMemberNodes, validateSingleCluster, type ClusterMembership } from '../clients/cluster-membership.ts';
import { loginParam, nameListParam, pollParam, tlsParam } from '../parameters.ts';
import { toNodeDiagramSignals } from '../diagram-signals.ts';
import { quorumChain } from './quorum-chain.ts';
import { listQuorumSignals } from './quorum-signals.ts';
import { describeSignals } from '../describe-signals.ts';

/** The images whose daemons this observer can query. */
const QUORUM_IMAGES = ['etcd', 'redis', 'corosync', 'mariadb'] as const;
export type QuorumImage = (typeof QUORUM_IMAGES)[number];
const SUPPORTED_PROGRAMS = 'etcd, Sentinel, corosync or Galera';

const schema = z.strictObject({
  nodes: nameListParam.describe(
    'cluster members (default: all nodes that run etcd, corosync, Galera, or the Sentinel of Redis or Valkey)',
  ),
  poll: pollParam('member'),
  login: loginParam,
  tls: tlsParam,
});

export type QuorumParams = Readonly<z.output<typeof schema>>;

/**
 * Defines the `quorum` observer. Each cluster member is queried from inside its node, so a network partition does not
 * affect the queries.
 */
export const quorum: ObserverKind<QuorumParams> = {
  name: 'quorum',
  about: 'tracks the leader and the quorum of a cluster, as each member reports them',
  schema,
  example: 'db: { quorum: { poll: 500ms } }',
  title: 'Cluster',
  ...describeSignals({
    quorate: { text: 'members with quorum', better: 'higher' },
    term: { text: 'election term', better: 'lower' },
    changes: { text: 'leader changes', better: 'lower' },
    majorities: { text: 'groups with quorum', better: 'one' },
    leaders: { text: 'nodes acting as leader', better: 'one' },
    leader: { text: 'elected leader', better: { bad: ['none'] } },
    role: { text: 'member role', better: { bad: ['no-leader'] } },
  }),
  signals(id, params, topology) {
    const members = getQuorumMemberNodes(params, topology);
    return listQuorumSignals(id, params.poll, members, hasLeader(members, topology), topology);
  },
  getDiagramSignals: (id, params, topology) =>
    toNodeDiagramSignals(
      `${id}.role`,
      getQuorumMemberNodes(params, topology),
      {
        leader: { say: 'leader', look: 'lead' },
        'no-leader': { say: 'no quorum', look: 'bad' },
        down: { say: 'no response', look: 'bad' },
      },
      id,
    ),
  validate(params, topology) {
    const rejection = validateMemberNodes(params.nodes, topology, SUPPORTED_PROGRAMS, getQuorumImage);
    if (rejection !== undefined) return rejection;
    const members = getQuorumMemberNodes(params, topology);
    if (members.length === 0) {
      return {
        message: `no node in the lab runs ${SUPPORTED_PROGRAMS} as a cluster member`,
        hint: "if a script or an image starts the members, list them in 'nodes'",
      };
    }
    return validateSingleCluster(
      topology.nodes.filter(({ name }) => members.includes(name)),
      getConfiguredMembership,
    );
  },
  buildChain: quorumChain,
  getKernelNodes: ({ nodes = [] }) => ({ nodes }),
  load: async () => (await import('./quorum-runtime.ts')).startQuorum,
};

/** Reads the cluster members, or the master that a sentinel monitors, from a node's environment. */
export function getConfiguredMembership({ name, env }: TopologyNode): Omit<ClusterMembership, 'node'> {
  const { ETCD_INITIAL_CLUSTER: urls = '', GALERA_MEMBERS: addresses = '' } = env;
  const monitoredMaster = env['SENTINEL_WATCHES'] ?? '';
  const clusterKeys = [urls, addresses, monitoredMaster.replace(/:\d+$/, '')].flatMap((list) =>
    splitAndTrim(list, ','),
  );
  return {
    clusterKeys,
    memberId: urls === '' ? env['GALERA_ADDRESS'] : (env['ETCD_NAME'] ?? name),
  };
}

/** Returns false for a Galera cluster, in which every member accepts writes. */
export function hasLeader(members: readonly string[], topology: Topology): boolean {
  const galeraNodes = listNodeNames(topology, (node) => getSoftwareName(node) === 'mariadb');
  return members.some((member) => !galeraNodes.includes(member));
}

export function getQuorumMemberNodes(params: QuorumParams, topology: Topology): readonly string[] {
  return params.nodes ?? listNodeNames(topology, isEvidentMember);
}

/** Returns true if the lab file shows that the node is a cluster member, so that a scenario need not list it. */
function isEvidentMember(node: TopologyNode): boolean {
  const image = getQuorumImage(node);
  if (image === undefined || node.foreign === undefined) return image !== undefined;
  const store = recognizeStore(node);
  return store !== undefined && store !== 'redis' && (image !== 'mariadb' || hasGaleraSettings(node));
}

/** Returns the software with which the node can be a member. */
export function getQuorumImage(node: TopologyNode): QuorumImage | undefined {
  const { mappedImage, env } = node;
  if (node.foreign !== undefined) {
    const mayStartSentinel = node.exec.flat().some((word) => /sentinel|\.sh\b/u.test(word));
    const isServer = recognizeStore(node) === 'redis' && !mayStartSentinel;
    return isServer ? undefined : QUORUM_IMAGES.find((name) => name === getSoftwareName(node));
  }
  if (mappedImage === 'redis' && env['SENTINEL_WATCHES'] === undefined) return undefined;
  // Skip Galera arbitrators, which cannot be queried, and servers without a cluster.
  if (env['GALERA_ARBITRATOR'] === 'on') return undefined;
  if (mappedImage === 'mariadb' && env['GALERA_MEMBERS'] === undefined) return undefined;
  return QUORUM_IMAGES.find((name) => name === mappedImage);
}
