import type { Graph, NodePosition } from './graph.ts';

export interface NodeBox {
  readonly width: number;
  readonly height: number;
}

/** px by which the middle of a link is moved aside, the least first */
const CANDIDATE_BENDS = [0, 26, -26, 44, -44, 64, -64, 90, -90, 120, -120];
/** px that links of one pair are apart */
const PARALLEL_PX = 22;
const SAMPLE_POINTS = 16;

/**
 * How far each link is bent, so that none runs through a node that it does not join, and no two lie on each other. A link
 * that finds no way is straight.
 */
export function computeBends(
  positions: readonly Readonly<NodePosition>[],
  boxes: readonly NodeBox[],
  edges: Graph['edges'],
): readonly number[] {
  const taken = new Map<string, number[]>();
  return edges.map(([a, b]) => {
    const [from, to] = [positions[a], positions[b]];
    if (from === undefined || to === undefined) return 0;
    const pair = [a, b].sort((x, y) => x - y).join(' ');
    const others = taken.get(pair) ?? [];
    taken.set(pair, others);
    // aside is another way when the link is written the other way round
    const sign = a < b ? 1 : -1;
    const isFree = (bend: number): boolean =>
      others.every((other) => Math.abs(other - bend * sign) >= PARALLEL_PX) &&
      !positions.some((position, i) => {
        const box = boxes[i];
        return (
          i !== a && i !== b && box !== undefined && crossesNode(from, to, bend, position, box)
        );
      });
    const found = CANDIDATE_BENDS.find(isFree) ?? 0;
    others.push(found * sign);
    return found;
  });
}

/** A point of a link, from 0 at its first end to 1; the same curve as the page draws (quadratic). */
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
  // far from it: most are
  const reach = Math.abs(bend) + width / 2;
  if (position.x < Math.min(from.x, to.x) - reach || position.x > Math.max(from.x, to.x) + reach) {
    return false;
  }
  for (let i = 1; i < SAMPLE_POINTS; i += 1) {
    const { x, y } = pointOnLink(from, to, bend, i / SAMPLE_POINTS);
    if (Math.abs(x - position.x) < width / 2 && Math.abs(y - position.y) < height / 2) return true;
  }
  return false;
}
