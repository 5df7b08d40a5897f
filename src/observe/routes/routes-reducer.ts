import { familyOf } from '../../ip-address.ts';
import { coveringPrefixes, hostOf, isHostPrefix, networkOf } from '../../ip-prefix.ts';
import type { Topology } from '../../lab/topology.ts';
import type { RoutesChanged } from '../../record/routing-events.ts';
import type { Route, RoutesSeen } from '../../route.ts';
import type { WireDirection } from '../../want/want.ts';
import { inOrder, type AddressSeen, type LinkSeen, type SetSignal } from '../seen.ts';
import { instance } from '../signal-path.ts';
import { ForwardingGraph } from './forwarding-graph.ts';
import { ForwardingTable, type Destination } from './forwarding-table.ts';
import { NextNodes } from './next-nodes.ts';
import { senders, type Fate, type RoutesParams } from './routes.ts';

type Trouble = Exclude<Fate, 'delivered'> | 'unknown';

interface Followed extends Destination {
  /** as the scenario has it; undefined: it was found in a table */
  readonly written: string | undefined;
  readonly graph: ForwardingGraph;
  /** the nodes that route this very prefix by a gateway */
  readonly routers: Set<string>;
  readonly troubled: Readonly<Record<Trouble, Set<string>>>;
}

const TROUBLE_WORDS: Readonly<Record<Trouble, string>> = {
  'no-route': 'have no route',
  'black-hole': 'are dropped on their way',
  loop: 'go round in a circle',
  unknown: 'cannot be followed: a routing rule, a VRF, a label or a tunnel is on their way',
};
const TROUBLES = Object.keys(TROUBLE_WORDS) as Trouble[];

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
  readonly #followed = new Map<string, Followed>();
  /** by a prefix, what a route for it can match */
  readonly #covered = new Map<string, Followed[]>();
  readonly #troubled = byTrouble<Followed>();
  readonly #incomplete = new Set<Followed>();
  /** the nodes that have had an address of a family: others send no such packets */
  readonly #speakers = { ipv4: new Set<string>(), ipv6: new Set<string>() };
  #changes = 0;

  constructor(id: string, params: RoutesParams, topology: Topology, set: SetSignal) {
    this.#id = id;
    this.#set = inOrder(set);
    this.#lab = new NextNodes(topology);
    this.#senders = new Set(senders(params, topology));
    this.#areNamed = params.prefixes !== undefined;
    const nodes = topology.nodes.map(({ name }) => name);
    this.#tables = new Map(nodes.map((node) => [node, new ForwardingTable(node, this.#lab)]));
    this.#awaited = new Set(nodes);
    for (const written of params.prefixes ?? []) this.#follow(networkOf(written), written);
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
    const touched = new Set(state === table.state ? [] : this.#followed.values());
    table.state = state;
    const found: Followed[] = [];
    for (const [prefix, route] of changes) {
      if (route === null) table.routes.delete(prefix);
      else table.routes.set(prefix, route);
      const isRouted = route?.hops.some(({ gateway }) => gateway !== null) === true;
      if (isRouted && !this.#areNamed && !this.#followed.has(prefix) && !prefix.endsWith('/0')) {
        found.push(this.#follow(prefix, undefined));
      }
      toggle(this.#followed.get(prefix)?.routers, node, isRouted);
      for (const followed of this.#covered.get(prefix) ?? []) touched.add(followed);
    }
    const untraced = this.#awaited.delete(node) ? [...this.#followed.values()] : found;
    const event = this.#record(node, changes);
    if (this.#senders.has(node)) {
      const size = state === 'unreadable' ? null : table.routes.size;
      this.#set(instance(`${this.#id}.size`, node), size, tNs);
    }
    if (this.#awaited.size === 0) {
      for (const followed of untraced) this.#trace(followed, this.#tables.keys(), tNs);
      for (const followed of touched) this.#trace(followed, [node], tNs);
      this.#tellWhole(tNs);
    }
    return event;
  }

  /** Of the first few prefixes that somebody does not reach: who, and why. */
  explain(): readonly string[] {
    if (this.#followed.size === 0) return ['no node has a route by a gateway, but for a default'];
    const open = new Set([...this.#troubled.unknown, ...this.#incomplete]);
    return [...open].slice(0, 3).flatMap(({ prefix, troubled }) =>
      TROUBLES.flatMap((trouble) => {
        const [first, ...others] = troubled[trouble];
        if (first === undefined) return [];
        const who = others.length === 0 ? first : `${first} and ${others.length} more`;
        return `packets of ${who} for ${prefix} ${TROUBLE_WORDS[trouble]}`;
      }),
    );
  }

  #follow(prefix: string, written: string | undefined): Followed {
    const followed: Followed = {
      ...{ prefix, written, covering: coveringPrefixes(prefix) },
      host: isHostPrefix(prefix) ? hostOf(prefix) : undefined,
      ...{ graph: new ForwardingGraph(), routers: new Set(), troubled: byTrouble() },
    };
    this.#followed.set(prefix, followed);
    for (const cover of followed.covering) {
      const covered = this.#covered.get(cover) ?? [];
      covered.push(followed);
      this.#covered.set(cover, covered);
    }
    return followed;
  }

  #labChanged(tNs: number, at?: string): void {
    if (this.#awaited.size > 0) return;
    const nodes = [...this.#tables]
      .filter(([node, table]) => table.resolveAgain() || node === at)
      .map(([node]) => node);
    for (const followed of this.#followed.values()) this.#trace(followed, nodes, tNs);
    this.#tellWhole(tNs);
  }

  /** Look again at what these nodes do with its packets. */
  #trace(followed: Followed, nodes: Iterable<string>, tNs: number): void {
    const { graph, troubled, written, routers } = followed;
    const forwardings = [...nodes].map(
      (node) => [node, this.#tables.get(node)!.forwarding(followed)] as const,
    );
    const speakers = this.#speakers[familyOf(followed.prefix)];
    for (const node of graph.set(forwardings)) {
      if (!this.#senders.has(node)) continue;
      const fate = graph.fate(node);
      // where nobody has that family, a prefix that was asked for is still not reached
      const counts = speakers.has(node) || speakers.size === 0 || fate !== 'no-route';
      for (const trouble of TROUBLES) {
        toggle(troubled[trouble], node, counts && (fate ?? 'unknown') === trouble);
      }
      if (written === undefined) continue;
      this.#set(instance(`${this.#id}.via`, node, written), graph.via(node), tNs);
      this.#set(instance(`${this.#id}.fate`, node, written), fate, tNs);
    }
    // a prefix that all routers have given up is no black hole, though default routes still lead towards it
    const isWithdrawn = written === undefined && routers.size === 0;
    const met = TROUBLES.filter((trouble) => troubled[trouble].size > 0);
    for (const trouble of TROUBLES) {
      const counts = trouble !== 'black-hole' || !isWithdrawn;
      toggle(this.#troubled[trouble], followed, counts && met.includes(trouble));
    }
    toggle(this.#incomplete, followed, met.some((trouble) => trouble !== 'unknown')); // prettier-ignore
  }

  #tellWhole(tNs: number): void {
    const { unknown, loop, 'black-hole': holes } = this.#troubled;
    const isKnown = unknown.size === 0 && this.#followed.size > 0;
    this.#set(`${this.#id}.complete`, this.#incomplete.size > 0 ? false : isKnown || null, tNs);
    this.#set(`${this.#id}.black-holes`, isKnown ? holes.size : null, tNs);
    this.#set(`${this.#id}.loops`, isKnown ? loop.size : null, tNs);
    this.#set(`${this.#id}.changes`, this.#changes, tNs);
  }

  #record(node: string, changes: RoutesSeen['changes']): RoutesChanged | undefined {
    const asked = changes.filter(([prefix]) => !this.#areNamed || this.#covered.has(prefix));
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

function byTrouble<T>(): Readonly<Record<Trouble, Set<T>>> {
  return { 'no-route': new Set(), 'black-hole': new Set(), loop: new Set(), unknown: new Set() };
}

function toggle<T>(set: Set<T> | undefined, member: T, isIn: boolean): void {
  if (isIn) set?.add(member);
  else set?.delete(member);
}
