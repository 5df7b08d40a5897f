import { maxOf } from '../../../collections/lists.ts';
import { formatCount } from '../../../check/format.ts';
import { pointOnLink } from '../layout/bends.ts';
import type { PageLink, PageNetwork, PageNode } from '../network/network-data.ts';
import { activeStates, type ActiveOverlayState } from './network-state.ts';
import { describeLinkDirection } from './topology-state-list.tsx';
import { data } from './state.ts';

const CARD_HEIGHT = 38;
/**
 * The approximate width of the diagram on the page. The diagram of a large lab is scaled down to this width, so its
 * text is enlarged to stay readable.
 */
const DISPLAY_WIDTH_PX = 760;
/** The line height of a link label. */
const LINE_HEIGHT_PX = 13;
/** The distance between a node's box (its "card") and the symbol for the state of a port. */
const PORT_MARK_OFFSET_PX = 11;

/** Draws the topology. The changing states are drawn over the static parts. */
export function TopologyDiagram() {
  const { network } = data;
  return (
    <svg
      class={network.isLarge ? 'net large' : 'net'}
      viewBox={`0 0 ${network.width} ${network.height}`}
      style={{ maxWidth: `${Math.round(network.width * 1.35)}px` }}
      role="img"
      aria-label={`Topology with ${formatCount(network.nodes.length, 'node')} and ${formatCount(network.links.length, 'link')}. The list that follows describes its state.`}
    >
      <PlainLinks network={network} />
      {network.isLarge ? <NodeDots network={network} /> : <NodeCards network={network} />}
    </svg>
  );
}

interface NetworkProps {
  readonly network: PageNetwork;
}

interface Point {
  readonly x: number;
  readonly y: number;
}

/** Lookup tables that are built once per network. */
interface NetworkIndex {
  readonly nodes: ReadonlyMap<string, PageNode>;
  readonly links: ReadonlyMap<string, PageLink>;
  /** Keyed by 'node interface'. */
  readonly linksByEndpoint: ReadonlyMap<string, PageLink>;
}

let indexedNetwork: PageNetwork | undefined;
let networkIndex: NetworkIndex;

function getNetworkIndex(network: PageNetwork): NetworkIndex {
  if (indexedNetwork !== network) {
    indexedNetwork = network;
    networkIndex = {
      nodes: new Map(network.nodes.map((node) => [node.name, node])),
      links: new Map(network.links.map((link) => [link.id, link])),
      linksByEndpoint: new Map(
        network.links.flatMap((link) => [link.a, link.b].map((end) => [`${end.node} ${end.interface}`, link] as const)),
      ),
    };
  }
  return networkIndex;
}

/** Draws all links as one static path, because there may be thousands. */
function PlainLinks({ network }: NetworkProps) {
  return <path class="link-plain" d={network.links.map((link) => linkPath(link, network)).join('')} />;
}

function linkEndPoints(link: PageLink, network: PageNetwork): readonly [Point, Point] {
  const { nodes } = getNetworkIndex(network);
  const origin = { x: 0, y: 0 };
  return [nodes.get(link.a.node) ?? origin, nodes.get(link.b.node) ?? origin];
}

function linkPath(link: PageLink, network: PageNetwork): string {
  const [a, b] = linkEndPoints(link, network);
  return curvePath(a, b, link.bend ?? 0);
}

function curvePath(a: Point, b: Point, bend: number): string {
  const from = `M${a.x} ${a.y}`;
  if (bend === 0) return `${from}L${b.x} ${b.y}`;
  const { x, y } = pointOnLink(a, b, 2 * bend, 0.5);
  return `${from}Q${x.toFixed(1)} ${y.toFixed(1)} ${b.x} ${b.y}`;
}

function NodeCards({ network }: NetworkProps) {
  const currentStates = activeStates.value;
  return (
    <>
      <NeighborLines network={network} currentStates={currentStates} />
      <LinkStates network={network} currentStates={currentStates} />
      {network.nodes.map((node) => (
        <NodeCard key={node.name} node={node} now={currentStates} />
      ))}
      <PortMarks network={network} currentStates={currentStates} />
      <LinkLabels network={network} currentStates={currentStates} />
    </>
  );
}

interface CurrentStateProps extends NetworkProps {
  readonly currentStates: readonly ActiveOverlayState[];
}

const STYLE_PRIORITY = { bad: 0, lead: 1, wait: 2, off: 3, good: 4 } as const;

