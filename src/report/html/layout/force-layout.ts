import { coarsen } from './coarsen.ts';
import { BarnesHutTree } from './barnes-hut.ts';
import type { Graph, NodePosition } from './graph.ts';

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
