import { adjacencyLists, type Graph } from './graph.ts';

export interface CoarsenedGraph {
  readonly graph: Graph;
  /** For each node, the node of the coarser graph that contains it. */
  readonly groupOf: readonly number[];
}

/**
 * Builds a coarser graph by grouping nodes. A node whose neighbors are all ungrouped forms a group with them. Each
 * remaining node joins the smallest adjacent group. In a connected graph every group has several nodes, so a few rounds
 * reduce the graph to one node.
 */
export function coarsen(graph: Graph): CoarsenedGraph {
  const { size, edges } = graph;
  const neighbors = adjacencyLists(graph);
  const groupOf = new Array<number>(size).fill(-1);
  const sizes: number[] = [];
  const join = (node: number, group: number): void => {
    groupOf[node] = group;
    sizes[group] = (sizes[group] ?? 0) + 1;
  };
  const isFree = (node: number): boolean => groupOf[node] === -1;
  // Hubs come last, because a hub would otherwise put a whole fabric into one group.
  const order = neighbors.map((_, node) => node);
  order.sort((a, b) => (neighbors[a]?.length ?? 0) - (neighbors[b]?.length ?? 0) || a - b);
  for (const node of order) {
    const adjacent = neighbors[node] ?? [];
    if (!isFree(node) || !adjacent.every(isFree)) continue;
    const group = sizes.length;
    for (const member of [node, ...adjacent]) if (isFree(member)) join(member, group);
  }
  for (const node of order.filter(isFree)) {
    const groups = (neighbors[node] ?? [])
      .map((each) => groupOf[each] ?? -1)
      .filter((group) => group >= 0);
    const smallest = groups.reduce((best, group) =>
      (sizes[group] ?? 0) < (sizes[best] ?? 0) ? group : best,
    );
    join(node, smallest);
  }
  const groupEdges = new Map<number, readonly [number, number]>();
  for (const [a, b] of edges) {
    const [from, to] = [groupOf[a] ?? 0, groupOf[b] ?? 0].sort((x, y) => x - y) as [number, number];
    if (from !== to) groupEdges.set(from * sizes.length + to, [from, to]);
  }
  return { graph: { size: sizes.length, edges: [...groupEdges.values()] }, groupOf };
}
