import type { Topology, TopologyLink } from '../../lab/topology.ts';
import { getBridgeNames, getLanIndexByLink } from '../../observe/topology-queries.ts';
import type { WireDirection } from '../../desired-state/desired-effect.ts';
import type { BlockedSenders } from './partition-sides.ts';

/** What a partition makes of one direction of a wire. */
export interface PartitionCut extends WireDirection {
  /** the Ethernet addresses whose frames vanish; null: every frame does, for all of them come from one who is not heard */
  readonly from: readonly string[] | null;
}

/** A way around the partition that no rule on a wire can close. */
export interface PartitionBypass {
  readonly hearer: string;
  readonly sender: string;
  readonly router: string;
}

/**
 * The wires on which nodes do not hear each other. Where two of them are neighbours, the wire between is cut. Where a
 * switch that takes no part stands between, frames of those who are not heard vanish before the hearer, by their source
 * address. Behind a router that takes no part frames have the router's address: that cannot be done on a wire. Any node
 * may be one that has wires to two networks; one with wires to a single network is a host.
 */
export function findPartitionCuts(
  blocked: BlockedSenders,
  members: readonly string[],
  topology: Topology,
): readonly PartitionCut[] | PartitionBypass {
  const found: PartitionCut[] = [];
  for (const [receiver, blockedSenders] of blocked) {
    if (blockedSenders.size === 0) continue;
    for (const { link, peer, direction } of getTopologyIndex(topology).ports.get(receiver) ?? []) {
      if (blockedSenders.has(peer)) {
        found.push({ link: link.id, direction, from: null });
        continue;
      }
      if (members.includes(peer)) continue;
      const from: string[] = [];
      for (const reached of findMembersBehind(
        receiver,
        { node: peer, viaLink: link },
        members,
        topology,
      )) {
        if (!blockedSenders.has(reached.node)) continue;
        if (reached.router !== null) {
          return { hearer: receiver, sender: reached.node, router: reached.router };
        }
        from.push(reached.mac);
      }
      if (from.length > 0) {
        found.push({ link: link.id, direction, from: [...new Set(from)].sort() });
      }
    }
  }
  return found;
}

interface PeerPort {
  readonly link: TopologyLink;
  readonly peer: string;
  /** the one that leads to the node */
  readonly direction: WireDirection['direction'];
  /** of the other end */
  readonly peerMac: string;
}

/** What is asked of a lab again and again, and labs have thousands of nodes and wires. */
interface PartitionTopologyIndex {
  readonly ports: ReadonlyMap<string, readonly PeerPort[]>;
  readonly switches: ReadonlySet<string>;
  /** the number of each wire's network: switches join wires */
  readonly networks: ReadonlyMap<string, number>;
}

const topologyIndexes = new WeakMap<Topology, PartitionTopologyIndex>();

function getTopologyIndex(topology: Topology): PartitionTopologyIndex {
  const index = topologyIndexes.get(topology) ?? {
    ports: indexPorts(topology),
    switches: new Set(getBridgeNames(topology)),
    networks: getLanIndexByLink(topology),
  };
  topologyIndexes.set(topology, index);
  return index;
}

function indexPorts({ links }: Topology): ReadonlyMap<string, readonly PeerPort[]> {
  const ports = new Map<string, PeerPort[]>();
  const add = (node: string, port: PeerPort): void => {
    const nodePorts = ports.get(node);
    if (nodePorts === undefined) ports.set(node, [port]);
    else nodePorts.push(port);
  };
  for (const link of links) {
    const { a, b } = link;
    if (a.node === b.node) continue;
    add(a.node, { link, peer: b.node, direction: 'b>a', peerMac: b.mac });
    add(b.node, { link, peer: a.node, direction: 'a>b', peerMac: a.mac });
  }
  return ports;
}

interface ReachedMember {
  readonly node: string;
  /** of the end by which it is reached */
  readonly mac: string;
  /** a node on the way that is no switch */
  readonly router: string | null;
}

/** A node on the way, and the wire by which it was come to. */
interface SearchHop {
  readonly node: string;
  readonly viaLink: TopologyLink;
}

/** The members that a hearer's frames come from over nodes that are none, the first of which is `start`. */
function findMembersBehind(
  receiver: string,
  start: SearchHop,
  members: readonly string[],
  topology: Topology,
): readonly ReachedMember[] {
  const { ports, switches, networks } = getTopologyIndex(topology);
  const found: ReachedMember[] = [];
  const visited = new Set<string>();
  const queue: (SearchHop & { readonly router: string | null })[] = [{ ...start, router: null }];
  for (let hop = queue.shift(); hop !== undefined; hop = queue.shift()) {
    const isSwitch = switches.has(hop.node);
    const router = hop.router ?? (isSwitch ? null : hop.node);
    const from = networks.get(hop.viaLink.id);
    const key = `${hop.node} ${String(from)} ${String(router !== null)}`;
    if (visited.has(key)) continue;
    visited.add(key);
    const forwardsInNetwork = isSwitch || isRouterOnAStick(hop.node, topology);
    for (const { link, peer, peerMac } of ports.get(hop.node) ?? []) {
      if (peer === receiver) continue;
      // nobody sends by a host what its own network would bring there
      if (!forwardsInNetwork && networks.get(link.id) === from) continue;
      if (members.includes(peer)) found.push({ node: peer, mac: peerMac, router });
      else queue.push({ node: peer, viaLink: link, router });
    }
  }
  return found;
}

/** `ip address add 10.0.1.1/24 ... dev eth1`, up to the end of the command */
const ADDRESS_COMMAND = /\baddr(?:ess)?\s+(?:add|replace)\s+(\d+\.\d+\.\d+)\.\d+\/[^;&|\n]*/gu;

/** A router on a stick: its commands give it VLANs, or addresses of several networks, on its one wire. */
function isRouterOnAStick(name: string, { nodes }: Topology): boolean {
  const text = (nodes.find((node) => node.name === name)?.exec ?? [])
    .map((argv) => argv.join(' '))
    .join('\n');
  if (/\bvlan\b|\bvconfig\b/u.test(text)) return true;
  const addresses = [...text.matchAll(ADDRESS_COMMAND)].filter(
    ([command]) => !/\bdev\s+lo\b/u.test(command),
  );
  return new Set(addresses.map(([, network]) => network)).size > 1;
}
