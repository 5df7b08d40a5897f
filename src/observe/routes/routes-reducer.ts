import { familyOf } from '../../ip-address.ts';
import type { Topology } from '../../lab/topology.ts';
import type { RoutesChanged } from '../../record/routing-events.ts';
import { TABLE, type RouteChange, type RoutesSeen } from '../../route.ts';
import type { Obstacle } from '../../want/obstacle.ts';
import { inOrder, type SetSignal } from '../seen.ts';
import { instance } from '../signal-path.ts';
import type { TableReducer } from '../tables/table-mirror.ts';
import { FollowedPrefixes, type Followed, type Traced } from './followed-prefixes.ts';
import type { ForwardingGraph } from './forwarding-graph.ts';
import { ForwardingTable, nodeOf, vertexOf } from './forwarding-table.ts';
import { LabNetwork, type NodeState } from './lab-network.ts';
import { entryName, type NeighborEntry } from './neighbor-tables.ts';
import { describeChanges, isForOwnAddress, isLogged } from './route-log.ts';
import { senders, type Fate, type RoutesParams } from './routes.ts';

type Trouble = Exclude<Fate, 'delivered'> | 'unknown' | 'isolated';

type ByTrouble<T> = Readonly<Record<Trouble, Set<T>>>;

const TROUBLE_WORDS: Readonly<Record<Trouble, string>> = {
  'no-route': 'have no route',
  isolated: 'have no outgoing link that is up',
  'black-hole': 'are dropped along the path',
  loop: 'are caught in a routing loop',
  unknown: 'cannot be traced',
};
const TROUBLES = Object.keys(TROUBLE_WORDS) as Trouble[];
const WORST_FIRST = [null, 'loop', 'black-hole', 'no-route'] as const;

/** Turns routes, interfaces, neighbour tables and link faults into the signals of routes.ts. */
export class RoutesReducer implements TableReducer<NeighborEntry> {
  readonly #id: string;
  readonly #set: SetSignal;
  readonly #lab: LabNetwork;
  readonly #vrf: string | undefined;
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
  readonly #noticed = new Set<string>();
  #notify: ((message: string, tNs: number) => void) | undefined;
  /** Whether any node has had the VRF that the scenario names. */
  #isVrfFound: boolean;
  #changes = 0;
  #unreachable = 0;

