import { getOrCreate } from '../../base/collections/maps.ts';
import { toHostAddress } from '../../base/net/ip-prefix.ts';
import { endpointName, type Topology, type TopologyEndpoint } from '../../model/topology/topology.ts';
import { getRouterNodes } from './clients/router-nodes.ts';
import { findConnectedPairs, findLayer2Segments, getBridgeNames, type RouterPair } from './topology-queries.ts';
import { NetworkLocator, PROXIMITY, TUNNEL_NETWORK, type NetworkId } from './network-locator.ts';
import type { AddressObservation, LinkObservation } from './observations.ts';

/**
 * Returns the router pairs that get per-session signals. If the scenario lists the routers, any two of them form a
 * pair, because sessions can be multihop. Otherwise, only routers that share a network form a pair.
 */
export function getSessionPairs(
  params: { readonly nodes?: readonly string[] | undefined },
  topology: Topology,
): readonly RouterPair[] {
  const nodes = getRouterNodes(params.nodes, topology);
  if (params.nodes === undefined) return findConnectedPairs(nodes, topology);
  return nodes.flatMap((from) => nodes.filter((to) => to !== from).map((to) => [from, to] as const));
}

export const DEFAULT_VRF_NAME = 'default';

/** The fields by which a daemon identifies a neighbor. */
export interface NeighborRef {
  /** An IP or MAC address. An unnumbered neighbor has none while it is down. */
  readonly address?: string | undefined;
  /** The local interface that leads to the neighbor. */
  readonly interface?: string | undefined;
  readonly vrf?: string | undefined;
  /** The host name that the neighbor announced. */
  readonly hostname?: string | undefined;
}

/** Resolves the address or interface that a daemon reports to a lab node. */
export class PeerResolver {
  readonly locator: NetworkLocator;
  readonly #routers: ReadonlySet<string>;
  readonly #bridges: ReadonlySet<string>;
  readonly #segmentByEndpoint = new Map<string, readonly TopologyEndpoint[]>();
  readonly #remoteEnds = new Map<string, TopologyEndpoint>();
  /** The nodes that share a segment with each node. */
  readonly #adjacentNodes = new Map<string, Set<string>>();
  /** The interfaces that have or had an address, by address and node. A session can outlive its address. */
  readonly #addressOwners = new Map<string, Map<string, Set<string>>>();

  constructor(topology: Topology) {
    this.locator = new NetworkLocator(topology);
    this.#bridges = new Set(getBridgeNames(topology));
    this.#routers = new Set(getRouterNodes(undefined, topology));
    for (const { a, b } of topology.links) {
      this.#remoteEnds.set(endpointName(a), b).set(endpointName(b), a);
    }
    for (const ends of findLayer2Segments(topology)) {
      for (const end of ends) {
        this.#segmentByEndpoint.set(endpointName(end), ends);
        const adjacent = getOrCreate(this.#adjacentNodes, end.node, () => new Set());
        for (const { node } of ends) adjacent.add(node);
      }
    }
  }

  onLink(link: LinkObservation): void {
    // Deleted interfaces are kept, because a session can outlive its interface.
    if (!link.gone) this.locator.onLink(link);
  }

  /** Records an IP address, with or without its prefix length, or a MAC address. */
  onAddress({ node, interface: name, address, present }: Omit<AddressObservation, 'tNs'>): void {
    if (!present) return;
    const owners = getOrCreate(this.#addressOwners, toHostAddress(address), () => new Map());
    getOrCreate(owners, node, () => new Set()).add(name);
  }

  /**
   * Returns the lab nodes that may be this neighbor of the node `from`. Networks and VRFs can reuse addresses, so the
   * result has several nodes if they cannot be told apart. It is empty if the neighbor is not a lab node.
   */
  findCandidates(from: string, neighbor: NeighborRef): readonly string[] {
    const { address, interface: name = '', hostname } = neighbor;
    const matchesHostname = (node: string): boolean => node === hostname;
    if (address === undefined) {
      const network = this.locator.locateNetwork(from, name);
      return narrowCandidates(this.#findNodesBehind(from, name), [
        (node) => this.#routers.has(node),
        matchesHostname,
        (node) => this.locator.listNodes(network).includes(node),
      ]);
    }
    const owners = this.#addressOwners.get(address) ?? new Map<string, Set<string>>();
    const others = [...owners.keys()].filter((node) => node !== from);
    if (others.length < 2) return others;
    const interfaces = this.#getInterfacesToNeighbor(from, neighbor);
    const networks = this.#getNetworks(from, interfaces);
    const isWithin =
      (proximity: number) =>
      (node: string): boolean =>
        this.#getNetworks(node, owners.get(node) ?? []).some((remote) =>
          networks.some((local) => this.locator.getProximity(local, remote) >= proximity),
        );
    const reachable = interfaces.flatMap((each) => this.#findNodesBehind(from, each));
    return narrowCandidates(others, [
      matchesHostname,
      isWithin(PROXIMITY.SAME),
      isWithin(PROXIMITY.DOMAIN),
      (node) => reachable.includes(node),
      (node) => this.#adjacentNodes.get(from)?.has(node) === true,
    ]);
  }

  #getInterfacesToNeighbor(from: string, { interface: name = '', vrf }: NeighborRef): readonly string[] {
    if (name !== '') return [name];
    return vrf === undefined ? [] : this.locator.listByMaster(from, vrf === DEFAULT_VRF_NAME ? null : vrf);
  }

  #getNetworks(node: string, interfaces: Iterable<string>): readonly NetworkId[] {
    return [...interfaces]
      .map((name) => this.locator.locateNetwork(node, name))
      .filter((network) => network !== TUNNEL_NETWORK);
  }

  /** Returns the other nodes on the segments of an interface, which may be a VLAN or a bond. */
  #findNodesBehind(from: string, name: string): readonly string[] {
    const nodes = this.locator.getUnderlyingPorts(from, name).flatMap((port) => {
      const local = endpointName({ node: from, interface: port.interface });
      const remote = this.#remoteEnds.get(local);
      const isBridged =
        this.locator.isBridged(from, port) ||
        (remote !== undefined && this.locator.isBridged(remote.node, { ...port, interface: remote.interface }));
      // The lab file does not show the bridges that scripts create.
      const bridgedRouters = (isBridged ? this.locator.listNodes(this.locator.getNetwork(port.location)) : []).filter(
        (node) => this.#routers.has(node) && !this.#bridges.has(node),
      );
      // A router that has a bridge, such as a VTEP, does not bridge the frames of its routed ports.
      const ends = remote !== undefined && this.#isRoutedPort(remote) ? [remote] : this.#segmentByEndpoint.get(local);
      return [...(ends ?? []).map(({ node }) => node), ...bridgedRouters];
    });
    return [...new Set(nodes)].filter((node) => node !== from);
  }

  #isRoutedPort({ node, interface: name }: TopologyEndpoint): boolean {
    return this.#routers.has(node) && this.locator.listByMaster(node, null).includes(name);
  }
}

/**
 * Filters the candidates with each test in turn, until one is left. A test that would remove all candidates is skipped.
 */
function narrowCandidates(
  candidates: readonly string[],
  tests: readonly ((node: string) => boolean)[],
): readonly string[] {
  return tests.reduce(
    (remaining, test) => (remaining.length > 1 && remaining.some(test) ? remaining.filter(test) : remaining),
    candidates,
  );
}
