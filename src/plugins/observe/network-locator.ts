import { getOrCreate } from '../../base/collections/maps.ts';
import type { Topology, TopologyNode } from '../../model/topology/topology.ts';
import { LanLocator, stripVlanTags, type LanLocation, type UnderlyingPort } from './lan-locator.ts';
import type { LinkObservation } from './observations.ts';

/** Identifies a layer 2 network. The ID can change when two networks are joined, so do not store it. */
export type NetworkId = string;

/** How close two networks are. In a `DOMAIN`, a switch that changes VLAN tags may connect them. */
export const PROXIMITY = { UNRELATED: 0, DOMAIN: 1, SAME: 2 } as const;

/** The network of all interfaces that lead to no lab link and no VXLAN, such as GRE tunnels. */
export const TUNNEL_NETWORK: NetworkId = '-';

/** Sorts after locations and VNIs, so that one of these names the network. */
const INTERFACE_PREFIX = '~';

/**
 * Joins the LANs and VLANs of the lab file into layer 2 networks, by following the bridges, bonds and VXLANs that nodes
 * create. A join is never undone, because a session can outlive the interfaces that carried it.
 */
export class NetworkLocator extends LanLocator {
  /** Increases whenever two networks are joined. */
  joinCount = 0;
  readonly #networks = new Map<string, string>();
  readonly #domains = new Map<string, string>();
  readonly #bridgedPorts = new Map<string, Set<string>>();
  #nodesByNetwork: Map<NetworkId, Set<string>> | undefined;

  constructor(topology: Topology) {
    super(withSplitSwitches(topology));
  }

  override onLink(link: LinkObservation): void {
    const { node } = link;
    const before = this.links.get(node)?.get(link.interface);
    super.onLink(link);
    if (link.gone || (before !== undefined && formatStack(before) === formatStack(link))) return;
    this.#nodesByNetwork = undefined;
    for (const { interface: name, isVrf, vni, bridge, portState } of this.links.get(node)!.values()) {
      if (isVrf) continue;
      const key = toInterfaceKey(node, name);
      const ports = this.getUnderlyingPorts(node, name);
      for (const { location } of ports) this.#join(key, location);
      if (vni !== undefined) this.#join(key, `vni ${vni}`);
      if (portState === null) continue;
      if (bridge != null) this.#join(key, toInterfaceKey(node, bridge));
      const bridged = getOrCreate(this.#bridgedPorts, node, () => new Set());
      for (const port of ports) bridged.add(`${port.interface} ${port.location}`);
    }
  }

  getNetwork(location: LanLocation): NetworkId {
    return findRoot(this.#networks, location);
  }

  locateNetwork(node: string, name: string): NetworkId {
    const network = this.getNetwork(this.locateInterface(node, name)[0] ?? toInterfaceKey(node, name));
    return network.startsWith(INTERFACE_PREFIX) ? TUNNEL_NETWORK : network;
  }

  /** Returns an ID that is the same for all networks that share a LAN, directly or transitively. */
  getDomain(network: NetworkId): string {
    return findRoot(this.#domains, stripVlanTags(network));
  }

  getProximity(a: NetworkId, b: NetworkId): number {
    if (a === b) return PROXIMITY.SAME;
    return this.getDomain(a) === this.getDomain(b) ? PROXIMITY.DOMAIN : PROXIMITY.UNRELATED;
  }

  /** Returns whether a bridge inside the node has ever had a port. */
  isSwitch(node: string): boolean {
    return this.#bridgedPorts.has(node);
  }

  /** Returns whether a bridge inside the node has ever received the frames of this endpoint and VLAN. */
  isBridged(node: string, port: UnderlyingPort): boolean {
    return this.#bridgedPorts.get(node)?.has(`${port.interface} ${port.location}`) === true;
  }

  /**
   * Returns whether a node only forwards a packet that it sends into a link.
   * @param sourceOwners the nodes that have the packet's source address
   */
  isForwarding(node: string, sourceOwners: readonly string[]): boolean {
    return this.isSwitch(node) && sourceOwners.length > 0 && !sourceOwners.includes(node);
  }

  listNodes(network: NetworkId): readonly string[] {
    if (this.#nodesByNetwork === undefined) {
      this.#nodesByNetwork = new Map();
      for (const [node, links] of this.links) {
        for (const { interface: name, isVrf } of links.values()) {
          if (isVrf) continue;
          getOrCreate(this.#nodesByNetwork, this.locateNetwork(node, name), () => new Set()).add(node);
        }
      }
    }
    return [...(this.#nodesByNetwork.get(network) ?? [])];
  }

  #join(a: string, b: string): void {
    const absorbed = union(this.#networks, a, b);
    if (absorbed === undefined || absorbed.startsWith(INTERFACE_PREFIX)) return;
    this.joinCount += 1;
    union(this.#domains, stripVlanTags(this.getNetwork(a)), stripVlanTags(absorbed));
  }
}

/**
 * Returns a copy of the topology in which a switch with a bridge for each VLAN is an ordinary node. Its ports are not
 * one LAN, and only the link reports show which of them belong together.
 */
export function withSplitSwitches(topology: Topology): Topology {
  const nodes = topology.nodes.map(({ role, scriptedCommands = [], ...node }): TopologyNode => {
    const lines = [...node.exec, ...scriptedCommands].map((argv) => argv.join(' '));
    const bridgeCount = lines.filter((line) => / addbr | add .*\btype bridge\b/.test(line)).length;
    return role === 'switch' || bridgeCount > 1 ? { ...node, exec: [] } : { ...node, scriptedCommands };
  });
  return { ...topology, nodes };
}

function toInterfaceKey(node: string, name: string): string {
  return `${INTERFACE_PREFIX}${node}:${name}`;
}

function formatStack({ ifindex, bridge, portState }: LinkObservation): string {
  return `${ifindex} ${bridge} ${portState === null}`;
}

function findRoot(parents: Map<string, string>, key: string): string {
  let root = key;
  for (let parent = parents.get(root); parent !== undefined; parent = parents.get(root)) root = parent;
  if (root !== key) parents.set(key, root);
  return root;
}

/** Merges two sets under the root that sorts first. Returns the other root, or undefined if they were one set. */
function union(parents: Map<string, string>, a: string, b: string): string | undefined {
  const [kept = '', absorbed = ''] = [findRoot(parents, a), findRoot(parents, b)].sort();
  if (kept === absorbed) return undefined;
  parents.set(absorbed, kept);
  return absorbed;
}