  constructor(id: string, params: RoutesParams, topology: Topology, set: SetSignal) {
    this.#id = id;
    this.#set = inOrder(set);
    this.#lab = new LabNetwork(topology);
    this.#vrf = params.vrf;
    this.#isVrfFound = params.vrf === undefined;
    this.#senders = new Set(senders(params, topology));
    this.#areNamed = params.prefixes !== undefined;
    const nodes = [...this.#lab.nodes.values()];
    this.#tables = new Map(nodes.map((node) => [node.name, new ForwardingTable(node, this.#lab)]));
    this.#awaited = new Set(this.#lab.nodes.keys());
    this.#prefixes = new FollowedPrefixes(params.prefixes);
    for (const node of params.nodes ?? []) {
      for (const speakers of Object.values(this.#speakers)) speakers.add(node);
    }
  }

  onEntry(node: string, entry: NeighborEntry, tNs: number): void {
    const { neighbors } = this.#node(node);
    if (neighbors.apply(entry) && neighbors.isKnown)
      this.#pathsChanged([entryName(node, entry.key)], tNs);
  }

  onKnown(node: string, tNs: number): void {
    this.#node(node).neighbors.isKnown = true;
    this.#pathsChanged([node], tNs);
  }

  onLost(node: string, tNs: number): void {
    this.#node(node).neighbors.isKnown = false;
    this.#pathsChanged([node], tNs);
  }

  onObstacles(obstacles: readonly Obstacle[], tNs: number): void {
    this.#pathsChanged(this.#lab.setObstacles(obstacles), tNs);
  }

  /** Returns the event for the log, if any followed route has changed. */
  onRoutes({ node: name, state, changes, network, tNs }: RoutesSeen): RoutesChanged | undefined {
    const node = this.#lab.nodes.get(name);
    if (node === undefined) return undefined;
    const isReconfigured = network !== undefined || node.isReadable !== (state === 'read');
    const wasVrfFound = this.#isVrfFound;
    node.isReadable = state === 'read';
    node.network = network ?? node.network;
    if (isReconfigured) this.#noteDevices(node);
    const touched = new Set<Traced>();
    const logged = changes.flatMap((change) => this.#applyRoute(node, change, touched));
    this.#changes += logged.length;
    this.#awaited.delete(name);
    if (this.#senders.has(name)) {
      const size = node.isReadable ? node.routes.routesIn(this.#sendersTable(node)).size : null;
      this.#set(instance(`${this.#id}.size`, name), size, tNs);
    }
    if (this.#awaited.size === 0) {
      // A node answers ARP for the addresses in its local routes.
      const mayMoveHops = isReconfigured || changes.some(([table]) => table !== TABLE.MAIN);
      const moved = mayMoveHops ? this.#resolveAgain([name]) : [];
      const nodes = wasVrfFound === this.#isVrfFound ? [name, ...moved] : [...this.#tables.keys()];
      const isAll = isReconfigured || moved.length > 0;
      this.#trace(isAll ? this.#prefixes.traced : touched, [...new Set(nodes)], tNs);
    }
    if (logged.length === 0) return undefined;
    return {
      type: 'routes-changed',
      observer: this.#id,
      node: name,
      routes: describeChanges(node, logged),
    };
  }

  /** From now on, names each construct that makes a fate unknown, once. Constructs that were gone by now are not named. */
  startNotices(tNs: number, notify: (message: string, tNs: number) => void): void {
    this.#notify = notify;
    for (const followed of this.#troubled.unknown) this.#notice(followed, tNs);
    if (this.#areNamed || this.#vrf !== undefined) return;
    const devices = [...this.#senders].flatMap((node) => this.#node(node).devices);
    const vrfs = new Set(devices.filter(({ type }) => type.kind === 'vrf').map(({ name }) => name));
    for (const vrf of vrfs) {
      notify(
        `${this.#id} observes only the default VRF. To observe VRF ${vrf}, add an observer with "vrf: ${vrf}".`,
        tNs,
      );
    }
  }

  /** For the first few prefixes that are not reached: which senders fail, and why. */
  explain(): readonly string[] {
    if (!this.#isVrfFound) return [`no node has a VRF named ${this.#vrf ?? ''}`];
    if (this.#prefixes.followed.size === 0)
      return ['no node has a route via a gateway, except for default routes'];
    const open = new Set([...this.#troubled.unknown, ...this.#incomplete]);
    return [...open].slice(0, 3).flatMap((followed) =>
      TROUBLES.flatMap((trouble) => {
        const [first, ...others] = this.#tallies.get(followed)?.nodes[trouble] ?? [];
        if (first === undefined) return [];
        const who = others.length === 0 ? first : `${first} and ${others.length} more`;
        const cause =
          trouble === 'unknown' ? ` because of ${this.#unsupported(followed).join(', ')}` : '';
        return `packets from ${who} to ${followed.own.prefix} ${TROUBLE_WORDS[trouble]}${cause}`;
      }),
    );
  }

  #node(name: string): NodeState {
    return this.#lab.nodes.get(name)!;
  }

  /** The table in which a node's followed packets start. */
  #sendersTable({ devices }: NodeState): number {
    const type =
      this.#vrf === undefined ? undefined : devices.find(({ name }) => name === this.#vrf)?.type;
    return type?.kind === 'vrf' ? type.table : TABLE.MAIN;
  }

  #startOf(node: string): string {
    return vertexOf(node, { table: this.#sendersTable(this.#node(node)), mayForward: true });
  }

  #noteDevices(node: NodeState): void {
    for (const address of node.devices.flatMap(({ addresses }) => addresses)) {
      if (!/^(127\.|::1\/|fe80:)/.test(address)) this.#speakers[familyOf(address)].add(node.name);
    }
    this.#isVrfFound ||= this.#sendersTable(node) !== TABLE.MAIN;
  }

  /** Returns the change as it belongs in the log, if it does. */
  #applyRoute(
    node: NodeState,
    [table, prefix, route]: RouteChange,
    touched: Set<Traced>,
  ): readonly RouteChange[] {
    const before = node.routes.set(table, prefix, route);
    const steering = route === null || isForOwnAddress(route) ? null : route;
    this.#prefixes.onRoute(
      `${node.name} ${table}`,
      prefix,
      steering,
      table === this.#sendersTable(node),
    );
    const matched = this.#prefixes.matchedBy(prefix);
    for (const traced of matched) touched.add(traced);
    if (this.#areNamed && matched.length === 0) return [];
    const [was, is] = [
      isLogged(table, before) ? before : null,
      isLogged(table, route) ? route : null,
    ];
    const isSame =
      was?.action === is?.action && JSON.stringify(was?.hops) === JSON.stringify(is?.hops);
    return isSame ? [] : [[table, prefix, is]];
  }

  /** Returns the nodes that have a next hop that now leads elsewhere. */
  #resolveAgain(changed: readonly string[]): readonly string[] {
    return [...this.#tables]
      .filter(([, table]) => table.resolveAgain(changed))
      .map(([node]) => node);
  }

  #pathsChanged(changed: readonly string[], tNs: number): void {
    const moved = this.#resolveAgain(changed);
    if (moved.length > 0) this.#trace(this.#prefixes.traced, moved, tNs);
  }

  /** Updates what these nodes do with packets for the touched prefixes, and what all nodes do for new prefixes. */
  #trace(touched: Iterable<Traced>, nodes: readonly string[], tNs: number): void {
    const untraced = this.#prefixes.takeUntraced();
    const moved = new Map<Followed, Set<string>>();
    for (const traced of new Set([...untraced, ...touched])) {
      const changed = untraced.has(traced) ? [...this.#tables.keys()] : nodes;
      const upstream = traced.graph.set(
        changed.flatMap((node) => this.#tables.get(node)!.vertices(traced)),
      );
      for (const whole of traced.wholes) {
        const own = moved.get(whole) ?? new Set();
        for (const vertex of upstream) own.add(nodeOf(vertex));
        moved.set(whole, own);
      }
    }
    for (const [followed, upstream] of moved) this.#judge(followed, upstream, tNs);
    this.#tellWhole(tNs);
  }

  #judge(followed: Followed, nodes: Iterable<string>, tNs: number): void {
    const { own, written } = followed;
    const tally = this.#tallies.get(followed) ?? { nodes: byTrouble<string>(), pairs: 0 };
    this.#tallies.set(followed, tally);
    const troubled = tally.nodes;
    const graphs = graphsOf(followed);
    const speakers = this.#speakers[own.family];
    for (const node of nodes) {
      if (!this.#senders.has(node)) continue;
      const start = this.#startOf(node);
      const fates = this.#isVrfFound ? graphs.map((graph) => graph.fate(start)) : [null];
      const [fate = 'delivered'] = WORST_FIRST.filter((each) => fates.includes(each));
      // where nobody has that family, a prefix that was asked for is still not reached
      const counts = speakers.has(node) || speakers.size === 0 || fate !== 'no-route';
      const isIsolated = fate === 'no-route' && this.#lab.isIsolated(this.#node(node));
      const met = isIsolated ? 'isolated' : (fate ?? 'unknown');
      for (const trouble of TROUBLES) toggle(troubled[trouble], node, counts && met === trouble);
      if (written === undefined) continue;
      this.#set(
        instance(`${this.#id}.via`, node, written),
        this.#isVrfFound ? own.graph.via(start) : null,
        tNs,
      );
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
    if (troubled.unknown.size > 0) this.#notice(followed, tNs);
  }

  /** The constructs that make the fate of a prefix unknown. */
  #unsupported(followed: Followed): readonly string[] {
    if (!this.#isVrfFound) return [`the missing VRF ${this.#vrf ?? ''}`];
    const starts = [...(this.#tallies.get(followed)?.nodes.unknown ?? [])].map((node) =>
      this.#startOf(node),
    );
    return [...new Set(graphsOf(followed).flatMap((graph) => graph.unsupported(starts)))];
  }

  #notice(followed: Followed, tNs: number): void {
    if (this.#notify === undefined) return;
    for (const construct of this.#unsupported(followed)) {
      if (this.#noticed.has(construct)) continue;
      this.#noticed.add(construct);
      const { prefix } = followed.own;
      this.#notify(
        `${this.#id} cannot trace packets to ${prefix} because of ${construct}. It is unknown whether they arrive; use a probe to test this path.`,
        tNs,
      );
    }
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
}

/** The graphs of a prefix and of its more specific parts that are still routed. */
function graphsOf({ own, parts }: Followed): readonly ForwardingGraph[] {
  return [own, ...parts.filter(({ routers }) => routers.size > 0)].map(({ graph }) => graph);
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
