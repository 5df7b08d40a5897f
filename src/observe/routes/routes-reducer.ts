import { familyOf } from '../../ip-address.ts';
import type { Topology } from '../../lab/topology.ts';
import type { RoutesChanged } from '../../record/routing-events.ts';
import type { Route, RoutesSeen } from '../../route.ts';
import type { WireDirection } from '../../want/want.ts';
import { inOrder, type AddressSeen, type LinkSeen, type SetSignal } from '../seen.ts';
import { instance } from '../signal-path.ts';
import { FollowedPrefixes, type Followed, type Traced } from './followed-prefixes.ts';
import { ForwardingTable } from './forwarding-table.ts';
import { NextNodes } from './next-nodes.ts';
import { senders, type Fate, type RoutesParams } from './routes.ts';

type Trouble = Exclude<Fate, 'delivered'> | 'unknown' | 'isolated';

type ByTrouble<T> = Readonly<Record<Trouble, Set<T>>>;

const TROUBLE_WORDS: Readonly<Record<Trouble, string>> = {
  'no-route': 'have no route',
  isolated: 'have no link to leave by',
  'black-hole': 'are dropped on their way',
  loop: 'go round in a circle',
  unknown: 'cannot be followed: a routing rule, a VRF, a label or a tunnel is on their way',
};
const TROUBLES = Object.keys(TROUBLE_WORDS) as Trouble[];
const WORST_FIRST = [null, 'loop', 'black-hole', 'no-route'] as const;

/** Routes, interfaces, addresses and cut wires in; the signals of routes.ts out. */
export class RoutesReducer {
  readonly #id: string;
  readonly #set: SetSignal;
  readonly #lab: NextNodes;
  readonly #senders: ReadonlySet<string>;
  readonly #areNamed: boolean;
  readonly #tables: ReadonlyMap<string, ForwardingTable>;
  /** nodes whose first table is still to come */
  readonly #awaited: Set<string>;
  readonly #prefixes: FollowedPrefixes;
  /** the senders that do not reach a prefix, and how many of them count in `unreachable` */
  readonly #tallies = new Map<Followed, { nodes: ByTrouble<string>; pairs: number }>();
  readonly #troubled = byTrouble<Followed>();
  readonly #incomplete = new Set<Followed>();
  /** the nodes that have had an address of a family: others send no such packets */
  readonly #speakers = { ipv4: new Set<string>(), ipv6: new Set<string>() };
  #changes = 0;
  #unreachable = 0;

