import { adjacencyLists, type Graph } from './graph.ts';

/** Roles whose nodes stand at the edge of a network, where its users are. */
const USER_ROLES = /client|user|host|desktop|phone/iu;

export interface TieredNode {
  readonly role: string;
  /** it is one of those whom a run asks whether they are served */
  readonly isServed: boolean;
  readonly image: string;
  /** as the lab says it; absent: it does not */
  readonly tier?: number;
}

/**
 * The row that each node stands in, from 0 at the top: users, then what is one link away from them, and so on, so that links
 * join neighbouring rows or stay within one. Where nobody is known to be a user, whoever has the fewest links is at the bottom.
 */
export function assignTiers(nodes: readonly TieredNode[], graph: Graph): readonly number[] {
  if (nodes.every(({ tier }) => tier !== undefined)) {
    return toRanks(nodes.map(({ tier = 0 }) => tier));
  }
  const neighbors = adjacencyLists(graph);
  const tiers = nodes.map((): number | undefined => undefined);
  const spread = (from: readonly number[]): void => {
    let frontier = from;
    for (let tier = 0; frontier.length > 0; tier += 1) {
      for (const node of frontier) tiers[node] = tier;
      const next = new Set(frontier.flatMap((node) => neighbors[node] ?? []));
      frontier = [...next].filter((node) => tiers[node] === undefined);
    }
  };
  const byRole = nodes.flatMap(({ role }, i) => (USER_ROLES.test(role) ? [i] : []));
  // and hosts like them
  const images = new Set(nodes.flatMap(({ isServed, image }) => (isServed ? image : [])));
  const served = nodes.flatMap(({ isServed, image }, i) =>
    isServed || (images.has(image) && neighbors[i]?.length === 1) ? [i] : [],
  );
  const users = byRole.length > 0 ? byRole : served;
  spread(users);
  // parts of the lab without any
  for (const start of nodes.keys()) {
    if (tiers[start] !== undefined) continue;
    const component = findReachable(start, neighbors);
    const degree = (node: number): number => neighbors[node]?.length ?? 0;
    const minDegree = component.reduce((min, node) => Math.min(min, degree(node)), Infinity);
    spread(component.filter((node) => degree(node) === minDegree));
  }
  const found = tiers.map((tier) => tier ?? 0);
  const last = found.reduce((max, tier) => Math.max(max, tier), 0);
  return users.length > 0 ? found : found.map((tier) => last - tier);
}

/** 10, 30, 30 are the tiers 0, 1, 1 */
function toRanks(levels: readonly number[]): readonly number[] {
  const order = [...new Set(levels)].sort((a, b) => a - b);
  const rankOf = new Map(order.map((level, rank) => [level, rank]));
  return levels.map((level) => rankOf.get(level) ?? 0);
}

function findReachable(
  start: number,
  neighbors: readonly (readonly number[])[],
): readonly number[] {
  const found = new Set([start]);
  for (const node of found) for (const next of neighbors[node] ?? []) found.add(next);
  return [...found];
}
