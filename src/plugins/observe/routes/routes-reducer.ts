import { isJsonEqual } from '../../../base/collections/is-json-equal.ts';
import { unique } from '../../../base/collections/lists.ts';
import { getOrCreate } from '../../../base/collections/maps.ts';
import { getIpFamily } from '../../../base/net/ip-address.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import type { RoutesChanged } from '../../../model/events/routing-events.ts';
import { ROUTE_TABLE, type RouteChange, type RoutesReport } from '../../../base/net/route.ts';
import type { Obstacle } from '../../../model/desired-state/obstacle.ts';
import { withMonotonicTime, type SetSignal } from '../observations.ts';
import { setMembership } from '../set-membership.ts';
import { instancePath, splitSignalPath } from '../signal-path.ts';
import type { NeighborEntry } from '../tables/neighbor-entries.ts';
import type { TableReducer } from '../tables/table-mirror.ts';
import { TrackedPrefixes, type TrackedPrefix, type TracedPrefix } from './tracked-prefixes.ts';
import { getVertexNode, toVertexKey, type ForwardingGraph } from './forwarding-graph.ts';
import { ForwardingTable } from './forwarding-table.ts';
import { LabNetwork, type NodeKernelState } from './lab-network.ts';
import { toDependencyKey } from './neighbor-tables.ts';
import { describeRouteChanges, isForOwnAddress, isLoggedRoute } from './route-log.ts';
import { getSourceNodes, type RoutingOutcome, type RoutesParams } from './routes.ts';
import { TunnelPaths } from './tunnel-paths.ts';

type RoutingProblem = Exclude<RoutingOutcome, 'delivered'> | 'unknown' | 'isolated';

type SetsByProblem<T> = Readonly<Record<RoutingProblem, Set<T>>>;

const PROBLEM_DESCRIPTIONS: Readonly<Record<RoutingProblem, string>> = {
  'no-route': 'have no route',
  isolated: 'have no outgoing link that is up',
  'black-hole': 'are dropped along the path',
  loop: 'are caught in a routing loop',
  unknown: 'cannot be traced',
};
const PROBLEMS = Object.keys(PROBLEM_DESCRIPTIONS) as RoutingProblem[];
const OUTCOMES_WORST_FIRST = [null, 'loop', 'black-hole', 'no-route'] as const;

/** Turns routes, interfaces, neighbor tables and link faults into the signals of the `routes` observer. */
export class RoutesReducer implements TableReducer<NeighborEntry> {
  readonly #id: string;
  readonly #setSignal: SetSignal;
  readonly #lab: LabNetwork;
  readonly #vrf: string | undefined;
  readonly #sourceNodes: ReadonlySet<string>;
  readonly #hasExplicitPrefixList: boolean;
  readonly #tables: ReadonlyMap<string, ForwardingTable>;
  /** The nodes whose first table has not arrived yet. */
  readonly #pendingNodes: Set<string>;
  readonly #prefixes: TrackedPrefixes;
  /**
   * For each prefix, the source nodes that cannot reach it, and the number of them that count toward the `unreachable`
   * signal.
   */
  readonly #tallies = new Map<TrackedPrefix, { nodes: SetsByProblem<string>; unreachableCount: number }>();
  readonly #prefixesByProblem = createSetsByProblem<TrackedPrefix>();
  readonly #unreachablePrefixes = new Set<TrackedPrefix>();
  /** The nodes that have had an address of each family. Other nodes send no packets of that family. */
  readonly #nodesByFamily = { ipv4: new Set<string>(), ipv6: new Set<string>() };
  readonly #reportedFeatures = new Set<string>();
  #notify: ((message: string, tNs: number) => void) | undefined;
  /** Whether any node has had the VRF that the scenario names. */
  #isVrfFound: boolean;
  /** Whether any source node has had a route to a tracked prefix. */
  #hadRoute = false;
  #routeChangeCount = 0;
  #unreachablePairCount = 0;