function NodeCard({
  node,
  now: currentStates,
}: {
  readonly node: PageNode;
  readonly now: readonly ActiveOverlayState[];
}) {
  const nodeStates = currentStates
    .filter(({ overlay }) => overlay.at.type === 'node' && overlay.at.node === node.name)
    .map((each) => (each.isConflict ? { ...each, look: 'bad' as const } : each))
    .sort((a, b) => STYLE_PRIORITY[a.look] - STYLE_PRIORITY[b.look]);
  const [first, ...others] = nodeStates;
  const maxCharacters = Math.floor((node.width - 8) / 5.6);
  const allLabels = nodeStates.map(({ say }) => say).join(', ');
  const text =
    first === undefined
      ? node.image
      : allLabels.length <= maxCharacters
        ? allLabels
        : `${first.say}${others.length > 0 ? ` +${others.length}` : ''}`;
  const flows = currentStates.filter(({ overlay }) => overlay.at.type === 'flow' && overlay.at.from === node.name);
  return (
    <g class={`card look-${first?.look ?? 'plain'}`}>
      <title>{[node.name, node.image, ...nodeStates.map(({ say }) => say)].join(', ')}</title>
      <rect x={node.x - node.width / 2} y={node.y - CARD_HEIGHT / 2} width={node.width} height={CARD_HEIGHT} rx="7" />
      <text class="card-name" x={node.x} y={text === '' ? node.y + 4 : node.y - 3}>
        {truncate(node.name, 24)}
      </text>
      <text class="card-text" x={node.x} y={node.y + 11}>
        {truncate(text, maxCharacters + 1)}
      </text>
      {flows.length > 0 && <ProbeBadge node={node} flows={flows} />}
    </g>
  );
}

function truncate(text: string, maxLength: number): string {
  return text.length <= maxLength ? text : `${text.slice(0, maxLength - 1)}…`;
}

/** Shows in the corner of a client node whether all its probes succeed. */
function ProbeBadge({ node, flows }: { readonly node: PageNode; readonly flows: readonly ActiveOverlayState[] }) {
  const failingFlows = flows.filter(({ look }) => look !== 'good');
  const [x, y] = [node.x + node.width / 2, node.y - CARD_HEIGHT / 2];
  return (
    <g class={`served ${failingFlows.length === 0 ? 'good' : 'bad'}`}>
      <title>{flows.map(({ say, overlay }) => `${overlay.by.split(/[.[]/u, 1)[0] ?? ''}: ${say}`).join(', ')}</title>
      <circle cx={x} cy={y} r="8" />
      <path
        transform={`translate(${x} ${y})`}
        d={failingFlows.length === 0 ? 'M-3.5 0 -1 3 4-3' : 'M-3-3 3 3M3-3-3 3'}
      />
    </g>
  );
}

/** Draws one line if both directions of a link look the same, and otherwise an arrow for each affected direction. */
function LinkStates({ network, currentStates }: CurrentStateProps) {
  return (
    <>
      {groupStatesByLink(network, currentStates).map(({ link, a, b, whole }) => {
        const [from, to] = linkEndPoints(link, network);
        const bend = link.bend ?? 0;
        const look = (states: readonly ActiveOverlayState[]): string =>
          states.some((state) => state.look === 'bad') ? 'bad' : 'wait';
        if (a.length > 0 && b.length > 0 && look(a) === look(b)) {
          return <path key={link.id} class={`link-now look-${look(a)}`} d={curvePath(from, to, bend)} />;
        }
        if (whole.length > 0) {
          return <path key={link.id} class="link-now look-bad" d={curvePath(from, to, bend)} />;
        }
        return (
          <g key={link.id}>
            {a.length > 0 && <Arrow from={from} to={to} bend={bend} look={look(a)} />}
            {b.length > 0 && <Arrow from={to} to={from} bend={-bend} look={look(b)} />}
          </g>
        );
      })}
    </>
  );
}

interface LinkStateGroup {
  readonly link: PageLink;
  /** The states of the direction from end `a` to end `b`. The next field has those of the opposite direction. */
  readonly a: readonly ActiveOverlayState[];
  readonly b: readonly ActiveOverlayState[];
  /** The states of the link as a whole. */
  readonly whole: readonly ActiveOverlayState[];
}

