import { z } from 'zod';
import { getSoftwareName, recognizeStore } from '../../../model/topology/container/container-software.ts';
import type { Topology, TopologyNode } from '../../../model/topology/topology.ts';
import { createSignalBuilder } from '../signal-builder.ts';
import { validateNodeNames, listNodeNames } from '../topology-queries.ts';
import type { ObserverKind } from '../observer.ts';
import { validateSingleCluster, type ClusterMembership } from '../clients/cluster-membership.ts';
import { nameListParam, pollParam } from '../parameters.ts';
import { toNodeDiagramSignals } from '../diagram-signals.ts';
import { instancePath } from '../signal-path.ts';
import { quorumChain } from './quorum-chain.ts';

/** The role that a member reports. 'down' means that it is not running. */
const MEMBER_ROLES = ['leader', 'follower', 'no-leader', 'down'] as const;
export type MemberRole = (typeof MEMBER_ROLES)[number];

/** The images whose daemons this observer can query. */
const QUORUM_IMAGES = ['etcd', 'redis', 'corosync', 'mariadb'] as const;
export type QuorumImage = (typeof QUORUM_IMAGES)[number];

const schema = z.strictObject({
  nodes: nameListParam.describe(
    'cluster members (default: all nodes that run etcd, corosync, Redis Sentinel or Galera)',
  ),
  poll: pollParam('member'),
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
  preferences: {
    quorate: 'higher',
    term: 'lower',
    changes: 'lower',
    majorities: 'one',
    leaders: 'one',
    leader: { bad: ['none'] },
    role: { bad: ['no-leader'] },
  },
  signals(id, params, topology) {
    const polledSignal = createSignalBuilder(params.poll);
    const members = getQuorumMemberNodes(params, topology);
    // Sentinels report the Redis master as their leader.
    const redisServers = listNodeNames(topology, (node) => getSoftwareName(node) === 'redis');
    // A sentinel follows a Redis server, and Galera has no leader.
    const followers = listNodeNames(topology, (node) => ['redis', 'mariadb'].includes(getSoftwareName(node)));
    const leaderSignals = [
      polledSignal.count(
        `${id}.leaders`,
        'members',
        'number of members that claim to be the leader (for Sentinel, the number of different masters reported); more than 1 means that an old leader has not stepped down',
        members.length,
      ),
      polledSignal.state(
        `${id}.leader`,
        [...new Set([...members, ...redisServers]), 'none'],
        "the leader that a majority of all members follows, or 'none' if there is no such leader or it is not running",
      ),
      polledSignal.count(
        `${id}.changes`,
        'elections',
        'number of elections that a majority has accepted, not counting the first one observed',
      ),
    ];
    return [
      ...(hasLeader(members, topology) ? leaderSignals : []),
      polledSignal.count(`${id}.quorate`, 'members', 'number of members that report having quorum', members.length),
      polledSignal.count(
        `${id}.majorities`,
        'groups',
        'number of groups that each claim to be the majority; more than 1 means split brain',
        members.length,
      ),
      polledSignal.count(
        `${id}.term`,
        'terms',
        'the highest term of any member; it increases with each election attempt (in Galera, with each membership change)',
      ),
      ...members.map((node) =>
        polledSignal.state(
          instancePath(`${id}.role`, node),
          MEMBER_ROLES.filter((role) => role !== 'leader' || !followers.includes(node)),
          `the role that ${node} reports; 'no-leader' if it has no leader or no quorum`,
          followers.includes(node) ? { leader: [] } : undefined,
        ),
      ),
    ];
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
    const rejection = validateNodeNames(params.nodes, topology, ['nodes'], (node) =>
      getQuorumImage(node) === undefined
        ? `'${node.name}' does not run any of ${QUORUM_IMAGES.join(', ')} (its image is '${node.image}')`
        : undefined,
    );
    if (rejection !== undefined) return rejection;
    const members = getQuorumMemberNodes(params, topology);
    if (members.length === 0) {
      return { message: `no node in the lab runs ${QUORUM_IMAGES.join(' or ')}` };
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
  const clusterKeys = [urls, addresses, monitoredMaster.replace(/:\d+$/, '')]
    .flatMap((list) => list.split(','))
    .map((entry) => entry.trim())
    .filter((entry) => entry !== '');
  return {
    clusterKeys,
    memberId: urls === '' ? env['GALERA_ADDRESS'] : (env['ETCD_NAME'] ?? name),
  };
}

/** Returns false for a Galera cluster, in which every member accepts writes. */
export function hasLeader(members: readonly string[], topology: Topology): boolean {
  const galeraNodes = listNodeNames(topology, ({ mappedImage }) => mappedImage === 'mariadb');
  return members.some((member) => !galeraNodes.includes(member));
}

export function getQuorumMemberNodes(params: QuorumParams, topology: Topology): readonly string[] {
  return params.nodes ?? listNodeNames(topology, (node) => getQuorumImage(node) !== undefined);
}

export function getQuorumImage(node: TopologyNode): QuorumImage | undefined {
  const { mappedImage, env } = node;
  const store = recognizeStore(node);
  if (store === 'sentinel') return 'redis';
  if (store === 'etcd') return store;
  if (mappedImage === 'redis' && env['SENTINEL_WATCHES'] === undefined) return undefined;
  // Skip Galera arbitrators, which cannot be queried, and servers without a cluster.
  if (env['GALERA_ARBITRATOR'] === 'on') return undefined;
  if (mappedImage === 'mariadb' && env['GALERA_MEMBERS'] === undefined) return undefined;
  return QUORUM_IMAGES.find((name) => name === mappedImage);
}