  constructor(id: string, params: RoutesParams, topology: Topology, set: SetSignal) {
    this.#id = id;
    this.#setSignal = withMonotonicTime(set);
    const tunnels = new TunnelPaths((vertex, to) => this.#tables.get(getVertexNode(vertex))!.getForwarding(vertex, to));
    this.#lab = new LabNetwork(topology, tunnels);
    this.#vrf = params.vrf;
    this.#isVrfFound = params.vrf === undefined;
    this.#sourceNodes = new Set(getSourceNodes(params, topology));
    this.#hasExplicitPrefixList = params.prefixes !== undefined;
    const nodes = [...this.#lab.nodes.values()];
    this.#tables = new Map(nodes.map((node) => [node.name, new ForwardingTable(node, this.#lab)]));
    this.#pendingNodes = new Set(this.#lab.nodes.keys());
    this.#prefixes = new TrackedPrefixes(params.prefixes);
    for (const node of params.nodes ?? []) {
      for (const nodesWithFamily of Object.values(this.#nodesByFamily)) nodesWithFamily.add(node);
    }
  }

  onEntry(node: string, entry: NeighborEntry, tNs: number): void {
    const { neighbors } = this.#getNode(node);
    const changedKey = neighbors.apply(entry);
    if (changedKey !== undefined && neighbors.isKnown) this.#onPathsChanged([toDependencyKey(node, changedKey)], tNs);
  }

  onSynced(node: string, tNs: number): void {
    this.#getNode(node).neighbors.isKnown = true;
    this.#onPathsChanged([node], tNs);
  }

  onOutOfSync(node: string, tNs: number): void {
    this.#getNode(node).neighbors.isKnown = false;
    this.#onPathsChanged([node], tNs);
  }

  onObstacles(obstacles: readonly Obstacle[], tNs: number): void {
    this.#onPathsChanged(this.#lab.setObstacles(obstacles), tNs);
  }

  /** Applies a node's route report. Returns an event for the log if any tracked route has changed. */
  onRoutes({ node: name, state, changes, network, tNs }: RoutesReport): RoutesChanged | undefined {
    const node = this.#lab.nodes.get(name);
    if (node === undefined) return undefined;
    const isReconfigured = network !== undefined || node.isReadable !== (state === 'read');
    const wasVrfFound = this.#isVrfFound;
    node.isReadable = state === 'read';
    node.network = network ?? node.network;
    if (isReconfigured) this.#recordDevices(node);
    const affectedPrefixes = new Set<TracedPrefix>();
    const loggedChanges = changes.flatMap((change) => this.#applyRoute(node, change, affectedPrefixes));
    this.#routeChangeCount += loggedChanges.length;
    this.#pendingNodes.delete(name);
    if (this.#sourceNodes.has(name)) {
      const size = node.isReadable ? node.routes.getRoutes(this.#getSourceTable(node)).size : null;
      this.#setSignal(instancePath(`${this.#id}.size`, name), size, tNs);
    }
    if (this.#pendingNodes.size === 0) {
      // Changes in the local tables can move other nodes' next hops, because a node answers ARP for the addresses in
      // its local routes.
      const mayMoveHops = isReconfigured || changes.some(([table]) => table !== ROUTE_TABLE.MAIN);
      const rerouted = mayMoveHops ? this.#refreshNextHops([name]) : [];
      const prefixes = isReconfigured || rerouted.length > 0 ? undefined : changes.map(([, prefix]) => prefix);
      const reroutedNodes = [...rerouted, ...this.#refreshTunnels(prefixes)];
      const nodes = wasVrfFound === this.#isVrfFound ? [name, ...reroutedNodes] : [...this.#tables.keys()];
      const affectsAllPrefixes = isReconfigured || reroutedNodes.length > 0;
      this.#trace(affectsAllPrefixes ? this.#prefixes.traced : affectedPrefixes, unique(nodes), tNs);
    }
    if (loggedChanges.length === 0) return undefined;
    return {
      type: 'routes-changed',
      observer: this.#id,
      node: name,
      routes: describeRouteChanges(node, loggedChanges),
    };
  }

  /**
   * Starts to emit one notice for each network feature that chaos cannot trace. Features that disappeared before this
   * call are not reported.
   */
  startNotices(tNs: number, notify: (message: string, tNs: number) => void): void {
    this.#notify = notify;
    for (const tracked of this.#prefixesByProblem.unknown) this.#reportUnsupportedFeatures(tracked, tNs);
    if (this.#hasExplicitPrefixList || this.#vrf !== undefined) return;
    const devices = [...this.#sourceNodes].flatMap((node) => this.#getNode(node).devices);
    const vrfs = new Set(devices.filter(({ type }) => type.kind === 'vrf').map(({ name }) => name));
    for (const vrf of vrfs) {
      notify(
        `${this.#id} observes only the default VRF. To observe VRF ${vrf}, add an observer with "vrf: ${vrf}".`,
        tNs,
      );
    }
  }

  /** Explains which source nodes cannot reach a prefix, and why, for the first few unreachable prefixes. */
  explain(): readonly string[] {
    if (!this.#isVrfFound) return [`no node has a VRF named ${this.#vrf ?? ''}`];
    if (this.#prefixes.tracked.size === 0) return ['no node has a route via a gateway, except for default routes'];
    const unreached = new Set([...this.#prefixesByProblem.unknown, ...this.#unreachablePrefixes]);
    return [...unreached].slice(0, 3).flatMap((tracked) =>
      PROBLEMS.flatMap((problem) => {
        const [first, ...others] = this.#tallies.get(tracked)?.nodes[problem] ?? [];
        if (first === undefined) return [];
        const sources = others.length === 0 ? first : `${first} and ${others.length} more`;
        const cause = problem === 'unknown' ? ` because of ${this.#listUnsupportedFeatures(tracked).join(', ')}` : '';
        return `packets from ${sources} to ${tracked.base.prefix} ${PROBLEM_DESCRIPTIONS[problem]}${cause}`;
      }),
    );
  }

  /** The other signals can show that a prefix stays unreachable. */
  explainAbsence(path: string): string | undefined {
    const needsRoute = ['loops', 'black-holes'].includes(splitSignalPath(path)[0]);
    return needsRoute && !this.#hadRoute ? 'no source node ever had a route to a traced prefix' : undefined;
  }

  #getNode(name: string): NodeKernelState {
    return this.#lab.nodes.get(name)!;
  }

  /** Returns the routing table for the packets that a node sends: the table of the observed VRF, or the main table. */
  #getSourceTable({ devices }: NodeKernelState): number {
    const type = this.#vrf === undefined ? undefined : devices.find(({ name }) => name === this.#vrf)?.type;
    return type?.kind === 'vrf' ? type.table : ROUTE_TABLE.MAIN;
  }

  #getStartVertex(node: string): string {
    return toVertexKey(node, { table: this.#getSourceTable(this.#getNode(node)), mayForward: true });
  }

  #recordDevices(node: NodeKernelState): void {
    for (const address of node.devices.flatMap(({ addresses }) => addresses)) {
      if (!/^(127\.|::1\/|fe80:)/.test(address)) this.#nodesByFamily[getIpFamily(address)].add(node.name);
    }
    this.#isVrfFound ||= this.#getSourceTable(node) !== ROUTE_TABLE.MAIN;
  }

  /** Applies a route change, and returns it if it belongs in the log. */
  #applyRoute(
    node: NodeKernelState,
    [table, prefix, route]: RouteChange,
    affectedPrefixes: Set<TracedPrefix>,
  ): readonly RouteChange[] {
    const before = node.routes.set(table, prefix, route);
    const forwardingRoute = route === null || isForOwnAddress(route) ? null : route;
    this.#prefixes.onRoute(`${node.name} ${table}`, prefix, forwardingRoute, table === this.#getSourceTable(node));
    const matched = this.#prefixes.findMatchedBy(prefix);
    for (const traced of matched) affectedPrefixes.add(traced);
    if (this.#hasExplicitPrefixList && matched.length === 0) return [];
    const oldRoute = isLoggedRoute(table, before) ? before : null;
    const newRoute = isLoggedRoute(table, route) ? route : null;
    const isSame = oldRoute?.action === newRoute?.action && isJsonEqual(oldRoute?.hops, newRoute?.hops);
    return isSame ? [] : [[table, prefix, newRoute]];
  }

  /** Resolves the affected next hops again. Returns the nodes for which a result has changed. */
  #refreshNextHops(changed: readonly string[]): readonly string[] {
    return [...this.#tables].filter(([, table]) => table.refreshNextHops(changed)).map(([node]) => node);
  }

  /** Traces the tunnels again after their underlay has changed. Returns the nodes whose next hops have changed. */
  #refreshTunnels(changedPrefixes?: readonly string[]): readonly string[] {
    const changed = this.#lab.tunnels.refresh(changedPrefixes && new Set(changedPrefixes));
    return changed.length === 0 ? [] : this.#refreshNextHops(changed);
  }

  #onPathsChanged(changed: readonly string[], tNs: number): void {
    const reroutedNodes = this.#refreshNextHops(changed);
    if (reroutedNodes.length === 0) return;
    this.#trace(this.#prefixes.traced, unique([...reroutedNodes, ...this.#refreshTunnels()]), tNs);
  }

  /** Updates the forwarding of these nodes for the affected prefixes, and of all nodes for new prefixes. */
  #trace(affectedPrefixes: Iterable<TracedPrefix>, nodes: readonly string[], tNs: number): void {
    const untraced = this.#prefixes.takeUntraced();
    const affectedNodesByPrefix = new Map<TrackedPrefix, Set<string>>();
    for (const traced of new Set([...untraced, ...affectedPrefixes])) {
      const changed = untraced.has(traced) ? [...this.#tables.keys()] : nodes;
      const upstream = traced.graph.set(changed.flatMap((node) => this.#tables.get(node)!.listVertices(traced)));
      for (const parent of traced.parents) {
        const affected = getOrCreate(affectedNodesByPrefix, parent, () => new Set());
        for (const vertex of upstream) affected.add(getVertexNode(vertex));
      }
    }
    for (const [tracked, upstream] of affectedNodesByPrefix) this.#evaluate(tracked, upstream, tNs);
    this.#publishTotals(tNs);
  }

  #evaluate(tracked: TrackedPrefix, nodes: Iterable<string>, tNs: number): void {
    const { base, listedAs } = tracked;
    const tally = getOrCreate(this.#tallies, tracked, () => ({
      nodes: createSetsByProblem<string>(),
      unreachableCount: 0,
    }));
    const nodesByProblem = tally.nodes;
    const graphs = getGraphs(tracked);
    const nodesWithFamily = this.#nodesByFamily[base.family];
    for (const node of nodes) {
      if (!this.#sourceNodes.has(node)) continue;
      const start = this.#getStartVertex(node);
      const outcomes = this.#isVrfFound ? graphs.map((graph) => graph.getOutcome(start)) : [null];
      const [outcome = 'delivered'] = OUTCOMES_WORST_FIRST.filter((each) => outcomes.includes(each));
      this.#hadRoute ||= outcomes.some((each) => each !== 'no-route');
      // If no node has an address of this family, a listed prefix still counts as unreachable.
      const isCounted = nodesWithFamily.has(node) || nodesWithFamily.size === 0 || outcome !== 'no-route';
      const isIsolated = outcome === 'no-route' && this.#lab.isIsolated(this.#getNode(node));
      const nodeProblem = isIsolated ? 'isolated' : (outcome ?? 'unknown');
      for (const problem of PROBLEMS)
        setMembership(nodesByProblem[problem], node, isCounted && nodeProblem === problem);
      if (listedAs === undefined) continue;
      const via = this.#isVrfFound ? base.graph.getVia(start) : null;
      this.#setSignal(instancePath(`${this.#id}.via`, node, listedAs), via, tNs);
      this.#setSignal(instancePath(`${this.#id}.fate`, node, listedAs), outcome, tNs);
    }
    // A prefix that all routers have withdrawn is not a black hole, although default routes still lead toward it.
    const isWithdrawn = listedAs === undefined && base.routingTables.size === 0;
    const lost = isWithdrawn ? 0 : nodesByProblem['no-route'].size + nodesByProblem['black-hole'].size;
    const unreachableCount = lost + nodesByProblem.loop.size;
    this.#unreachablePairCount += unreachableCount - tally.unreachableCount;
    tally.unreachableCount = unreachableCount;
    const encountered = PROBLEMS.filter((problem) => nodesByProblem[problem].size > 0);
    for (const problem of PROBLEMS) {
      const isCounted = problem !== 'black-hole' || !isWithdrawn;
      setMembership(this.#prefixesByProblem[problem], tracked, isCounted && encountered.includes(problem));
    }
    const isUnreachable = encountered.some((problem) => problem !== 'unknown');
    setMembership(this.#unreachablePrefixes, tracked, isUnreachable);
    if (nodesByProblem.unknown.size > 0) this.#reportUnsupportedFeatures(tracked, tNs);
  }

  /** Returns the untraceable network features that make the outcome for a prefix unknown. */
  #listUnsupportedFeatures(tracked: TrackedPrefix): readonly string[] {
    if (!this.#isVrfFound) return [`the missing VRF ${this.#vrf ?? ''}`];
    const starts = [...(this.#tallies.get(tracked)?.nodes.unknown ?? [])].map((node) => this.#getStartVertex(node));
    return unique(getGraphs(tracked).flatMap((graph) => graph.listUnsupportedFeatures(starts)));
  }

  #reportUnsupportedFeatures(tracked: TrackedPrefix, tNs: number): void {
    if (this.#notify === undefined) return;
    for (const feature of this.#listUnsupportedFeatures(tracked)) {
      if (this.#reportedFeatures.has(feature)) continue;
      this.#reportedFeatures.add(feature);
      const { prefix } = tracked.base;
      this.#notify(
        `${this.#id} cannot trace packets to ${prefix} because of ${feature}. It is unknown whether they arrive; use a probe to test this path.`,
        tNs,
      );
    }
  }

  #publishTotals(tNs: number): void {
    const { unknown, loop, 'black-hole': blackHoles } = this.#prefixesByProblem;
    const isKnown = unknown.size === 0 && this.#prefixes.tracked.size > 0;
    this.#setSignal(`${this.#id}.complete`, this.#unreachablePrefixes.size > 0 ? false : isKnown || null, tNs);
    this.#setSignal(`${this.#id}.black-holes`, isKnown ? blackHoles.size : null, tNs);
    this.#setSignal(`${this.#id}.unreachable`, isKnown ? this.#unreachablePairCount : null, tNs);
    this.#setSignal(`${this.#id}.loops`, isKnown ? loop.size : null, tNs);
    this.#setSignal(`${this.#id}.changes`, this.#routeChangeCount, tNs);
  }
}

/** Returns the graphs of a prefix and of its subprefixes that are still routed. */
function getGraphs({ base, subprefixes }: TrackedPrefix): readonly ForwardingGraph[] {
  return [base, ...subprefixes.filter(({ routingTables }) => routingTables.size > 0)].map(({ graph }) => graph);
}

function createSetsByProblem<T>(): SetsByProblem<T> {
  return {
    'no-route': new Set(),
    'black-hole': new Set(),
    loop: new Set(),
    isolated: new Set(),
    unknown: new Set(),
  };
}