function groupStatesByLink(
  network: PageNetwork,
  currentStates: readonly ActiveOverlayState[],
): readonly LinkStateGroup[] {
  const groups = new Map<string, { a: ActiveOverlayState[]; b: ActiveOverlayState[]; whole: ActiveOverlayState[] }>();
  for (const each of currentStates) {
    const { at } = each.overlay;
    if (at.type !== 'direction' && at.type !== 'link') continue;
    const group = groups.get(at.link) ?? { a: [], b: [], whole: [] };
    groups.set(at.link, group);
    group[at.type === 'link' ? 'whole' : at.direction === 'a>b' ? 'a' : 'b'].push(each);
  }
  const { links } = getNetworkIndex(network);
  return [...groups].flatMap(([id, group]) => {
    const link = links.get(id);
    return link === undefined ? [] : [{ link, ...group }];
  });
}

interface ArrowProps {
  readonly from: Point;
  readonly to: Point;
  readonly bend: number;
  readonly look: string;
}

/** Draws an arrow next to the link, on the right side in the direction of travel. */
function Arrow({ from, to, bend, look }: ArrowProps) {
  const length = Math.max(1, Math.hypot(to.x - from.x, to.y - from.y));
  const offset = { x: (-4 * (to.y - from.y)) / length, y: (4 * (to.x - from.x)) / length };
  const [start, end] = [pointOnLink(from, to, bend, 0.22), pointOnLink(from, to, bend, 0.72)];
  const angle = (Math.atan2(end.y - start.y, end.x - start.x) * 180) / Math.PI;
  const at = `translate(${(end.x + offset.x).toFixed(1)} ${(end.y + offset.y).toFixed(1)}) rotate(${angle.toFixed(1)})`;
  return (
    <g class={`link-arrow look-${look}`}>
      <path
        class="link-now"
        d={`M${(start.x + offset.x).toFixed(1)} ${(start.y + offset.y).toFixed(1)}L${(end.x + offset.x).toFixed(1)} ${(end.y + offset.y).toFixed(1)}`}
      />
      <path class="head" transform={at} d="M0-6 10 0 0 6z" />
    </g>
  );
}

/** Labels each affected link near its middle. A label that would overlap something appears only in the state list. */
function LinkLabels({ network, currentStates }: CurrentStateProps) {
  const occupied: BoundingBox[] = network.nodes.map(({ x, y, width }) => boxAround(x, y, width, CARD_HEIGHT));
  return (
    <>
      {groupStatesByLink(network, currentStates).map(({ link, a, b, whole }) => {
        const lines = [...new Set([...a, ...b, ...whole].flatMap(({ say }) => say.split(', ')))];
        const [from, to] = linkEndPoints(link, network);
        const middle = pointOnLink(from, to, link.bend ?? 0, 0.5);
        const width = maxOf(lines.map((line) => line.length)) * 6.1 + 6;
        const height = lines.length * LINE_HEIGHT_PX;
        const isVertical = Math.abs(to.y - from.y) > Math.abs(to.x - from.x);
        const candidates = isVertical
          ? [
              { x: middle.x + width / 2 + 7, y: middle.y },
              { x: middle.x - width / 2 - 7, y: middle.y },
            ]
          : [
              { x: middle.x, y: middle.y - height / 2 - 6 },
              { x: middle.x, y: middle.y + height / 2 + 6 },
            ];
        // A label that covers another link could be mistaken for a label of that link. The last resort is the middle of
        // this link.
        const others = network.links.filter((other) => other !== link);
        const position = [...candidates, middle].find(({ x, y }) => {
          const box = boxAround(x, y, width, height);
          return (
            isInsideDiagram(box, network) &&
            !occupied.some((other) => overlaps(box, other)) &&
            !others.some((other) => linkCrossesBox(other, box, network))
          );
        });
        if (position === undefined) return null;
        occupied.push(boxAround(position.x, position.y, width, height));
        const isBad = [...a, ...b, ...whole].some(({ look }) => look === 'bad');
        return (
          <text key={link.id} class={`link-text look-${isBad ? 'bad' : 'wait'}`}>
            <title>
              {[...a, ...b]
                .map(
                  ({ overlay }) =>
                    `${overlay.about ?? ''}, ${overlay.at.type === 'direction' ? describeLinkDirection(overlay.at) : ''}`,
                )
                .join('; ')}
            </title>
            {lines.map((line, i) => (
              <tspan key={line} x={position.x} y={position.y - height / 2 + (i + 0.78) * LINE_HEIGHT_PX}>
                {line}
              </tspan>
            ))}
          </text>
        );
      })}
    </>
  );
}

