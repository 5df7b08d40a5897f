import type { Topology, TopologyNode } from '../../../lab/topology.ts';
import { computeBends, type NodeBox } from './bends.ts';
import { findManualPositions } from './manual-positions.ts';
import type { Graph, NodePosition } from './graph.ts';
import { layoutInTiers } from './tiered-layout.ts';
import { layoutLargeGraph } from './large-layout.ts';
import { assignTiers } from './tiers.ts';

/** A lab as a drawing, which is the same each time. px. */
export interface LabLayout {
  readonly width: number;
  readonly height: number;
  /** there is room for the names of few nodes only: the others are dots */
  readonly isLarge: boolean;
  /** of the topology's nodes, in its order */
  readonly places: readonly Readonly<NodePosition>[];
  readonly boxes: readonly NodeBox[];
  /** of the topology's links, in its order: see bendsOf */
  readonly bends: readonly number[];
}

/** Up to here nodes are drawn with their names. */
const MAX_NAMED_NODES = 40;
const DOT: NodeBox = { width: 9, height: 9 };
const CARD_HEIGHT = 38;
const MIN_CARD_WIDTH = 62;
/** of a text in a card */
const MAX_CARD_CHARACTERS = 24;
/** px between two cards, at least */
const GAP = { x: 18, y: 34 };
const ROW_PX = 80;
const MARGIN = 16;
/** px between neighbours in a row: room for what a fault does to the link that joins them */
const LINK_GAP = 78;
/** A ring of more nodes than this is no row. */
const MAX_RING_NODES_IN_ROW = 4;
const MAX_ROW_NODES = 200;
const MAX_ROWS = 8;

interface LabLayoutOptions {
  /** nodes that are users, where no role says who is one */
  readonly users?: ReadonlySet<string>;
  /** the longest text that stands below the name of a node, in characters */
  readonly textBelow?: (node: string) => number;
}

export function layoutLab(topology: Topology, options: LabLayoutOptions = {}): LabLayout {
  const { users = new Set<string>(), textBelow = () => 0 } = options;
  const { nodes, links } = topology;
  const index = new Map(nodes.map((node, i) => [node.name, i]));
  const edges = links.map(({ a, b }): readonly [number, number] => [
    index.get(a.node) ?? 0,
    index.get(b.node) ?? 0,
  ]);
  const graph = { size: nodes.length, edges: edges.filter(([a, b]) => a !== b) };
  const isLarge = nodes.length > MAX_NAMED_NODES;
  const boxes = nodes.map((node) => (isLarge ? DOT : cardSize(node, textBelow(node.name))));
  const manual = findManualPositions(topology, graph);
  const separate = (found: readonly Readonly<NodePosition>[]): readonly Readonly<NodePosition>[] =>
    isLarge ? found : scaleToSeparate(found, boxes);
  const places =
    manual === undefined
      ? (tryTieredLayout(nodes, users, graph, boxes) ?? separate(layoutLargeGraph(graph).places))
      : separate(manual);
  const bends = isLarge ? edges.map(() => 0) : computeBends(places, boxes, edges);
  return { ...fitFrame(places, boxes, bends), isLarge, boxes, bends };
}

function cardSize({ name }: TopologyNode, textBelow: number): NodeBox {
  // longer texts are cut off by the page
  const text = Math.max(
    Math.min(MAX_CARD_CHARACTERS, name.length) * 7,
    Math.min(MAX_CARD_CHARACTERS, textBelow) * 6,
  );
  const width = Math.max(MIN_CARD_WIDTH, text + 18);
  return { width, height: CARD_HEIGHT };
}

