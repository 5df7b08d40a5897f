import type { Topology } from '../../../lab/topology.ts';
import { adjacencyLists, type Graph, type NodePosition } from './graph.ts';

/** The distance between nodes that have no manual position. */
const SPACING_PX = 90;

/**
 * Returns the positions from an editor's annotations, or else from the labels `graph-posX` and `graph-posY`. Nodes
 * without a position go in a bottom row, under their neighbors. Returns undefined unless most nodes have a position and
 * all positions differ.
 */
export function findManualPositions(
  { nodes, drawing }: Topology,
  graph: Graph,
): NodePosition[] | undefined {
  const positions = nodes.map(({ name, labels }): NodePosition | undefined => {
    const annotated = drawing?.places ?? {};
    if (Object.hasOwn(annotated, name)) return annotated[name];
    const [x, y] = [labels['graph-posX'], labels['graph-posY']].map((text) =>
      text === undefined || text.trim() === '' ? NaN : Number(text),
    );
    return Number.isFinite(x) && Number.isFinite(y) ? { x: x ?? 0, y: y ?? 0 } : undefined;
  });
  const known = positions.filter((position) => position !== undefined);
  const distinct = new Set(known.map(({ x, y }) => `${String(x)} ${String(y)}`));
  if (distinct.size < known.length || 2 * known.length <= nodes.length) return undefined;
  const below = known.reduce((max, { y }) => Math.max(max, y), -Infinity) + SPACING_PX;
  const neighbors = adjacencyLists(graph);
  let last = -Infinity;
  return positions.map((position, i) => {
    if (position !== undefined) return position;
    const neighborXs = (neighbors[i] ?? []).flatMap((other) => positions[other]?.x ?? []);
    const mean = neighborXs.reduce((sum, x) => sum + x, 0) / Math.max(1, neighborXs.length);
    last = Math.max(last + SPACING_PX, mean);
    return { x: last, y: below };
  });
}