interface BoundingBox {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

function boxAround(x: number, y: number, width: number, height: number): BoundingBox {
  return { left: x - width / 2, right: x + width / 2, top: y - height / 2, bottom: y + height / 2 };
}

function overlaps(a: BoundingBox, b: BoundingBox): boolean {
  return a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
}

function linkCrossesBox(link: PageLink, box: BoundingBox, network: PageNetwork): boolean {
  const [a, b] = linkEndPoints(link, network);
  const steps = Math.ceil(Math.hypot(b.x - a.x, b.y - a.y) / (LINE_HEIGHT_PX / 2));
  for (let step = 1; step < steps; step += 1) {
    const { x, y } = pointOnLink(a, b, link.bend ?? 0, step / steps);
    if (overlaps(box, boxAround(x, y, 0, 0))) return true;
  }
  return false;
}

function isInsideDiagram({ left, right, top, bottom }: BoundingBox, { width, height }: PageNetwork): boolean {
  return left >= 0 && top >= 0 && right <= width && bottom <= height;
}

/** Marks the ports that are blocking or in transition, at the ends of their links. */
function PortMarks({ network, currentStates }: CurrentStateProps) {
  const { linksByEndpoint } = getNetworkIndex(network);
  return (
    <>
      {currentStates.map(({ overlay: { at }, say, look }) => {
        if (at.type !== 'port') return null;
        const link = linksByEndpoint.get(`${at.node} ${at.interface}`);
        if (link === undefined) return null;
        const { x, y } = pointNextToCard(link, at.node, network);
        const mark = look === 'wait' ? 'M-3.5 0h.1M0 0h.1M3.5 0h.1' : look === 'off' ? 'M-4 0H4' : 'M-3-3 3 3M3-3-3 3';
        return (
          <g
            key={`${at.node} ${at.interface} ${say}`}
            class={`port look-${look}`}
            transform={`translate(${x.toFixed(1)} ${y.toFixed(1)})`}
          >
            <title>{`${at.node} ${at.interface} ${say}`}</title>
            <circle r="7.5" />
            <path d={mark} />
          </g>
        );
      })}
    </>
  );
}

function pointNextToCard(link: PageLink, node: string, network: PageNetwork): Point {
  const isA = link.a.node === node;
  const [a, b] = linkEndPoints(link, network);
  const card = getNetworkIndex(network).nodes.get(node);
  if (card === undefined) return a;
  for (let step = 1; step < 40; step += 1) {
    const point = pointOnLink(a, b, link.bend ?? 0, isA ? step / 40 : 1 - step / 40);
    const isOutsideCard =
      Math.abs(point.x - card.x) > card.width / 2 + PORT_MARK_OFFSET_PX ||
      Math.abs(point.y - card.y) > CARD_HEIGHT / 2 + PORT_MARK_OFFSET_PX;
    if (isOutsideCard) return point;
  }
  return pointOnLink(a, b, link.bend ?? 0, 0.5);
}

/** Draws a line next to the link between routing neighbors. Its style shows whether their session is up. */
function NeighborLines({ network, currentStates }: CurrentStateProps) {
  const { nodes } = getNetworkIndex(network);
  const pairs = new Map<string, { from: Point; to: Point; isGood: boolean }>();
  for (const { overlay, look } of currentStates) {
    if (overlay.at.type !== 'neighbours') continue;
    const [one = '', other = ''] = [overlay.at.from, overlay.at.to].sort();
    const [from, to] = [nodes.get(one), nodes.get(other)];
    if (from === undefined || to === undefined) continue;
    const key = JSON.stringify([one, other]);
    const isGood = look === 'good' && pairs.get(key)?.isGood !== false;
    pairs.set(key, { from, to, isGood });
  }
  const all = [...pairs.values()];
  return (
    <>
      {[true, false].map((isGood) => (
        <path
          key={String(isGood)}
          class={`neighbors ${isGood ? 'good' : 'bad'}`}
          d={all
            .filter((pair) => pair.isGood === isGood)
            .map(({ from, to }) => curvePath(from, to, network.isLarge ? 0 : 9))
            .join('')}
        />
      ))}
    </>
  );
}

/** The maximum number of labels in a large lab. More would hide the diagram. */
const MAX_DOT_LABELS = 16;

/** Draws a large lab as dots. Only nodes with a state get a color, and a label if there is space. */
function NodeDots({ network }: NetworkProps) {
  const { nodes } = getNetworkIndex(network);
  const currentStates = activeStates.value;
  const scale = Math.max(1, network.width / DISPLAY_WIDTH_PX);
  const statesByNode = new Map<string, { readonly node: PageNode; readonly states: readonly ActiveOverlayState[] }>();
  for (const each of currentStates) {
    const { at } = each.overlay;
    const name = at.type === 'node' || at.type === 'port' ? at.node : at.type === 'flow' ? at.from : '';
    const node = nodes.get(name);
    if (node !== undefined) {
      statesByNode.set(name, { node, states: [...(statesByNode.get(name)?.states ?? []), each] });
    }
  }
  const dots = [...statesByNode.values()].map(({ node, states }) => {
    const [first] = states
      .map(({ look, isConflict }) => (isConflict ? 'bad' : look))
      .sort((a, b) => STYLE_PRIORITY[a] - STYLE_PRIORITY[b]);
    return {
      node,
      look: first ?? 'good',
      text: [...new Set(states.map(({ say }) => say))].join(', '),
    };
  });
  const links = groupStatesByLink(network, currentStates).map(({ link, a, b, whole }) => {
    const all = [...a, ...b, ...whole];
    const [from, to] = linkEndPoints(link, network);
    const text = [...new Set(all.map(({ say }) => say))].join(', ');
    const look = all.some((each) => each.look === 'bad') ? 'bad' : 'wait';
    return { link, look, text, middle: pointOnLink(from, to, 0, 0.5) };
  });
  const labels = [
    ...links.map(({ link, look, text, middle }) => ({
      ...middle,
      look,
      text: `${link.id}: ${text}`,
    })),
    ...dots
      .filter(({ look }) => look === 'bad' || look === 'lead')
      .map(({ node, look, text }) => ({
        x: node.x,
        y: node.y,
        look,
        text: `${node.name}: ${text}`,
      })),
  ];
  return (
    <>
      <NeighborLines network={network} currentStates={currentStates} />
      <AllDots network={network} unit={scale} />
      {links.map(({ link, look, text }) => (
        <path
          key={link.id}
          class={`link-now look-${look}`}
          style={{ strokeWidth: `${4 * scale}px` }}
          d={linkPath(link, network)}
        >
          <title>{`${link.id}: ${text}`}</title>
        </path>
      ))}
      {dots.map(({ node, look, text }) => (
        <circle key={node.name} class={`dot look-${look}`} cx={node.x} cy={node.y} r={5 * scale}>
          <title>{`${node.name}: ${text}`}</title>
        </circle>
      ))}
      <DotLabels network={network} labels={labels} scale={scale} />
    </>
  );
}

interface DotLabelsProps extends NetworkProps {
  readonly labels: readonly (Point & { readonly look: string; readonly text: string })[];
  readonly scale: number;
}

function DotLabels({ network, labels, scale }: DotLabelsProps) {
  const occupied: BoundingBox[] = [];
  return (
    <>
      {labels.slice(0, MAX_DOT_LABELS).map(({ x, y, look, text }) => {
        const [width, height] = [(text.length * 6.4 + 8) * scale, 15 * scale];
        const labelPosition = [1, -1, 2, -2, 3, -3]
          .map((row) => ({
            x: Math.max(width / 2, Math.min(x, network.width - width / 2)),
            y: y - row * 15 * scale,
          }))
          .find((position) => {
            const box = boxAround(position.x, position.y, width, height);
            return isInsideDiagram(box, network) && !occupied.some((other) => overlaps(box, other));
          });
        if (labelPosition === undefined) return null;
        occupied.push(boxAround(labelPosition.x, labelPosition.y, width, height));
        return (
          <text
            key={text}
            class={`dot-name look-${look}`}
            x={labelPosition.x}
            y={labelPosition.y + 4 * scale}
            style={{ fontSize: `${11 * scale}px`, strokeWidth: `${4 * scale}px` }}
          >
            {text}
          </text>
        );
      })}
    </>
  );
}

function AllDots({ network, unit: scale }: NetworkProps & { readonly unit: number }) {
  return (
    <>
      {network.nodes.map(({ name, x, y }) => (
        <circle key={name} class="dot" cx={x} cy={y} r={3 * scale}>
          <title>{name}</title>
        </circle>
      ))}
    </>
  );
}
