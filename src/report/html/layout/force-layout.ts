import { BarnesHutTree } from './barnes-hut.ts';
import { adjacencyLists, type Graph, type NodePosition } from './graph.ts';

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
function coarsen(graph: Graph): CoarsenedGraph {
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

const ROUNDS = 30;
const GOLDEN_ANGLE = Math.PI * (3 - Math.sqrt(5));

/**
 * Computes a multilevel force-directed layout of a connected graph (Hu 2005). It lays out a coarser graph, puts each
 * node near its group, and relaxes the forces for a few rounds. Links have a length of about 1.
 */
export function layoutConnectedGraph(graph: Graph): readonly NodePosition[] {
  if (graph.size === 1) return [{ x: 0, y: 0 }];
  const { graph: coarser, groupOf } = coarsen(graph);
  const centers = layoutConnectedGraph(coarser);
  const scale = Math.sqrt(graph.size / coarser.size);
  const placedCounts = centers.map(() => 0);
  const positions = groupOf.map((group): NodePosition => {
    const { x = 0, y = 0 } = centers[group] ?? {};
    const n = (placedCounts[group] = (placedCounts[group] ?? 0) + 1);
    const [angle, radius] = [n * GOLDEN_ANGLE, 0.4 * Math.sqrt(n)];
    return { x: x * scale + radius * Math.cos(angle), y: y * scale + radius * Math.sin(angle) };
  });
  for (let round = 0; round < ROUNDS; round += 1) relax(positions, graph.edges, 1 - round / ROUNDS);
  return positions;
}

function relax(
  positions: readonly NodePosition[],
  edges: Graph['edges'],
  temperature: number,
): void {
  const tree = new BarnesHutTree(positions);
  const moves = positions.map((position) => tree.repulsionAt(position));
  for (const [a, b] of edges) {
    const [from, to, one, other] = [positions[a], positions[b], moves[a], moves[b]];
    if (from === undefined || to === undefined || one === undefined || other === undefined)
      continue;
    const [dx, dy] = [to.x - from.x, to.y - from.y];
    const force = Math.sqrt(dx * dx + dy * dy);
    one.x += dx * force;
    one.y += dy * force;
    other.x -= dx * force;
    other.y -= dy * force;
  }
  for (const [i, position] of positions.entries()) {
    const { x, y } = moves[i] ?? { x: 0, y: 0 };
    const size = Math.max(1e-9, Math.sqrt(x * x + y * y));
    const step = Math.min(size, temperature + 0.01);
    position.x += (x / size) * step;
    position.y += (y / size) * step;
  }
}
