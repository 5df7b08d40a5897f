import type { TopologyNode } from '../../lab/topology.ts';
import type { ParamRejection } from '../../scenario/rejection.ts';
import { groupBySharedKeys } from '../union-find.ts';

/** What is known of a node's place in a cluster. */
export interface ClusterMembership {
  readonly node: string;
  /** what no other cluster has: names of members, an id. Who has one of them in common is of one cluster; none: nobody knows */
  readonly marks: readonly string[];
  /** what its cluster calls it, and nobody else there */
  readonly self?: string | undefined;
}

/**
 * What to say where nodes belong to several clusters: figures of all of them together are of none, and two leaders are no
 * split. Only what is sure: other daemons, or environments that name other members.
 *
 * @param membershipOf what the environment of a node says of its cluster
 */
export function validateSingleCluster(
  nodes: readonly TopologyNode[],
  getMembership: (node: TopologyNode) => Omit<ClusterMembership, 'node'> = () => ({ marks: [] }),
): ParamRejection | undefined {
  const daemons = [...new Set(nodes.map(({ mappedImage }) => mappedImage))];
  const clusters = daemons.flatMap((daemon) => {
    const daemonNodes = nodes.filter(({ mappedImage }) => mappedImage === daemon);
    const members = daemonNodes.map((node) => ({ node: node.name, ...getMembership(node) }));
    const unassigned = members.filter(({ marks }) => marks.length === 0);
    const [first = [], ...others] = groupByCluster(members);
    return [[...first, ...unassigned], ...others].map((each) => ({ daemon, members: each }));
  });
  const duplicateMessage = clusters
    .map(({ members }) => describeDuplicateMember(members))
    .find((text) => text !== undefined);
  if (duplicateMessage !== undefined) return { message: duplicateMessage };
  const [first, ...others] = clusters;
  if (first === undefined || others.length === 0) return undefined;
  const each = clusters.map(({ daemon, members }) => `${formatNames(members)} (${daemon})`);
  return {
    message: `the nodes form several clusters: ${each.join('; ')}; list the members of one cluster: nodes: [${formatNames(first.members)}]`,
  };
}

/** The same of what daemons say of themselves while they run. */
export function describeClusterMismatch(members: readonly ClusterMembership[]): string | undefined {
  const clusters = groupByCluster(members);
  const [first = [], ...others] = clusters;
  if (others.length === 0) return describeDuplicateMember(first);
  const each = clusters.map(formatNames).join(' and ');
  return `${each} are different clusters; list the members of one cluster: nodes: [${formatNames(first)}]`;
}

/** Two that are called alike: clusters that were set up alike, in networks that do not know each other. */
function describeDuplicateMember(members: readonly ClusterMembership[]): string | undefined {
  for (const [i, { node, self }] of members.entries()) {
    const duplicate = members.slice(0, i).find((each) => self !== undefined && each.self === self);
    if (duplicate === undefined) continue;
    return `${duplicate.node} and ${node} both have the member ID ${self ?? ''}, so they are in different clusters; list the members of one cluster: nodes: [...]`;
  }
  return undefined;
}

/** Those without marks are left out. */
function groupByCluster(
  members: readonly ClusterMembership[],
): readonly (readonly ClusterMembership[])[] {
  return groupBySharedKeys(members, ({ marks }) => marks);
}

function formatNames(members: readonly ClusterMembership[]): string {
  return members.map(({ node }) => node).join(', ');
}
