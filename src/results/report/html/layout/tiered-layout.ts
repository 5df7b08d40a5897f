import { sum, sumBy } from '../../../../base/collections/lists.ts';
import { increment } from '../../../../base/collections/maps.ts';
import { buildAdjacencyLists, type Graph, type NodePosition } from './graph.ts';

/** A node to place in a row. Its `tier` is the row number, from 0 at the top. */
export interface RowNode {
  /** An empty string if the node belongs to no site. */
  readonly site: string;
  readonly tier: number;
  /** The width in px, including the gap to its neighbors. */
  readonly width: number;
}

const LAYOUT_PASSES = 12;

/**
 * Lays out tiers as rows, with sites side by side. Each node is aligned with its neighbors in other rows as closely as
 * possible. The layout is deterministic, and adding a node moves few other nodes.
 * @param extraGap additional px between nodes of a row that are linked or belong to different sites
 */
export function layoutInTiers(
  nodes: readonly RowNode[],
  graph: Graph,
  rowHeight: number,
  extraGap: number,
): readonly NodePosition[] {
  const neighbors = buildAdjacencyLists(graph);
  const siteOrder = computeSiteOrder(nodes, neighbors);
  const rows: number[][] = [];
  for (const [i, { tier }] of nodes.entries()) (rows[tier] ??= []).push(i);
  // The x coordinate of each node. It starts as the index in the row, and is in px after the first pass.
  const x = nodes.map(() => 0);
  for (const row of rows) {
    row.sort((a, b) => (siteOrder[a] ?? 0) - (siteOrder[b] ?? 0) || a - b);
    for (const [at, node] of row.entries()) x[node] = at - (row.length - 1) / 2;
  }
  const meanNeighborX = (node: number): number => {
    const tier = nodes[node]?.tier;
    const others = (neighbors[node] ?? []).filter((other) => nodes[other]?.tier !== tier);
    return others.length === 0 ? (x[node] ?? 0) : sumBy(others, (other) => x[other] ?? 0) / others.length;
  };
  for (let pass = 0; pass < LAYOUT_PASSES; pass += 1) {
    for (const row of pass % 2 === 0 ? rows : [...rows].reverse()) {
      // Reorder the nodes only in the first half of the passes, to reduce link crossings. The later passes only adjust
      // distances.
      if (pass < LAYOUT_PASSES / 2) {
        const means = new Map(row.map((node) => [node, meanNeighborX(node)]));
        row.sort(
          (a, b) => (siteOrder[a] ?? 0) - (siteOrder[b] ?? 0) || (means.get(a) ?? 0) - (means.get(b) ?? 0) || a - b,
        );
      }
      const distances = row.map((node, i) => {
        const before = row[i - 1] ?? node;
        const spacing = ((nodes[before]?.width ?? 0) + (nodes[node]?.width ?? 0)) / 2;
        const isOtherSite = nodes[before]?.site !== nodes[node]?.site;
        return spacing + (isOtherSite || neighbors[node]?.includes(before) === true ? extraGap : 0);
      });
      for (const [i, at] of enforceSpacing(row.map(meanNeighborX), distances).entries()) x[row[i] ?? 0] = at;
    }
  }
  return nodes.map(({ tier }, i) => ({ x: x[i] ?? 0, y: tier * rowHeight }));
}

/**
 * Returns a left-to-right sort key for each node. Sites are ordered by name. A node that has no site, or is alone at
 * its site, goes between the sites of its neighbors.
 */
function computeSiteOrder(nodes: readonly RowNode[], neighbors: readonly (readonly number[])[]): readonly number[] {
  const sizes = new Map<string, number>();
  for (const { site } of nodes) increment(sizes, site);
  const names = [...sizes].filter(([name, size]) => name !== '' && size > 1).map(([name]) => name);
  names.sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  const siteIndexes = nodes.map(({ site }) => names.indexOf(site));
  return siteIndexes.map((siteIndex, node) => {
    if (siteIndex >= 0) return siteIndex;
    const neighborSites = (neighbors[node] ?? []).map((other) => siteIndexes[other] ?? -1).filter((s) => s >= 0);
    return neighborSites.length === 0 ? (names.length - 1) / 2 : sum(neighborSites) / neighborSites.length;
  });
}

/**
 * Returns the positions closest to the desired ones that keep the order and the minimum distances. Uses least squares
 * with the pool adjacent violators algorithm (Kruskal 1964).
 */
function enforceSpacing(desired: readonly number[], distances: readonly number[]): readonly number[] {
  let before = 0;
  const offsets = distances.map((distance, i) => (before += i === 0 ? 0 : distance));
  const pools: { sum: number; count: number }[] = [];
  for (const [i, at] of desired.entries()) {
    let pool = { sum: at - (offsets[i] ?? 0), count: 1 };
    for (let last = pools.at(-1); last !== undefined; last = pools.at(-1)) {
      if (last.sum / last.count <= pool.sum / pool.count) break;
      pool = { sum: pool.sum + last.sum, count: pool.count + last.count };
      pools.pop();
    }
    pools.push(pool);
  }
  const pooledPositions = pools.flatMap((pool) => new Array<number>(pool.count).fill(pool.sum / pool.count));
  return pooledPositions.map((at, i) => at + (offsets[i] ?? 0));
}