  constructor(id: string, params: RoutesParams, topology: Topology, set: SetSignal) {
    this.#id = id;
    this.#set = inOrder(set);
    this.#lab = new NextNodes(topology);
    this.#senders = new Set(senders(params, topology));
    this.#areNamed = params.prefixes !== undefined;
    const nodes = topology.nodes.map(({ name }) => name);
    this.#tables = new Map(nodes.map((node) => [node, new ForwardingTable(node, this.#lab)]));
    this.#awaited = new Set(nodes);
    this.#prefixes = new FollowedPrefixes(params.prefixes);
    for (const node of params.nodes ?? []) {
      for (const speakers of Object.values(this.#speakers)) speakers.add(node);
    }
  }

  onLink(seen: LinkSeen): void {
    this.#lab.onLink(seen);
    this.#labChanged(seen.tNs, seen.node);
  }

  onAddress(seen: AddressSeen): void {
    const { node, address, tNs } = seen;
    this.#lab.onAddress(seen);
    if (!/^(127\.|::1\/|fe80:)/.test(address)) this.#speakers[familyOf(address)].add(node);
    this.#labChanged(tNs, node);
  }

  onCut(directions: readonly WireDirection[], tNs: number): void {
    if (this.#lab.onCut(directions)) this.#labChanged(tNs);
  }

  /** @returns what of it belongs in the log */
  onRoutes({ node, state, changes, tNs }: RoutesSeen): RoutesChanged | undefined {
    const table = this.#tables.get(node);
    if (table === undefined) return undefined;
    const touched = new Set(state === table.state ? [] : this.#prefixes.traced);
    table.state = state;
    for (const [prefix, route] of changes) {
      table.set(prefix, route);
      this.#prefixes.onRoute(node, prefix, route);
      for (const traced of this.#prefixes.matchedBy(prefix)) touched.add(traced);
    }
    this.#awaited.delete(node);
    const event = this.#record(node, changes);
    if (this.#senders.has(node)) {
      const size = state === 'unreadable' ? null : table.size;
      this.#set(instance(`${this.#id}.size`, node), size, tNs);
    }
    if (this.#awaited.size === 0) this.#trace(touched, [node], tNs);
    return event;
  }

  /** Of the first few prefixes that somebody does not reach: who, and why. */
  explain(): readonly string[] {
    if (this.#prefixes.followed.size === 0)
      return ['no node has a route by a gateway, but for a default'];
    const open = new Set([...this.#troubled.unknown, ...this.#incomplete]);
    return [...open].slice(0, 3).flatMap((followed) =>
      TROUBLES.flatMap((trouble) => {
        const [first, ...others] = this.#tallies.get(followed)?.nodes[trouble] ?? [];
        if (first === undefined) return [];
        const who = others.length === 0 ? first : `${first} and ${others.length} more`;
        return `packets of ${who} for ${followed.own.prefix} ${TROUBLE_WORDS[trouble]}`;
      }),
    );
  }

  #labChanged(tNs: number, at?: string): void {
    if (this.#awaited.size > 0) return;
    const nodes = [...this.#tables]
      .filter(([node, table]) => table.resolveAgain() || node === at)
      .map(([node]) => node);
    this.#trace(this.#prefixes.traced, nodes, tNs);
  }

  /** Look again at what these nodes do with such packets, and at what all do with those for new prefixes. */
  #trace(touched: Iterable<Traced>, nodes: readonly string[], tNs: number): void {
    const untraced = this.#prefixes.takeUntraced();
    const moved = new Map<Followed, Set<string>>();
    for (const traced of new Set([...untraced, ...touched])) {
      const upstream = traced.graph.set(
        (untraced.has(traced) ? [...this.#tables.keys()] : nodes).map((node) => [
          node,
          this.#tables.get(node)!.forwarding(traced),
        ]),
      );
      for (const whole of traced.wholes)
        moved.set(whole, new Set([...(moved.get(whole) ?? []), ...upstream]));
    }
    for (const [followed, upstream] of moved) this.#judge(followed, upstream, tNs);
    this.#tellWhole(tNs);
  }

  #judge(followed: Followed, nodes: Iterable<string>, tNs: number): void {
    const { own, parts, written } = followed;
    const tally = this.#tallies.get(followed) ?? { nodes: byTrouble<string>(), pairs: 0 };
    this.#tallies.set(followed, tally);
    const troubled = tally.nodes;
    const graphs = [own, ...parts.filter(({ routers }) => routers.size > 0)].map(
      ({ graph }) => graph,
    );
    const speakers = this.#speakers[familyOf(own.prefix)];
    for (const node of nodes) {
      if (!this.#senders.has(node)) continue;
      const fates = graphs.map((graph) => graph.fate(node));
      const [fate = 'delivered'] = WORST_FIRST.filter((each) => fates.includes(each));
      // where nobody has that family, a prefix that was asked for is still not reached
      const counts = speakers.has(node) || speakers.size === 0 || fate !== 'no-route';
      const met =
        fate === 'no-route' && this.#lab.isIsolated(node) ? 'isolated' : (fate ?? 'unknown');
      for (const trouble of TROUBLES) toggle(troubled[trouble], node, counts && met === trouble);
      if (written === undefined) continue;
      this.#set(instance(`${this.#id}.via`, node, written), own.graph.via(node), tNs);
      this.#set(instance(`${this.#id}.fate`, node, written), fate, tNs);
    }
    // a prefix that all routers have given up is no black hole, though default routes still lead towards it
    const isWithdrawn = written === undefined && own.routers.size === 0;
    const lost = isWithdrawn ? 0 : troubled['no-route'].size + troubled['black-hole'].size;
    const pairs = lost + troubled.loop.size;
    this.#unreachable += pairs - tally.pairs;
    tally.pairs = pairs;
    const met = TROUBLES.filter((trouble) => troubled[trouble].size > 0);
    for (const trouble of TROUBLES) {
      const counts = trouble !== 'black-hole' || !isWithdrawn;
      toggle(this.#troubled[trouble], followed, counts && met.includes(trouble));
    }
    toggle(this.#incomplete, followed, met.some((trouble) => trouble !== 'unknown')); // prettier-ignore
  }

  #tellWhole(tNs: number): void {
    const { unknown, loop, 'black-hole': holes } = this.#troubled;
    const isKnown = unknown.size === 0 && this.#prefixes.followed.size > 0;
    this.#set(`${this.#id}.complete`, this.#incomplete.size > 0 ? false : isKnown || null, tNs);
    this.#set(`${this.#id}.black-holes`, isKnown ? holes.size : null, tNs);
    this.#set(`${this.#id}.unreachable`, isKnown ? this.#unreachable : null, tNs);
    this.#set(`${this.#id}.loops`, isKnown ? loop.size : null, tNs);
    this.#set(`${this.#id}.changes`, this.#changes, tNs);
  }

  #record(node: string, changes: RoutesSeen['changes']): RoutesChanged | undefined {
    const asked = changes.filter(
      ([prefix]) => !this.#areNamed || this.#prefixes.matchedBy(prefix).length > 0,
    );
    if (asked.length === 0) return undefined;
    this.#changes += asked.length;
    const routes: { via: string | null; prefixes: string[] }[] = [];
    for (const [prefix, route] of asked) {
      const via = route === null ? null : this.#routeText(node, route);
      const last = routes.at(-1);
      if (last?.via === via) last.prefixes.push(prefix);
      else routes.push({ via, prefixes: [prefix] });
    }
    return { type: 'routes-changed', observer: this.#id, node, routes };
  }

  #routeText(node: string, { action, hops }: Route): string {
    if (hops.length === 0) return action;
    return hops
      .map(({ ifindex, gateway }) => `${gateway ?? ''} ${this.#lab.interfaceName(node, ifindex)}`)
      .map((text) => text.trim())
      .join(', ');
  }
}

function byTrouble<T>(): ByTrouble<T> {
  return {
    'no-route': new Set(),
    'black-hole': new Set(),
    loop: new Set(),
    isolated: new Set(),
    unknown: new Set(),
  };
}

function toggle<T>(set: Set<T>, member: T, isIn: boolean): void {
  if (isIn) set.add(member);
  else set.delete(member);
}
