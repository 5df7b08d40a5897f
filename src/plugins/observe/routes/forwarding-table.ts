import { unique } from '../../../base/collections/lists.ts';
import { getOrCreate } from '../../../base/collections/maps.ts';
import type { IpFamily } from '../../../base/net/ip-address.ts';
import { toNetworkPrefix } from '../../../base/net/ip-prefix.ts';
import type { NetworkDevice } from '../../../base/net/node-network.ts';
import { ROUTE_TABLE, type NextHop } from '../../../base/net/route.ts';
import { summarizeNames } from '../aggregate-signal.ts';
import {
  PATH_PROBLEM,
  NO_ROUTE_FORWARDING,
  parseVertexKey,
  toVertexKey,
  type Forwarding,
  type PacketIngress,
} from './forwarding-graph.ts';
import type { LabNetwork, NodeKernelState, DevicePort } from './lab-network.ts';
import { findNextNodes } from './next-nodes.ts';
import { toTraceDestination, type TraceDestination, type RouteMatch } from './route-tables.ts';
import { dependsOnTunnel } from './tunnel-paths.ts';

const DELIVERED_LOCALLY: Forwarding = { next: [], problems: 0, via: 'local' };
const DISCARDED: Forwarding = { next: [], problems: PATH_PROBLEM.DROP, via: 'none' };

interface ResolvedHop {
  readonly resolve: () => { forwarding: Forwarding; dependencies: ReadonlySet<string> };
  forwarding: Forwarding;
  dependencies: ReadonlySet<string>;
}

/** Computes how one node forwards packets, from its routes and the state of the lab. */
export class ForwardingTable {
  readonly #node: NodeKernelState;
  readonly #lab: LabNetwork;
  /** A cache, because thousands of routes share a few next hops. */
  readonly #resolvedHops = new Map<string, ResolvedHop>();

  constructor(node: NodeKernelState, lab: LabNetwork) {
    this.#node = node;
    this.#lab = lab;
  }

  /**
   * Resolves the cached next hops that depend on the changed nodes or table entries again. Returns whether any result
   * changed.
   */
  refreshNextHops(changed: readonly string[]): boolean {
    let hasChanged = false;
    for (const hop of this.#resolvedHops.values()) {
      if (!changed.some((each) => hop.dependencies.has(each))) continue;
      const before = JSON.stringify(hop.forwarding);
      Object.assign(hop, hop.resolve());
      hasChanged ||= JSON.stringify(hop.forwarding) !== before;
    }
    return hasChanged;
  }

  /** Returns the node's vertices in the forwarding graph of a destination. */
  listVertices(destination: TraceDestination): readonly (readonly [string, Forwarding])[] {
    const node = this.#node;
    const vrfs = node.devices.flatMap(({ type }) => (type.kind === 'vrf' ? [type.table] : []));
    const allDevicesForward = node.devices.every((device) => isForwardingEnabled({ node, device }, destination.family));
    return [ROUTE_TABLE.MAIN, ...vrfs].flatMap((table) =>
      (allDevicesForward ? [true] : [true, false]).map((mayForward) => {
        const ingress = { table, mayForward };
        return [toVertexKey(node.name, ingress), this.#routeWithFilters(ingress, destination)] as const;
      }),
    );
  }

  getForwarding(vertex: string, destination: TraceDestination): Forwarding {
    return this.#routeWithFilters(parseVertexKey(vertex), destination);
  }

  #routeWithFilters(ingress: PacketIngress, destination: TraceDestination): Forwarding {
    const { isReadable, network } = this.#node;
    if (!isReadable) return this.#createUnknownForwarding('a node that cannot be read');
    const forwarding = this.#route(ingress, destination);
    const filter = network?.settings.filters[destination.family];
    return filter === undefined ? forwarding : { ...this.#createUnknownForwarding(filter), via: forwarding.via };
  }

  #route(ingress: PacketIngress, destination: TraceDestination, isLeaked = false): Forwarding {
    const { routes, network } = this.#node;
    const match = routes.lookUp(network?.rules ?? [], ingress.table, destination);
    if (match === undefined) return isLeaked ? DISCARDED : NO_ROUTE_FORWARDING;
    const { action, hops, unsupported = 'an unknown kind of route' } = match.route;
    if (action === 'other') return this.#createUnknownForwarding(unsupported);
    if (action === 'broadcast' || action === 'anycast')
      return this.#createUnknownForwarding(`a route of type ${action}`);
    if (action === 'local') {
      // The kernel accepts the packet, but delivers it only to sockets that accept packets from all VRFs.
      const isFromOtherVrf = match.table === ROUTE_TABLE.LOCAL && ingress.table !== ROUTE_TABLE.MAIN;
      return isFromOtherVrf
        ? this.#createUnknownForwarding('an address of the default VRF that is used from another VRF')
        : DELIVERED_LOCALLY;
    }
    if (action !== 'forward') return DISCARDED;
    const paths = hops.map((hop): Forwarding => {
      const device = this.#node.findDevice(hop.ifindex);
      if (device === undefined) return DISCARDED;
      const { type } = device;
      if (type.kind !== 'vrf' || hop.gateway !== null)
        return this.#forwardViaHop(ingress, device, hop, match, destination);
      if (!ingress.mayForward || !device.isUp) return DISCARDED;
      if (isLeaked) return this.#createUnknownForwarding('a chain of routes between VRFs');
      return this.#route({ ...ingress, table: type.table }, destination, true);
    });
    const merged = mergeEcmpPaths(paths);
    const fallback =
      ingress.mayForward && paths.some(dropsPackets) ? this.#findGatewayFallback(match, destination) : undefined;
    return fallback === undefined ? merged : { ...this.#createUnknownForwarding(fallback), via: merged.via };
  }

  #forwardViaHop(
    ingress: PacketIngress,
    device: NetworkDevice,
    { gateway }: NextHop,
    match: RouteMatch,
    destination: TraceDestination,
  ): Forwarding {
    const { kind } = device.type;
    const neighbor = gateway ?? destination.host;
    if (neighbor !== undefined) {
      if (!ingress.mayForward) return DISCARDED;
      // IPv6 turns a route over the loopback interface into a reject route.
      if (kind === 'loopback' && destination.family === 'ipv6') return DISCARDED;
      return this.#forwardToNeighbor(device.index, neighbor, destination.family);
    }
    // A network counts as reached at a node that is attached to it.
    if (!device.isUp) return DISCARDED;
    if (!device.addresses.some((address) => toNetworkPrefix(address) === match.prefix)) {
      return this.#createUnknownForwarding(`a route without a gateway for ${match.prefix}`);
    }
    return ingress.mayForward || kind === 'loopback' || kind === 'dummy' ? DELIVERED_LOCALLY : DISCARDED;
  }

