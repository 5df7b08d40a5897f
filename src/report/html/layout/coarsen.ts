import { adjacencyLists, type Graph } from './graph.ts';

export interface CoarsenedGraph {
  readonly graph: Graph;
  /** the node of the coarser graph that each node is in */
  readonly groupOf: readonly number[];
}

/**
 * The same graph from further away: nodes whose neighbours are all free are in a group with them, and what is left joins
 * the smallest group next to it. Of a connected graph no group is a single node, so that a few steps lead to one node.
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
  // hubs last: one that began would take a whole fabric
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
