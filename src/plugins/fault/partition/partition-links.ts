import { unique } from '../../../base/collections/lists.ts';
import { appendTo, memoizeByIdentity } from '../../../base/collections/maps.ts';
import {
  getEndpointMac,
  isBridge,
  type Topology,
  type TopologyLink,
  type TopologyNode,
} from '../../../model/topology/topology.ts';
import { getBridgeNames, getLanIndexByLink, listNodeNames } from '../../observe/topology-queries.ts';
import { isVendor } from '../../observe/vendor-nodes.ts';
import { oppositeDirection, type WireDirection } from '../../../model/desired-state/desired-effect.ts';
import { directionKey } from '../../../model/desired-state/direction-state.ts';
import type { BlockedSenders } from './partition-sides.ts';

/** The effect of a partition on one link direction. */
export interface PartitionCut extends WireDirection {
  /**
   * The MAC addresses of the blocked nodes behind a switch. If null, all frames are dropped, because they all come from
   * a blocked node.
   */
  readonly from: readonly string[] | null;
  /** The blocked nodes. Absent in an existing lab, where frames can only be selected by their addresses. */
  readonly senders?: readonly string[];
  /** In an existing lab, set on the link from a blocked node to a switch. It verifies that `from` is complete. */
  readonly isAddressCheck?: true;
  /**
   * Set on the link from a node to a switch, where it drops nothing. It verifies that these blocked nodes do not attract
   * the node's frames with a shared MAC address.
   */
  readonly competitors?: readonly string[];
}

/** A path around the partition that no link rule can block. */
export interface PartitionBypass {
  readonly receiver: string;
  readonly sender: string;
  readonly router: string;
}

/**
 * Returns the link directions on which frames must be dropped to implement a partition. There are three cases:
 * - Two separated nodes are directly linked: all frames in that direction are dropped.
 * - A switch that hears both is between them: the sender's frames are dropped on the receiver's link. If no node behind
 * the switch hears the sender, its own link is cut too, so that the switch does not learn its MAC addresses.
 * - A router outside the partition is between them: the router sends new frames, so the path cannot be
 * blocked. The function then returns that bypass instead.
 * Any node with links to two networks is treated as a possible router, except on container networks.
 */
export function findPartitionCuts(
  blocked: BlockedSenders,
  members: readonly string[],
  topology: Topology,
): readonly PartitionCut[] | PartitionBypass {
  const cuts: PartitionCut[] = [];
  const senderPorts = new Set<PeerPort>();
  const switchedPaths: { readonly toSwitch: WireDirection; readonly ports: readonly PeerPort[] }[] = [];
  const isAttached = topology.attached !== undefined;
  for (const [receiver, blockedSenders] of blocked) {
    if (blockedSenders.size === 0) continue;
    for (const { link, peer, direction } of getTopologyIndex(topology).portsByNode.get(receiver) ?? []) {
      if (blockedSenders.has(peer)) {
        cuts.push({ link: link.id, direction, from: null });
        continue;
      }
      const start = { node: peer, viaLink: link, router: null, senders: blockedSenders };
      const ports: PeerPort[] = [];
      for (const { port, router } of findSendersBehind(receiver, start, { blocked, members }, topology)) {
        if (router !== null) return { receiver, sender: port.peer, router };
        ports.push(port);
        senderPorts.add(port);
      }
      if (ports.length === 0) continue;
      const senders = isAttached ? {} : { senders: [...blockedSenders] };
      cuts.push({ link: link.id, direction, from: unique(ports.map(({ peerMac }) => peerMac)).sort(), ...senders });
      switchedPaths.push({ toSwitch: { link: link.id, direction: oppositeDirection(direction) }, ports });
    }
  }
  const unheardPorts = new Set<PeerPort>();
  for (const port of senderPorts) {
    const toSwitch = { link: port.link.id, direction: port.direction };
    // In an existing lab, a switch may have receivers that chaos does not know. The check notices shared addresses too.
    if (isAttached) cuts.push({ ...toSwitch, from: [port.peerMac], isAddressCheck: true });
    else if (isUnheard(port, blocked, members, topology)) {
      cuts.push({ ...toSwitch, from: null });
      unheardPorts.add(port);
    }
  }
  if (isAttached) return cuts;
  const usedDirections = new Set(cuts.map(directionKey));
  for (const { toSwitch, ports } of switchedPaths) {
    const competitors = unique(ports.filter((port) => !unheardPorts.has(port)).map(({ peer }) => peer));
    if (competitors.length === 0 || usedDirections.has(directionKey(toSwitch))) continue;
    cuts.push({ ...toSwitch, from: [], competitors });
  }
  return cuts;
}

/** Returns whether the frames that the port's peer sends into a switch have no receiver left. */
function isUnheard(
  { link, peer: sender }: PeerPort,
  blocked: BlockedSenders,
  members: readonly string[],
  topology: Topology,
): boolean {
  const { portsByNode, switches, plainSwitches } = getTopologyIndex(topology);
  // Even a plain switch receives the BPDUs of another switch.
  if (switches.has(sender)) return false;
  const reached = new Set([link.a.node, link.b.node]);
  for (const node of reached) {
    if (node === sender || blocked.get(node)?.has(sender) === true) continue;
    if (!plainSwitches.has(node) || members.includes(node)) return false;
    for (const { peer } of portsByNode.get(node) ?? []) reached.add(peer);
  }
  return true;
}