/** undefined: rows would not show what it is, as of a ring or a long chain. */
function tryTieredLayout(
  nodes: readonly TopologyNode[],
  users: ReadonlySet<string>,
  graph: Graph,
  boxes: readonly NodeBox[],
): readonly NodePosition[] | undefined {
  const isLarge = boxes[0] === DOT;
  const tiers = assignTiers(
    nodes.map(({ name, labels, image }) => {
      const level = Number.parseFloat(labels['graph-level'] ?? '');
      return {
        role: labels['role'] ?? labels['graph-icon'] ?? '',
        isServed: users.has(name),
        image,
        ...(Number.isFinite(level) && { tier: level }),
      };
    }),
    graph,
  );
  const sizes: number[] = [];
  for (const tier of tiers) sizes[tier] = (sizes[tier] ?? 0) + 1;
  const within = sizes.map(() => 0);
  for (const [a, b] of graph.edges) {
    const tier = tiers[a] ?? 0;
    if (tier === tiers[b]) within[tier] = (within[tier] ?? 0) + 1;
  }
  const isTangled = sizes.some(
    (size, tier) => size > MAX_RING_NODES_IN_ROW && (within[tier] ?? 0) >= size,
  );
  const longest = Math.max(...sizes);
  if (isTangled || longest > MAX_ROW_NODES || sizes.length > MAX_ROWS) return undefined;
  const rows = nodes.map(({ labels }, i) => {
    const tier = tiers[i] ?? 0;
    const nodeWidth = (boxes[i]?.width ?? 0) + (isLarge ? 4 : GAP.x);
    // few above many: they stand apart, so that their links can be told from each other
    const width = isLarge
      ? Math.max(nodeWidth, (0.6 * nodeWidth * longest) / (sizes[tier] ?? 1))
      : nodeWidth;
    return { site: labels['site'] ?? labels['graph-group'] ?? '', tier, width };
  });
  // links of a wide row to the next one need room to spread
  const rowHeight = isLarge ? Math.max(ROW_PX, longest * 2.5) : ROW_PX;
  return layoutInTiers(rows, graph, rowHeight, isLarge ? 0 : LINK_GAP);
}

/** The same picture, so much larger that no two nodes touch. */
function scaleToSeparate(
  places: readonly Readonly<NodePosition>[],
  boxes: readonly NodeBox[],
): readonly NodePosition[] {
  const order = [...places.keys()].sort((a, b) => (places[a]?.x ?? 0) - (places[b]?.x ?? 0));
  let scale = 0;
  for (const [at, i] of order.entries()) {
    for (const j of order.slice(at + 1)) {
      const [one, other, box, next] = [places[i], places[j], boxes[i], boxes[j]];
      if (one === undefined || other === undefined || !box || !next) continue;
      const wide = ((box.width + next.width) / 2 + GAP.x) / Math.abs(other.x - one.x);
      // the ones that follow are further away still
      if (wide <= scale) break;
      const high = ((box.height + next.height) / 2 + GAP.y) / Math.abs(other.y - one.y);
      scale = Math.max(scale, Math.min(wide, high));
    }
  }
  const factor = scale === 0 || !Number.isFinite(scale) ? 1 : scale;
  return places.map(({ x, y }) => ({ x: x * factor, y: y * factor }));
}

/** With its corner at 0, and room for everything that is drawn. */
function fitFrame(
  places: readonly Readonly<NodePosition>[],
  boxes: readonly NodeBox[],
  bends: readonly number[],
): Pick<LabLayout, 'width' | 'height' | 'places'> {
  const min = { x: Infinity, y: Infinity };
  const max = { x: -Infinity, y: -Infinity };
  for (const [i, { x, y }] of places.entries()) {
    const { width, height } = boxes[i] ?? DOT;
    [min.x, min.y] = [Math.min(min.x, x - width / 2), Math.min(min.y, y - height / 2)];
    [max.x, max.y] = [Math.max(max.x, x + width / 2), Math.max(max.y, y + height / 2)];
  }
  const bent = bends.reduce((widest, bend) => Math.max(widest, Math.abs(bend)), 0);
  const margin = MARGIN + bent / 2;
  const round = (value: number): number => Math.round(value * 10) / 10;
  return {
    width: Math.ceil(max.x - min.x + 2 * margin),
    height: Math.ceil(max.y - min.y + 2 * margin),
    places: places.map(({ x, y }) => ({
      x: round(x - min.x + margin),
      y: round(y - min.y + margin),
    })),
  };
}
