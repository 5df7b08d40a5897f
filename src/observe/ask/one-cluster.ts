import type { TopologyNode } from '../../lab/topology.ts';
import type { Refusal } from '../../scenario/refusal.ts';
import { groupsOf } from '../joined.ts';

/** What is known of a node's place in a cluster. */
export interface Membership {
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
export function severalClusters(
  nodes: readonly TopologyNode[],
  membershipOf: (node: TopologyNode) => Omit<Membership, 'node'> = () => ({ marks: [] }),
): Refusal | undefined {
  const daemons = [...new Set(nodes.map(({ mappedImage }) => mappedImage))];
  const clusters = daemons.flatMap((daemon) => {
    const own = nodes.filter(({ mappedImage }) => mappedImage === daemon);
    const members = own.map((node) => ({ node: node.name, ...membershipOf(node) }));
    const open = members.filter(({ marks }) => marks.length === 0);
    const [first = [], ...others] = clustersOf(members);
    return [[...first, ...open], ...others].map((each) => ({ daemon, members: each }));
  });
  const twins = clusters.map(({ members }) => twinsIn(members)).find((text) => text !== undefined);
  if (twins !== undefined) return { message: twins };
  const [first, ...others] = clusters;
  if (first === undefined || others.length === 0) return undefined;
  const each = clusters.map(({ daemon, members }) => `${namesOf(members)} (${daemon})`);
  return {
    message: `the nodes form several clusters: ${each.join('; ')}; list the members of one cluster: nodes: [${namesOf(first.members)}]`,
  };
}

/** The same of what daemons say of themselves while they run. */
export function differentClusters(members: readonly Membership[]): string | undefined {
  const clusters = clustersOf(members);
  const [first = [], ...others] = clusters;
  if (others.length === 0) return twinsIn(first);
  const each = clusters.map(namesOf).join(' and ');
  return `${each} are different clusters; list the members of one cluster: nodes: [${namesOf(first)}]`;
}

/** Two that are called alike: clusters that were set up alike, in networks that do not know each other. */
function twinsIn(members: readonly Membership[]): string | undefined {
  for (const [i, { node, self }] of members.entries()) {
    const twin = members.slice(0, i).find((each) => self !== undefined && each.self === self);
    if (twin === undefined) continue;
    return `${twin.node} and ${node} both have the member ID ${self ?? ''}, so they are in different clusters; list the members of one cluster: nodes: [...]`;
  }
  return undefined;
}

/** Those without marks are left out. */
function clustersOf(members: readonly Membership[]): readonly (readonly Membership[])[] {
  return groupsOf(members, ({ marks }) => marks);
}

function namesOf(members: readonly Membership[]): string {
  return members.map(({ node }) => node).join(', ');
}
