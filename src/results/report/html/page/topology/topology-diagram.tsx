import { truncate } from '../../../../../base/text/cut-at-word.ts';
import { maxOf, unique } from '../../../../../base/collections/lists.ts';
import { appendTo, getOrCreate, memoizeByIdentity } from '../../../../../base/collections/maps.ts';
import { formatCount } from '../../../../../base/text/format.ts';
import { pointOnLink } from '../../layout/bends.ts';
import type { PageLink, PageNetwork, PageNode } from '../../network/network-data.ts';
import { activeStates, type ActiveOverlayState } from './network-state.ts';
import { describeLinkDirection } from './topology-state-list.tsx';
import { data } from '../state/state.ts';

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
export function TopologyDiagram({ zoom }: { readonly zoom: number }) {
  const { network } = data;
  return (
    <svg
      class={network.isLarge ? 'net large' : 'net'}
      viewBox={`0 0 ${network.width} ${network.height}`}
      role="img"
      aria-label={`Topology with ${formatCount(network.nodes.length, 'node')} and ${formatCount(network.links.length, 'link')}. The list that follows describes its state.`}
    >
      <PlainLinks network={network} />
      {network.isLarge ? <NodeDots network={network} zoom={zoom} /> : <NodeCards network={network} />}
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

/** Returns lookup tables that are built once per network. */
const getNetworkIndex = memoizeByIdentity(({ nodes, links }: PageNetwork) => ({
  nodes: new Map(nodes.map((node) => [node.name, node])),
  links: new Map(links.map((link) => [link.id, link])),
  /** Keyed by 'node interface'. */
  linksByEndpoint: new Map<string, PageLink>(
    links.flatMap((link) => [link.a, link.b].map((end) => [`${end.node} ${end.interface}`, link] as const)),
  ),
}));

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

function formatPoint({ x, y }: Point): string {
  return `${x.toFixed(1)} ${y.toFixed(1)}`;
}

function curvePath(a: Point, b: Point, bend: number): string {
  const from = `M${a.x} ${a.y}`;
  if (bend === 0) return `${from}L${b.x} ${b.y}`;
  return `${from}Q${formatPoint(pointOnLink(a, b, 2 * bend, 0.5))} ${b.x} ${b.y}`;
}

function NodeCards({ network }: NetworkProps) {
  const currentStates = activeStates.value;
  return (
    <>
      <NeighborLines network={network} currentStates={currentStates} />
      <LinkStates network={network} currentStates={currentStates} />
      {network.nodes.map((node) => (
        <NodeCard key={node.name} node={node} currentStates={currentStates} />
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

/** Returns the style of a state. A conflict, such as a second master, is drawn as a failure. */
function getStyle({ style, isConflict }: ActiveOverlayState): ActiveOverlayState['style'] {
  return isConflict ? 'bad' : style;
}

function sortByStylePriority(states: readonly ActiveOverlayState[]): readonly ActiveOverlayState[] {
  return states.toSorted((a, b) => STYLE_PRIORITY[getStyle(a)] - STYLE_PRIORITY[getStyle(b)]);
}

/** Returns 'bad' for a link that is cut, and 'wait' for a link that is impaired. */
function getLinkStyle(states: readonly ActiveOverlayState[]): 'bad' | 'wait' {
  return states.some(({ style }) => style === 'bad') ? 'bad' : 'wait';
}

/** Joins the labels if they fit. Otherwise returns the first label and the number of others, such as 'master +2'. */
function fitLabels(labels: readonly string[], maxCharacters: number): string {
  const joined = labels.join(', ');
  return joined.length <= maxCharacters || labels.length === 1 ? joined : `${labels[0] ?? ''} +${labels.length - 1}`;
}

function NodeCard({ node, currentStates }: Omit<CurrentStateProps, 'network'> & { readonly node: PageNode }) {
  const nodeStates = sortByStylePriority(
    currentStates.filter(({ overlay }) => overlay.target.type === 'node' && overlay.target.node === node.name),
  );
  const [mainState] = nodeStates;
  const labels = unique(nodeStates.map(({ label }) => label));
  const maxCharacters = Math.floor((node.width - 8) / 5.6);
  const text = mainState === undefined ? node.image : fitLabels(labels, maxCharacters);
  const flows = currentStates.filter(
    ({ overlay }) => overlay.target.type === 'flow' && overlay.target.from === node.name,
  );
  return (
    <g class={`card style-${mainState === undefined ? 'plain' : getStyle(mainState)}`}>
      <title>{[node.name, node.image, ...labels].join(', ')}</title>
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

const CHECK_MARK_PATH = 'M-3.5 0 -1 3 4-3';
const CROSS_PATH = 'M-3-3 3 3M3-3-3 3';
const DASH_PATH = 'M-4 0H4';
const ELLIPSIS_PATH = 'M-3.5 0h.1M0 0h.1M3.5 0h.1';
const PORT_MARK_PATHS = {
  good: CHECK_MARK_PATH,
  lead: CHECK_MARK_PATH,
  wait: ELLIPSIS_PATH,
  off: DASH_PATH,
  bad: CROSS_PATH,
};

/** Shows in the corner of a client node whether all its probes succeed. */
function ProbeBadge({ node, flows }: { readonly node: PageNode; readonly flows: readonly ActiveOverlayState[] }) {
  const isHealthy = flows.every(({ style }) => style === 'good');
  const [x, y] = [node.x + node.width / 2, node.y - CARD_HEIGHT / 2];
  return (
    <g class={`probe-badge ${isHealthy ? 'good' : 'bad'}`}>
      <title>
        {flows.map(({ label, overlay }) => `${overlay.source.split(/[.[]/u, 1)[0] ?? ''}: ${label}`).join(', ')}
      </title>
      <circle cx={x} cy={y} r="8" />
      <path transform={`translate(${x} ${y})`} d={isHealthy ? CHECK_MARK_PATH : CROSS_PATH} />
    </g>
  );
}

/** Draws one line if both directions of a link look the same, and otherwise an arrow for each affected direction. */
function LinkStates({ network, currentStates }: CurrentStateProps) {
  return (
    <>
      {groupStatesByLink(network, currentStates).map(({ link, aToB, bToA, wholeLink }) => {
        const [from, to] = linkEndPoints(link, network);
        const bend = link.bend ?? 0;
        if (aToB.length > 0 && bToA.length > 0 && getLinkStyle(aToB) === getLinkStyle(bToA)) {
          return <path key={link.id} class={`link-state style-${getLinkStyle(aToB)}`} d={curvePath(from, to, bend)} />;
        }
        if (wholeLink.length > 0) {
          return <path key={link.id} class="link-state style-bad" d={curvePath(from, to, bend)} />;
        }
        return (
          <g key={link.id}>
            {aToB.length > 0 && <Arrow from={from} to={to} bend={bend} style={getLinkStyle(aToB)} />}
            {bToA.length > 0 && <Arrow from={to} to={from} bend={-bend} style={getLinkStyle(bToA)} />}
          </g>
        );
      })}
    </>
  );
}

/** The states of a link: those of each direction, and those of the link as a whole. */
type LinkStatesByPart = Readonly<Record<'aToB' | 'bToA' | 'wholeLink', ActiveOverlayState[]>>;

function groupStatesByLink(
  network: PageNetwork,
  currentStates: readonly ActiveOverlayState[],
): readonly (LinkStatesByPart & { readonly link: PageLink; readonly states: readonly ActiveOverlayState[] })[] {
  const groups = new Map<string, LinkStatesByPart>();
  for (const state of currentStates) {
    const { target } = state.overlay;
    if (target.type !== 'direction' && target.type !== 'link') continue;
    const group = getOrCreate(groups, target.link, () => ({ aToB: [], bToA: [], wholeLink: [] }));
    if (target.type === 'link') group.wholeLink.push(state);
    else group[target.direction === 'a>b' ? 'aToB' : 'bToA'].push(state);
  }
  const { links } = getNetworkIndex(network);
  return [...groups].flatMap(([id, group]) => {
    const link = links.get(id);
    return link === undefined ? [] : [{ link, ...group, states: [...group.aToB, ...group.bToA, ...group.wholeLink] }];
  });
}

interface ArrowProps {
  readonly from: Point;
  readonly to: Point;
  readonly bend: number;
  readonly style: string;
}

/** Draws an arrow next to the link, on the right side in the direction of travel. */
function Arrow({ from, to, bend, style }: ArrowProps) {
  const length = Math.max(1, Math.hypot(to.x - from.x, to.y - from.y));
  const offset = { x: (-4 * (to.y - from.y)) / length, y: (4 * (to.x - from.x)) / length };
  const [start, end] = [pointOnLink(from, to, bend, 0.22), pointOnLink(from, to, bend, 0.72)];
  const angle = (Math.atan2(end.y - start.y, end.x - start.x) * 180) / Math.PI;
  const formatWithOffset = ({ x, y }: Point): string => formatPoint({ x: x + offset.x, y: y + offset.y });
  return (
    <g class={`link-arrow style-${style}`}>
      <path class="link-state" d={`M${formatWithOffset(start)}L${formatWithOffset(end)}`} />
      <path
        class="head"
        transform={`translate(${formatWithOffset(end)}) rotate(${angle.toFixed(1)})`}
        d="M0-6 10 0 0 6z"
      />
    </g>
  );
}

/** Labels each affected link near its middle. A label that would overlap something appears only in the state list. */
function LinkLabels({ network, currentStates }: CurrentStateProps) {
  const occupied: BoundingBox[] = network.nodes.map(({ x, y, width }) => boxAround(x, y, width, CARD_HEIGHT));
  return (
    <>
      {groupStatesByLink(network, currentStates).map(({ link, aToB, bToA, states }) => {
        const lines = unique(states.flatMap(({ label }) => label.split(', ')));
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
        const causes = [...aToB, ...bToA].map(
          ({ overlay: { description = '', target } }) =>
            `${description}, ${target.type === 'direction' ? describeLinkDirection(target) : ''}`,
        );
        return (
          <text key={link.id} class={`link-text style-${getLinkStyle(states)}`}>
            <title>{causes.join('; ')}</title>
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

/** Marks the states of ports at the ends of their links. */
function PortMarks({ network, currentStates }: CurrentStateProps) {
  const { linksByEndpoint } = getNetworkIndex(network);
  return (
    <>
      {currentStates.map(({ overlay: { target }, label, style }) => {
        if (target.type !== 'port') return null;
        const link = linksByEndpoint.get(`${target.node} ${target.interface}`);
        if (link === undefined) return null;
        const position = pointNextToCard(link, target.node, network);
        const title = `${target.node} ${target.interface} ${label}`;
        return (
          <g key={title} class={`port style-${style}`} transform={`translate(${formatPoint(position)})`}>
            <title>{title}</title>
            <circle r="7.5" />
            <path d={PORT_MARK_PATHS[style]} />
          </g>
        );
      })}
    </>
  );
}

/** Follows a link from one of its nodes, and returns the first point that is clear of the node's card. */
function pointNextToCard(link: PageLink, node: string, network: PageNetwork): Point {
  const startsAtA = link.a.node === node;
  const [a, b] = linkEndPoints(link, network);
  const card = getNetworkIndex(network).nodes.get(node);
  if (card === undefined) return a;
  const steps = 40;
  for (let step = 1; step < steps; step += 1) {
    const point = pointOnLink(a, b, link.bend ?? 0, startsAtA ? step / steps : 1 - step / steps);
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
  for (const { overlay, style } of currentStates) {
    if (overlay.target.type !== 'neighbours') continue;
    const [one = '', other = ''] = [overlay.target.from, overlay.target.to].sort();
    const [from, to] = [nodes.get(one), nodes.get(other)];
    if (from === undefined || to === undefined) continue;
    const key = JSON.stringify([one, other]);
    const isGood = style === 'good' && pairs.get(key)?.isGood !== false;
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

/** The maximum number of state labels in a large lab. More would hide the diagram. */
const MAX_DOT_LABELS = 16;

/** Draws a large lab as dots. Only nodes with a state get a color, and a label if there is space. Zooming adds the names. */
function NodeDots({ network, zoom }: NetworkProps & { readonly zoom: number }) {
  const { nodes } = getNetworkIndex(network);
  const currentStates = activeStates.value;
  const scale = Math.max(1, network.width / DISPLAY_WIDTH_PX) / zoom;
  const statesByNode = new Map<PageNode, ActiveOverlayState[]>();
  for (const state of currentStates) {
    const { target } = state.overlay;
    const name =
      target.type === 'node' || target.type === 'port' ? target.node : target.type === 'flow' ? target.from : '';
    const node = nodes.get(name);
    if (node !== undefined) appendTo(statesByNode, node, state);
  }
  const describe = (subject: string, states: readonly ActiveOverlayState[]): string =>
    `${subject}: ${unique(states.map(({ label }) => label)).join(', ')}`;
  const dots = [...statesByNode].map(([{ name, x, y }, states]) => {
    const [style = 'good'] = sortByStylePriority(states).map(getStyle);
    return { name, x, y, style, text: describe(name, states) };
  });
  const links = groupStatesByLink(network, currentStates).map(({ link, states }) => {
    const middle = pointOnLink(...linkEndPoints(link, network), 0, 0.5);
    return { link, ...middle, style: getLinkStyle(states), text: describe(link.id, states) };
  });
  const labels = [...links, ...dots.filter(({ style }) => style === 'bad' || style === 'lead')];
  const labeled = new Set(labels.slice(0, MAX_DOT_LABELS).map(formatPoint));
  const names = (zoom === 1 ? [] : network.nodes)
    .filter((node) => !labeled.has(formatPoint(node)))
    .map(({ name, x, y }) => ({ x, y, style: 'plain', text: name }));
  return (
    <>
      <NeighborLines network={network} currentStates={currentStates} />
      <AllDots network={network} scale={scale} />
      {links.map(({ link, style, text }) => (
        <path
          key={link.id}
          class={`link-state style-${style}`}
          style={{ strokeWidth: `${4 * scale}px` }}
          d={linkPath(link, network)}
        >
          <title>{text}</title>
        </path>
      ))}
      {dots.map(({ name, x, y, style, text }) => (
        <circle key={name} class={`dot style-${style}`} cx={x} cy={y} r={5 * scale}>
          <title>{text}</title>
        </circle>
      ))}
      <DotLabels network={network} labels={[...labels.slice(0, MAX_DOT_LABELS), ...names]} scale={scale} />
    </>
  );
}

interface DotLabelsProps extends NetworkProps {
  readonly labels: readonly (Point & { readonly style: string; readonly text: string })[];
  readonly scale: number;
}

function DotLabels({ network, labels, scale }: DotLabelsProps) {
  const occupied: BoundingBox[] = [];
  return (
    <>
      {labels.map(({ x, y, style, text }) => {
        const [width, height] = [(text.length * 6.4 + 8) * scale, 15 * scale];
        // Try the lines above and below the point, nearest first. A plain name must be next to its dot.
        const labelPosition = (style === 'plain' ? [1, -1] : [1, -1, 2, -2, 3, -3])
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
            class={`dot-name style-${style}`}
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

function AllDots({ network, scale }: NetworkProps & { readonly scale: number }) {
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
