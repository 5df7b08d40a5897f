import { countText } from '../../../check/words.ts';
import { pointOn } from '../layout/bends.ts';
import type { PageLink, PageNetwork, PageNode } from '../network/network-data.ts';
import { said, type Said } from './network-state.ts';
import { wayText } from './network-words.tsx';
import { data } from './state.ts';

const CARD_HEIGHT = 38;
/** A large lab is drawn smaller, and what is to be read in it larger: about that wide on the page, px. */
const PAGE_PX = 760;
/** px of a line of a link's text */
const LINE_PX = 13;
/** px between the edge of a card and the mark of a port */
const PORT_PX = 11;

/** The lab as a drawing. What changes in it is drawn over what does not. */
export function NetworkPicture() {
  const { network } = data;
  return (
    <svg
      class={network.isLarge ? 'net large' : 'net'}
      viewBox={`0 0 ${String(network.width)} ${String(network.height)}`}
      style={{ maxWidth: `${String(Math.round(network.width * 1.35))}px` }}
      role="img"
      aria-label={`Topology with ${countText(network.nodes.length, 'node')} and ${countText(network.links.length, 'link')}. The list that follows describes its state.`}
    >
      <PlainLinks network={network} />
      {network.isLarge ? <Dots network={network} /> : <Cards network={network} />}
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

/** Looks up parts by name: made once for a network. */
interface Parts {
  readonly nodes: ReadonlyMap<string, PageNode>;
  readonly links: ReadonlyMap<string, PageLink>;
  /** by 'node interface' */
  readonly ends: ReadonlyMap<string, PageLink>;
}

let partsFor: PageNetwork | undefined;
let parts: Parts;

function partsOf(network: PageNetwork): Parts {
  if (partsFor !== network) {
    partsFor = network;
    parts = {
      nodes: new Map(network.nodes.map((node) => [node.name, node])),
      links: new Map(network.links.map((link) => [link.id, link])),
      ends: new Map(
        network.links.flatMap((link) =>
          [link.a, link.b].map((end) => [`${end.node} ${end.interface}`, link] as const),
        ),
      ),
    };
  }
  return parts;
}

/** All of them in one line: there may be thousands, and no moment changes them. */
function PlainLinks({ network }: NetworkProps) {
  return (
    <path class="link-plain" d={network.links.map((link) => curveOf(link, network)).join('')} />
  );
}

function endsOf(link: PageLink, network: PageNetwork): readonly [Point, Point] {
  const { nodes } = partsOf(network);
  const nowhere = { x: 0, y: 0 };
  return [nodes.get(link.a.node) ?? nowhere, nodes.get(link.b.node) ?? nowhere];
}

function curveOf(link: PageLink, network: PageNetwork): string {
  const [a, b] = endsOf(link, network);
  return curve(a, b, link.bend ?? 0);
}

function curve(a: Point, b: Point, bend: number): string {
  const from = `M${String(a.x)} ${String(a.y)}`;
  if (bend === 0) return `${from}L${String(b.x)} ${String(b.y)}`;
  const { x, y } = pointOn(a, b, 2 * bend, 0.5);
  return `${from}Q${x.toFixed(1)} ${y.toFixed(1)} ${String(b.x)} ${String(b.y)}`;
}

function Cards({ network }: NetworkProps) {
  const now = said.value;
  return (
    <>
      <Neighbours network={network} now={now} />
      <LinkStates network={network} now={now} />
      {network.nodes.map((node) => (
        <Card key={node.name} node={node} now={now} />
      ))}
      <Ports network={network} now={now} />
      <LinkTexts network={network} now={now} />
    </>
  );
}

interface NowProps extends NetworkProps {
  readonly now: readonly Said[];
}

const RANK = { bad: 0, lead: 1, wait: 2, off: 3, good: 4 } as const;

function Card({ node, now }: { readonly node: PageNode; readonly now: readonly Said[] }) {
  const own = now
    .filter(({ shown }) => shown.at.type === 'node' && shown.at.node === node.name)
    .map((each) => (each.isDouble ? { ...each, look: 'bad' as const } : each))
    .sort((a, b) => RANK[a.look] - RANK[b.look]);
  const [first, ...others] = own;
  const room = Math.floor((node.width - 8) / 5.6);
  const all = own.map(({ say }) => say).join(', ');
  const text =
    first === undefined
      ? node.image
      : all.length <= room
        ? all
        : `${first.say}${others.length > 0 ? ` +${String(others.length)}` : ''}`;
  const flows = now.filter(({ shown }) => shown.at.type === 'flow' && shown.at.from === node.name);
  return (
    <g class={`card look-${first?.look ?? 'plain'}`}>
      <title>{[node.name, node.image, ...own.map(({ say }) => say)].join(', ')}</title>
      <rect
        x={node.x - node.width / 2}
        y={node.y - CARD_HEIGHT / 2}
        width={node.width}
        height={CARD_HEIGHT}
        rx="7"
      />
      <text class="card-name" x={node.x} y={text === '' ? node.y + 4 : node.y - 3}>
        {cut(node.name, 24)}
      </text>
      <text class="card-text" x={node.x} y={node.y + 11}>
        {cut(text, room + 1)}
      </text>
      {flows.length > 0 && <Served node={node} flows={flows} />}
    </g>
  );
}

function cut(text: string, most: number): string {
  return text.length <= most ? text : `${text.slice(0, most - 1)}…`;
}

/** At the corner of a user: is everything that it asks for there? */
function Served({ node, flows }: { readonly node: PageNode; readonly flows: readonly Said[] }) {
  const bad = flows.filter(({ look }) => look !== 'good');
  const [x, y] = [node.x + node.width / 2, node.y - CARD_HEIGHT / 2];
  return (
    <g class={`served ${bad.length === 0 ? 'good' : 'bad'}`}>
      <title>
        {flows.map(({ say, shown }) => `${shown.by.split(/[.[]/u, 1)[0] ?? ''}: ${say}`).join(', ')}
      </title>
      <circle cx={x} cy={y} r="8" />
      <path
        transform={`translate(${String(x)} ${String(y)})`}
        d={bad.length === 0 ? 'M-3.5 0 -1 3 4-3' : 'M-3-3 3 3M3-3-3 3'}
      />
    </g>
  );
}

/** Both ways of a link alike are one line; one way is half of it, with an arrow where it leads. */
function LinkStates({ network, now }: NowProps) {
  return (
    <>
      {linksSaid(network, now).map(({ link, a, b, whole }) => {
        const [from, to] = endsOf(link, network);
        const bend = link.bend ?? 0;
        const look = (states: readonly Said[]): string =>
          states.some((state) => state.look === 'bad') ? 'bad' : 'wait';
        if (a.length > 0 && b.length > 0 && look(a) === look(b)) {
          return (
            <path key={link.id} class={`link-now look-${look(a)}`} d={curve(from, to, bend)} />
          );
        }
        if (whole.length > 0) {
          return <path key={link.id} class="link-now look-bad" d={curve(from, to, bend)} />;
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

interface LinkSaid {
  readonly link: PageLink;
  /** of what enters at each end */
  readonly a: readonly Said[];
  readonly b: readonly Said[];
  /** of the link as such */
  readonly whole: readonly Said[];
}

function linksSaid(network: PageNetwork, now: readonly Said[]): readonly LinkSaid[] {
  const found = new Map<string, { a: Said[]; b: Said[]; whole: Said[] }>();
  for (const each of now) {
    const { at } = each.shown;
    if (at.type !== 'way' && at.type !== 'link') continue;
    const own = found.get(at.link) ?? { a: [], b: [], whole: [] };
    found.set(at.link, own);
    own[at.type === 'link' ? 'whole' : at.direction === 'a>b' ? 'a' : 'b'].push(each);
  }
  const { links } = partsOf(network);
  return [...found].flatMap(([id, own]) => {
    const link = links.get(id);
    return link === undefined ? [] : [{ link, ...own }];
  });
}

interface ArrowProps {
  readonly from: Point;
  readonly to: Point;
  readonly bend: number;
  readonly look: string;
}

/** Beside the middle of the line, on its right as traffic goes. */
function Arrow({ from, to, bend, look }: ArrowProps) {
  const length = Math.max(1, Math.hypot(to.x - from.x, to.y - from.y));
  const aside = { x: (-4 * (to.y - from.y)) / length, y: (4 * (to.x - from.x)) / length };
  const [start, end] = [pointOn(from, to, bend, 0.22), pointOn(from, to, bend, 0.72)];
  const turn = (Math.atan2(end.y - start.y, end.x - start.x) * 180) / Math.PI;
  const at = `translate(${(end.x + aside.x).toFixed(1)} ${(end.y + aside.y).toFixed(1)}) rotate(${turn.toFixed(1)})`;
  return (
    <g class={`way look-${look}`}>
      <path
        class="link-now"
        d={`M${(start.x + aside.x).toFixed(1)} ${(start.y + aside.y).toFixed(1)}L${(end.x + aside.x).toFixed(1)} ${(end.y + aside.y).toFixed(1)}`}
      />
      <path class="head" transform={at} d="M0-6 10 0 0 6z" />
    </g>
  );
}

/** What links suffer, in words beside their middles; one that would lie on another is in the list alone. */
function LinkTexts({ network, now }: NowProps) {
  const taken: Box[] = network.nodes.map(({ x, y, width }) => boxAround(x, y, width, CARD_HEIGHT));
  return (
    <>
      {linksSaid(network, now).map(({ link, a, b, whole }) => {
        const lines = [...new Set([...a, ...b, ...whole].flatMap(({ say }) => say.split(', ')))];
        const [from, to] = endsOf(link, network);
        const middle = pointOn(from, to, link.bend ?? 0, 0.5);
        const width = Math.max(...lines.map((line) => line.length)) * 6.1 + 6;
        const height = lines.length * LINE_PX;
        const stands = Math.abs(to.y - from.y) > Math.abs(to.x - from.x);
        const places = stands
          ? [
              { x: middle.x + width / 2 + 7, y: middle.y },
              { x: middle.x - width / 2 - 7, y: middle.y },
            ]
          : [
              { x: middle.x, y: middle.y - height / 2 - 6 },
              { x: middle.x, y: middle.y + height / 2 + 6 },
            ];
        // on another link it would be taken for that one's: rather on its own
        const others = network.links.filter((other) => other !== link);
        const place = [...places, middle].find(({ x, y }) => {
          const box = boxAround(x, y, width, height);
          return (
            inside(box, network) &&
            !taken.some((other) => overlaps(box, other)) &&
            !others.some((other) => crosses(other, box, network))
          );
        });
        if (place === undefined) return null;
        taken.push(boxAround(place.x, place.y, width, height));
        const isBad = [...a, ...b, ...whole].some(({ look }) => look === 'bad');
        return (
          <text key={link.id} class={`link-text look-${isBad ? 'bad' : 'wait'}`}>
            <title>
              {[...a, ...b]
                .map(
                  ({ shown }) =>
                    `${shown.about ?? ''}, ${shown.at.type === 'way' ? wayText(shown.at) : ''}`,
                )
                .join('; ')}
            </title>
            {lines.map((line, i) => (
              <tspan key={line} x={place.x} y={place.y - height / 2 + (i + 0.78) * LINE_PX}>
                {line}
              </tspan>
            ))}
          </text>
        );
      })}
    </>
  );
}

interface Box {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

function boxAround(x: number, y: number, width: number, height: number): Box {
  return { left: x - width / 2, right: x + width / 2, top: y - height / 2, bottom: y + height / 2 };
}

function overlaps(a: Box, b: Box): boolean {
  return a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
}

function crosses(link: PageLink, box: Box, network: PageNetwork): boolean {
  const [a, b] = endsOf(link, network);
  const steps = Math.ceil(Math.hypot(b.x - a.x, b.y - a.y) / (LINE_PX / 2));
  for (let step = 1; step < steps; step += 1) {
    const { x, y } = pointOn(a, b, link.bend ?? 0, step / steps);
    if (overlaps(box, boxAround(x, y, 0, 0))) return true;
  }
  return false;
}

function inside({ left, right, top, bottom }: Box, { width, height }: PageNetwork): boolean {
  return left >= 0 && top >= 0 && right <= width && bottom <= height;
}

/** Marks at the ends of links: a port that blocks, or is on its way. */
function Ports({ network, now }: NowProps) {
  const { ends } = partsOf(network);
  return (
    <>
      {now.map(({ shown: { at }, say, look }) => {
        if (at.type !== 'port') return null;
        const link = ends.get(`${at.node} ${at.interface}`);
        if (link === undefined) return null;
        const { x, y } = besideCard(link, at.node, network);
        const mark =
          look === 'wait'
            ? 'M-3.5 0h.1M0 0h.1M3.5 0h.1'
            : look === 'off'
              ? 'M-4 0H4'
              : 'M-3-3 3 3M3-3-3 3';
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

function besideCard(link: PageLink, node: string, network: PageNetwork): Point {
  const isA = link.a.node === node;
  const [a, b] = endsOf(link, network);
  const card = partsOf(network).nodes.get(node);
  if (card === undefined) return a;
  for (let step = 1; step < 40; step += 1) {
    const point = pointOn(a, b, link.bend ?? 0, isA ? step / 40 : 1 - step / 40);
    const isOut =
      Math.abs(point.x - card.x) > card.width / 2 + PORT_PX ||
      Math.abs(point.y - card.y) > CARD_HEIGHT / 2 + PORT_PX;
    if (isOut) return point;
  }
  return pointOn(a, b, link.bend ?? 0, 0.5);
}

/** Routers that speak with each other: a line beside the link between them, broken where they do not. */
function Neighbours({ network, now }: NowProps) {
  const { nodes } = partsOf(network);
  const pairs = new Map<string, { from: Point; to: Point; isGood: boolean }>();
  for (const { shown, look } of now) {
    if (shown.at.type !== 'neighbours') continue;
    const [one = '', other = ''] = [shown.at.from, shown.at.to].sort();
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
          class={`neighbours ${isGood ? 'good' : 'bad'}`}
          d={all
            .filter((pair) => pair.isGood === isGood)
            .map(({ from, to }) => curve(from, to, network.isLarge ? 0 : 9))
            .join('')}
        />
      ))}
    </>
  );
}

/** Of more parts than these the names would hide the picture. */
const MOST_NAMES = 16;

/** Very many nodes: only those that there is something to say of have a colour, and a name where there is room. */
function Dots({ network }: NetworkProps) {
  const { nodes } = partsOf(network);
  const now = said.value;
  const unit = Math.max(1, network.width / PAGE_PX);
  const marked = new Map<string, { readonly node: PageNode; readonly own: readonly Said[] }>();
  for (const each of now) {
    const { at } = each.shown;
    const name =
      at.type === 'node' || at.type === 'port' ? at.node : at.type === 'flow' ? at.from : '';
    const node = nodes.get(name);
    if (node !== undefined) {
      marked.set(name, { node, own: [...(marked.get(name)?.own ?? []), each] });
    }
  }
  const dots = [...marked.values()].map(({ node, own }) => {
    const [first] = own
      .map(({ look, isDouble }) => (isDouble ? 'bad' : look))
      .sort((a, b) => RANK[a] - RANK[b]);
    return {
      node,
      look: first ?? 'good',
      text: [...new Set(own.map(({ say }) => say))].join(', '),
    };
  });
  const links = linksSaid(network, now).map(({ link, a, b, whole }) => {
    const all = [...a, ...b, ...whole];
    const [from, to] = endsOf(link, network);
    const text = [...new Set(all.map(({ say }) => say))].join(', ');
    const look = all.some((each) => each.look === 'bad') ? 'bad' : 'wait';
    return { link, look, text, middle: pointOn(from, to, 0, 0.5) };
  });
  const names = [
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
      <Neighbours network={network} now={now} />
      <AllDots network={network} unit={unit} />
      {links.map(({ link, look, text }) => (
        <path
          key={link.id}
          class={`link-now look-${look}`}
          style={{ strokeWidth: `${String(4 * unit)}px` }}
          d={curveOf(link, network)}
        >
          <title>{`${link.id}: ${text}`}</title>
        </path>
      ))}
      {dots.map(({ node, look, text }) => (
        <circle key={node.name} class={`dot look-${look}`} cx={node.x} cy={node.y} r={5 * unit}>
          <title>{`${node.name}: ${text}`}</title>
        </circle>
      ))}
      <Names network={network} names={names} unit={unit} />
    </>
  );
}

interface NamesProps extends NetworkProps {
  readonly names: readonly (Point & { readonly look: string; readonly text: string })[];
  readonly unit: number;
}

function Names({ network, names, unit }: NamesProps) {
  const taken: Box[] = [];
  return (
    <>
      {names.slice(0, MOST_NAMES).map(({ x, y, look, text }) => {
        const [width, height] = [(text.length * 6.4 + 8) * unit, 15 * unit];
        const found = [1, -1, 2, -2, 3, -3]
          .map((row) => ({
            x: Math.max(width / 2, Math.min(x, network.width - width / 2)),
            y: y - row * 15 * unit,
          }))
          .find((place) => {
            const box = boxAround(place.x, place.y, width, height);
            return inside(box, network) && !taken.some((other) => overlaps(box, other));
          });
        if (found === undefined) return null;
        taken.push(boxAround(found.x, found.y, width, height));
        return (
          <text
            key={text}
            class={`dot-name look-${look}`}
            x={found.x}
            y={found.y + 4 * unit}
            style={{ fontSize: `${String(11 * unit)}px`, strokeWidth: `${String(4 * unit)}px` }}
          >
            {text}
          </text>
        );
      })}
    </>
  );
}

function AllDots({ network, unit }: NetworkProps & { readonly unit: number }) {
  return (
    <>
      {network.nodes.map(({ name, x, y }) => (
        <circle key={name} class="dot" cx={x} cy={y} r={3 * unit}>
          <title>{name}</title>
        </circle>
      ))}
    </>
  );
}