/** Returns whether nothing in the lab could give a switch an address, a bond or a tunnel of its own. */
function hasOnlyBridgeSettings(node: TopologyNode): boolean {
  const { exec, binds, provisioning = [], scriptedCommands = [], addresses = [], settings } = node;
  const commands = [...exec, ...provisioning, ...scriptedCommands].map((argv) => argv.join(' '));
  return (
    binds.length + addresses.length === 0 &&
    settings?.command === undefined &&
    commands.every((command) => /^ip link (?:set |add .*\btype bridge\b)/u.test(command))
  );
}

interface PeerPort {
  readonly link: TopologyLink;
  readonly peer: string;
  /** The link direction from the peer to this node. */
  readonly direction: WireDirection['direction'];
  readonly peerMac: string;
}

/** Caches frequent lookups, because a lab can have thousands of nodes and links. */
interface PartitionTopologyIndex {
  readonly portsByNode: ReadonlyMap<string, readonly PeerPort[]>;
  readonly switches: ReadonlySet<string>;
  /** The switches that only forward frames. */
  readonly plainSwitches: ReadonlySet<string>;
  readonly vendors: ReadonlySet<string>;
  /** The nodes on container networks. No route leads through them, and fault verification notices if one is added. */
  readonly endHosts: ReadonlySet<string>;
  /** Maps each link to its network number. Links joined by switches share a network. */
  readonly networkByLink: ReadonlyMap<string, number>;
}

const getTopologyIndex = memoizeByIdentity((topology: Topology): PartitionTopologyIndex => ({
  portsByNode: indexPorts(topology),
  switches: new Set(getBridgeNames(topology)),
  plainSwitches: new Set(listNodeNames(topology, (node) => isBridge(node) && hasOnlyBridgeSettings(node))),
  vendors: new Set(listNodeNames(topology, isVendor)),
  endHosts: new Set(listNodeNames(topology, ({ networking }) => networking !== undefined)),
  networkByLink: getLanIndexByLink(topology),
}));

function indexPorts(topology: Topology): ReadonlyMap<string, readonly PeerPort[]> {
  const ports = new Map<string, PeerPort[]>();
  for (const link of topology.links) {
    const { a, b } = link;
    if (a.node === b.node) continue;
    appendTo(ports, a.node, { link, peer: b.node, direction: 'b>a', peerMac: getEndpointMac(topology, b) });
    appendTo(ports, b.node, { link, peer: a.node, direction: 'a>b', peerMac: getEndpointMac(topology, a) });
  }
  return ports;
}

interface ReachedSender {
  /** The port whose peer is the sender. */
  readonly port: PeerPort;
  /** The first node on the path that is not a switch, or null if the path has only switches. */
  readonly router: string | null;
}

/** A node on the path, and the link through which it was reached. */
interface SearchHop extends Pick<ReachedSender, 'router'> {
  readonly node: string;
  readonly viaLink: TopologyLink;
  /** The blocked senders that no earlier node on the path blocks itself. */
  readonly senders: ReadonlySet<string>;
}

/**
 * Returns the blocked senders that can reach `receiver` through switches, or through nodes outside the partition. It
 * runs a breadth-first search from `start`.
 */
function findSendersBehind(
  receiver: string,
  start: SearchHop,
  { blocked, members }: { readonly blocked: BlockedSenders; readonly members: readonly string[] },
  topology: Topology,
): readonly ReachedSender[] {
  const { portsByNode, switches, vendors, endHosts, networkByLink } = getTopologyIndex(topology);
  const found: ReachedSender[] = [];
  const visited = new Set<string>();
  const queue = [start];
  for (let hop = queue.shift(); hop !== undefined; hop = queue.shift()) {
    if (endHosts.has(hop.node)) continue;
    const isSwitch = switches.has(hop.node);
    // A vendor node that hears both sides may forward between them.
    if (!isSwitch && !vendors.has(hop.node) && members.includes(hop.node)) continue;
    const blockedHere = blocked.get(hop.node);
    const senders = blockedHere ? new Set([...hop.senders].filter((node) => !blockedHere.has(node))) : hop.senders;
    const router = hop.router ?? (isSwitch ? null : hop.node);
    const ingressNetwork = networkByLink.get(hop.viaLink.id);
    const key = `${hop.node} ${String(ingressNetwork)} ${router !== null} ${senders === start.senders ? '' : [...senders].join()}`;
    if (senders.size === 0 || visited.has(key)) continue;
    visited.add(key);
    const forwardsInNetwork = isSwitch || isRouterOnAStick(hop.node, topology);
    for (const port of portsByNode.get(hop.node) ?? []) {
      const { link, peer } = port;
      if (peer === receiver) continue;
      // A host does not forward traffic back into the network that it came from.
      if (!forwardsInNetwork && networkByLink.get(link.id) === ingressNetwork) continue;
      if (senders.has(peer)) found.push({ port, router });
      else queue.push({ node: peer, viaLink: link, router, senders });
    }
  }
  return found;
}

/** Matches `ip address add 10.0.1.1/24 ... dev eth1`, up to the end of the command. */
const ADDRESS_COMMAND = /\baddr(?:ess)?\s+(?:add|replace)\s+(\d+\.\d+\.\d+)\.\d+\/[^;&|\n]*/gu;

/** Returns whether a node's commands configure VLANs or several subnets, so that it may route on a single link. */
function isRouterOnAStick(name: string, { nodes }: Topology): boolean {
  const { exec = [], scriptedCommands = [], role } = nodes.find((node) => node.name === name) ?? {};
  const text = [...exec, ...scriptedCommands].map((argv) => argv.join(' ')).join('\n');
  if (role === 'vlan-router' || /\bvlan\b|\bvconfig\b/u.test(text)) return true;
  const addresses = [...text.matchAll(ADDRESS_COMMAND)].filter(([command]) => !/\bdev\s+lo\b/u.test(command));
  return new Set(addresses.map(([, network]) => network)).size > 1;
}
