import { getOrCreate } from '../../../../base/collections/maps.ts';
import type { Graph, NodePosition } from './graph.ts';

/** The size of a node in the topology diagram, in px. */
export interface NodeBox {
  readonly width: number;
  readonly height: number;
}

/** Sideways offsets in px for the middle of a link, smallest first. */
const CANDIDATE_BENDS = [0, 26, -26, 44, -44, 64, -64, 90, -90, 120, -120];
/** The distance between links that join the same pair of nodes. */
const PARALLEL_LINK_GAP_PX = 22;
const SAMPLE_POINTS = 16;

/**
 * Computes how far to bend each link, so that it neither crosses an unrelated node nor overlaps another link. A link
 * stays straight if no bend works.
 */
export function computeBends(
  positions: readonly Readonly<NodePosition>[],
  boxes: readonly NodeBox[],
  edges: Graph['edges'],
): readonly number[] {
  const bendsByNodePair = new Map<string, number[]>();
  return edges.map(([a, b]) => {
    const [from, to] = [positions[a], positions[b]];
    if (from === undefined || to === undefined) return 0;
    const pair = [a, b].sort((x, y) => x - y).join(' ');
    const usedBends = getOrCreate(bendsByNodePair, pair, () => []);
    // The offset changes its sign if the link's ends are in reverse order.
    const sign = a < b ? 1 : -1;
    const isFree = (bend: number): boolean =>
      usedBends.every((other) => Math.abs(other - bend * sign) >= PARALLEL_LINK_GAP_PX) &&
      !positions.some((position, i) => {
        const box = boxes[i];
        return i !== a && i !== b && box !== undefined && crossesNode(from, to, bend, position, box);
      });
    const chosenBend = CANDIDATE_BENDS.find(isFree) ?? 0;
    usedBends.push(chosenBend * sign);
    return chosenBend;
  });
}

/**
 * Returns a point on a link's curve. `fraction` is 0 at the first end and 1 at the second. The page draws the same
 * quadratic curve.
 */
export function pointOnLink(
  from: Readonly<NodePosition>,
  to: Readonly<NodePosition>,
  bend: number,
  fraction: number,
): NodePosition {
  const length = Math.max(1, Math.hypot(to.x - from.x, to.y - from.y));
  const offset = 4 * fraction * (1 - fraction) * bend;
  return {
    x: from.x + fraction * (to.x - from.x) - (offset * (to.y - from.y)) / length,
    y: from.y + fraction * (to.y - from.y) + (offset * (to.x - from.x)) / length,
  };
}

function crossesNode(
  from: Readonly<NodePosition>,
  to: Readonly<NodePosition>,
  bend: number,
  position: Readonly<NodePosition>,
  { width, height }: NodeBox,
): boolean {
  // Fast path: most nodes are far from the link.
  const maxDistance = Math.abs(bend) + width / 2;
  if (position.x < Math.min(from.x, to.x) - maxDistance || position.x > Math.max(from.x, to.x) + maxDistance) {
    return false;
  }
  for (let i = 1; i < SAMPLE_POINTS; i += 1) {
    const { x, y } = pointOnLink(from, to, bend, i / SAMPLE_POINTS);
    if (Math.abs(x - position.x) < width / 2 && Math.abs(y - position.y) < height / 2) return true;
  }
  return false;
}
