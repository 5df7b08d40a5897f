import { minOf } from '../../../../base/collections/lists.ts';
import { buildAdjacencyLists, findDistances, findReachable, type Graph } from './graph.ts';

/** Matches the `role` labels of client nodes, which are at the edge of a network. */
const CLIENT_ROLE_PATTERN = /client|user|host|desktop|phone/iu;

/** Match the names or roles of the top tier of a fabric. The first pattern that matches a node applies. */
const SPINE_PATTERNS = [/super[-_ ]?spine/iu, /spine/iu];
/** A probe source with more links is a router or a switch. */
const MAX_CLIENT_LINKS = 2;

export interface TieredNode {
  readonly name: string;
  readonly role: string;
  /** True if a probe sends traffic from this node. */
  readonly isProbeSource: boolean;
  readonly image: string;
  /** The tier from the lab's labels, if any. */
  readonly tier?: number;
}

/**
 * Assigns a tier (a row of the diagram) to each node, from 0 at the top. The spines of a fabric come first, or else the
 * clients. The nodes one link away follow, and so on. Every link then stays within a row or joins adjacent rows.
 * Without spines and clients, the nodes with the fewest links go at the bottom.
 */
export function assignTiers(nodes: readonly TieredNode[], graph: Graph): readonly number[] {
  if (nodes.every(({ tier }) => tier !== undefined)) {
    return toRanks(nodes.map(({ tier = 0 }) => tier));
  }
  const neighbors = buildAdjacencyLists(graph);
  const tiers = nodes.map((): number | undefined => undefined);
  const assignByDistance = (from: readonly number[]): void => {
    for (const [node, distance] of findDistances(from, neighbors)) tiers[node] = distance;
  };
  const spines = SPINE_PATTERNS.map((pattern) =>
    nodes.flatMap(({ name, role }, i) => (pattern.test(name) || pattern.test(role) ? [i] : [])),
  );
  const clientsByRole = nodes.flatMap(({ role }, i) => (CLIENT_ROLE_PATTERN.test(role) ? [i] : []));
  const countLinks = (node: number): number => neighbors[node]?.length ?? 0;
  const sources = new Set(nodes.filter(({ isProbeSource }, i) => isProbeSource && countLinks(i) <= MAX_CLIENT_LINKS));
  // A node also counts as a client if it has a single link and the same image as a probe source.
  const sourceImages = new Set([...sources].map(({ image }) => image));
  const clientsByProbe = nodes.flatMap((node, i) =>
    sources.has(node) || (sourceImages.has(node.image) && countLinks(i) === 1) ? [i] : [],
  );
  const top = [...spines, clientsByRole, clientsByProbe].find(({ length }) => length > 0);
  assignByDistance(top ?? []);
  // In each connected component without such nodes, start from the nodes with the fewest links.
  for (const start of nodes.keys()) {
    if (tiers[start] !== undefined) continue;
    const component = findReachable(start, neighbors);
    const minDegree = minOf(component.map(countLinks));
    assignByDistance(component.filter((node) => countLinks(node) === minDegree));
  }
  const assignedTiers = tiers.map((tier) => tier ?? 0);
  const lastTier = assignedTiers.reduce((max, tier) => Math.max(max, tier), 0);
  return top === undefined ? assignedTiers.map((tier) => lastTier - tier) : assignedTiers;
}

/** Converts levels to ranks, for example 10, 30, 30 to 0, 1, 1. */
function toRanks(levels: readonly number[]): readonly number[] {
  const order = [...new Set(levels)].sort((a, b) => a - b);
  const rankOf = new Map(order.map((level, rank) => [level, rank]));
  return levels.map((level) => rankOf.get(level) ?? 0);
}