  /**
   * Returns the name of a kernel mechanism that may avoid a dead gateway without changing the route, or undefined if
   * none applies.
   */
  #findGatewayFallback(match: RouteMatch, destination: TraceDestination): string | undefined {
    const { network, routes } = this.#node;
    const { hops, hasBackup = false } = match.route;
    if (destination.family === 'ipv4') {
      return hops.length > 1 && network?.settings.avoidsDeadNeighbors === true ? 'fib_multipath_use_neigh' : undefined;
    }
    const isHost = network?.settings.all.forwards.ipv6 === false;
    const hasChoice = hops.length > 1 || hasBackup || routes.hasShorterMatch(match, destination);
    const hasGateway = hops.some(({ gateway }) => gateway !== null);
    return isHost && hasGateway && hasChoice ? 'IPv6 router selection after a gateway has failed' : undefined;
  }

  #forwardToNeighbor(ifindex: number, address: string, family: IpFamily): Forwarding {
    const key = `${ifindex} ${address} ${family}`;
    const hop = getOrCreate(this.#resolvedHops, key, () => {
      const neighbor = toTraceDestination(toNetworkPrefix(address));
      const resolve: ResolvedHop['resolve'] = () => this.#resolve(ifindex, neighbor, family);
      return { resolve, ...resolve() };
    });
    return hop.forwarding;
  }

  #resolve(ifindex: number, neighbor: TraceDestination, family: IpFamily): ReturnType<ResolvedHop['resolve']> {
    const node = this.#node;
    const device = node.findDevice(ifindex);
    if (device === undefined) return { forwarding: DISCARDED, dependencies: new Set([node.name]) };
    const nextNodes = findNextNodes(this.#lab, { node, device }, neighbor, family);
    const { reachedPorts, hasLoss, unsupportedFeature: unsupported, holders, dependencies } = nextNodes;
    const nodes = reachedPorts.length > 0 ? reachedPorts.map((end) => end.node.name) : holders;
    const tunneled = dependsOnTunnel(dependencies) && { isTunneled: true as const };
    if (unsupported !== undefined) {
      const via = reachedPorts.length > 0 ? summarizeNames(nodes) : null;
      return { forwarding: { next: [], problems: PATH_PROBLEM.UNKNOWN, via, unsupported, ...tunneled }, dependencies };
    }
    const next = reachedPorts.map((end) =>
      toVertexKey(end.node.name, {
        table: end.node.getIngressTable(end.device),
        mayForward: isForwardingEnabled(end, family),
      }),
    );
    const problems = hasLoss ? PATH_PROBLEM.DROP : 0;
    return { forwarding: { next: unique(next), problems, via: summarizeNames(nodes), ...tunneled }, dependencies };
  }

  #createUnknownForwarding(feature: string): Forwarding {
    return { next: [], problems: PATH_PROBLEM.UNKNOWN, via: null, unsupported: `${feature} (${this.#node.name})` };
  }
}

function isForwardingEnabled({ node, device }: DevicePort, family: IpFamily): boolean {
  return device.ip.forwards[family] || node.network?.settings.all.forwards[family] === true;
}

function dropsPackets({ problems }: Forwarding): boolean {
  return (problems & PATH_PROBLEM.DROP) !== 0;
}

/** Merges equal-cost paths. Each path gets some of the packets, so a problem on any path applies to the result. */
function mergeEcmpPaths(paths: readonly Forwarding[]): Forwarding {
  if (paths.length === 1 && paths[0] !== undefined) return paths[0];
  const unsupported = paths.find((path) => path.unsupported !== undefined)?.unsupported;
  const vias = paths.map(({ via }) => via);
  return {
    next: unique(paths.flatMap(({ next }) => next)),
    problems: paths.reduce((all, { problems }) => all | problems, 0),
    via: vias.every((via) => via !== null) ? summarizeNames(vias) : null,
    ...(unsupported !== undefined && { unsupported }),
    ...(paths.some(({ isTunneled }) => isTunneled) && { isTunneled: true }),
  };
}
