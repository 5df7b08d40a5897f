import { unique } from '../../collections/lists.ts';
import { appendTo } from '../../collections/maps.ts';
import type { Topology, TopologyLink } from '../../lab/topology.ts';
import { getBridgeNames, getLanIndexByLink } from '../../observe/topology-queries.ts';
import type { WireDirection } from '../../desired-state/desired-effect.ts';
import type { BlockedSenders } from './partition-sides.ts';

/** The effect of a partition on one link direction. */
export interface PartitionCut extends WireDirection {
  /** The source MAC addresses to drop. If null, all frames are dropped, because they all come from a blocked node. */
  readonly from: readonly string[] | null;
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
 * - A switch outside the partition is between them: frames are dropped by source MAC address on the receiver's link.
 * - A router outside the partition is between them: the router replaces the source MAC address, so the path cannot be
 * blocked. The function then returns that bypass instead.
 * Any node with links to two networks is treated as a possible router.
 */
export function findPartitionCuts(
  blocked: BlockedSenders,
  members: readonly string[],
  topology: Topology,
): readonly PartitionCut[] | PartitionBypass {
  const cuts: PartitionCut[] = [];
  for (const [receiver, blockedSenders] of blocked) {
    if (blockedSenders.size === 0) continue;
    for (const { link, peer, direction } of getTopologyIndex(topology).portsByNode.get(receiver) ?? []) {
      if (blockedSenders.has(peer)) {
        cuts.push({ link: link.id, direction, from: null });
        continue;
      }
      if (members.includes(peer)) continue;
      const sourceMacs: string[] = [];
      for (const reached of findMembersBehind(receiver, { node: peer, viaLink: link }, members, topology)) {
        if (!blockedSenders.has(reached.node)) continue;
        if (reached.router !== null) return { receiver, sender: reached.node, router: reached.router };
        sourceMacs.push(reached.mac);
      }
      if (sourceMacs.length > 0) cuts.push({ link: link.id, direction, from: unique(sourceMacs).sort() });
    }
  }
  return cuts;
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
  /** Maps each link to its network number. Links joined by switches share a network. */
  readonly networkByLink: ReadonlyMap<string, number>;
}

const topologyIndexes = new WeakMap<Topology, PartitionTopologyIndex>();

function getTopologyIndex(topology: Topology): PartitionTopologyIndex {
  const index = topologyIndexes.get(topology) ?? {
    portsByNode: indexPorts(topology),
    switches: new Set(getBridgeNames(topology)),
    networkByLink: getLanIndexByLink(topology),
  };
  topologyIndexes.set(topology, index);
  return index;
}

function indexPorts({ links }: Topology): ReadonlyMap<string, readonly PeerPort[]> {
  const ports = new Map<string, PeerPort[]>();
  for (const link of links) {
    const { a, b } = link;
    if (a.node === b.node) continue;
    appendTo(ports, a.node, { link, peer: b.node, direction: 'b>a', peerMac: b.mac });
    appendTo(ports, b.node, { link, peer: a.node, direction: 'a>b', peerMac: a.mac });
  }
  return ports;
}

interface ReachedMember {
  readonly node: string;
  /** The MAC address of the interface through which the member is reached. */
  readonly mac: string;
  /** The first node on the path that is not a switch, or null if the path has only switches. */
  readonly router: string | null;
}

/** A node on the path, and the link through which it was reached. */
interface SearchHop {
  readonly node: string;
  readonly viaLink: TopologyLink;
}

/**
 * Returns the partition members that can reach `receiver` through nodes outside the partition. It runs a breadth-first
 * search from `start`.
 */
function findMembersBehind(
  receiver: string,
  start: SearchHop,
  members: readonly string[],
  topology: Topology,
): readonly ReachedMember[] {
  const { portsByNode, switches, networkByLink } = getTopologyIndex(topology);
  const found: ReachedMember[] = [];
  const visited = new Set<string>();
  const queue: (SearchHop & { readonly router: string | null })[] = [{ ...start, router: null }];
  for (let hop = queue.shift(); hop !== undefined; hop = queue.shift()) {
    const isSwitch = switches.has(hop.node);
    const router = hop.router ?? (isSwitch ? null : hop.node);
    const ingressNetwork = networkByLink.get(hop.viaLink.id);
    const key = `${hop.node} ${String(ingressNetwork)} ${router !== null}`;
    if (visited.has(key)) continue;
    visited.add(key);
    const forwardsInNetwork = isSwitch || isRouterOnAStick(hop.node, topology);
    for (const { link, peer, peerMac } of portsByNode.get(hop.node) ?? []) {
      if (peer === receiver) continue;
      // A host does not forward traffic back into the network that it came from.
      if (!forwardsInNetwork && networkByLink.get(link.id) === ingressNetwork) continue;
      if (members.includes(peer)) found.push({ node: peer, mac: peerMac, router });
      else queue.push({ node: peer, viaLink: link, router });
    }
  }
  return found;
}

/** Matches `ip address add 10.0.1.1/24 ... dev eth1`, up to the end of the command. */
const ADDRESS_COMMAND = /\baddr(?:ess)?\s+(?:add|replace)\s+(\d+\.\d+\.\d+)\.\d+\/[^;&|\n]*/gu;

/** Returns whether a node's commands configure VLANs or several subnets, so that it may route on a single link. */
function isRouterOnAStick(name: string, { nodes }: Topology): boolean {
  const text = (nodes.find((node) => node.name === name)?.exec ?? []).map((argv) => argv.join(' ')).join('\n');
  if (/\bvlan\b|\bvconfig\b/u.test(text)) return true;
  const addresses = [...text.matchAll(ADDRESS_COMMAND)].filter(([command]) => !/\bdev\s+lo\b/u.test(command));
  return new Set(addresses.map(([, network]) => network)).size > 1;
}
