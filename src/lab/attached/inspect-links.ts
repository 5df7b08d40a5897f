import { closeSync, openSync } from 'node:fs';
import { inNetns } from '../../linux/syscall/namespaces.ts';
import { NetlinkSocket } from '../../linux/netlink/socket.ts';
import { Nftables } from '../../linux/nftables/nftables.ts';
import { TC_ROOT, decodeQdisc, dumpQdiscs, type QdiscState } from '../../linux/rtnetlink/qdisc.ts';
import { decodeVeth, dumpLinks, type VethInfo } from '../../linux/rtnetlink/link.ts';
import { lookUpNsid } from '../../linux/rtnetlink/nsid.ts';
import { NODE_RULES } from '../../wire/rules/rule-location.ts';
import { endpointName, type EndpointFaultRestriction, type Topology, type TopologyLink } from '../topology.ts';

/** The PID of each container's init process, by node name. Other nodes, such as host bridges, are not included. */
export type NodePids = ReadonlyMap<string, number>;

interface NetworkSnapshot {
  readonly links: readonly VethInfo[];
  readonly qdiscs: readonly QdiscState[];
  /** Whether another chaos run is attached to the node. Such a run creates an nftables table there. */
  readonly hasAttachedRun: boolean;
}

/**
 * Checks that each link is a veth pair between its two nodes. Returns the link endpoints on which some or all faults
 * cannot be injected. This function only reads, but it needs CAP_SYS_ADMIN for the namespaces of the containers.
 */
export function inspectLinks({ links }: Topology, pids: NodePids): readonly EndpointFaultRestriction[] {
  const nodes = new Map([...pids].map(([name, pid]) => [name, new ContainerNetwork(pid)]));
  try {
    return links.flatMap((link) => findEndpointRestrictions(link, nodes));
  } finally {
    for (const node of nodes.values()) node.close();
  }
}

function findEndpointRestrictions(
  link: TopologyLink,
  nodes: ReadonlyMap<string, ContainerNetwork>,
): EndpointFaultRestriction[] {
  const [a, b] = [nodes.get(link.a.node), nodes.get(link.b.node)];
  const endpointNames = [endpointName(link.a), endpointName(link.b)] as const;
  const why = findVethPairProblem(link, a, b);
  if (why !== undefined) return endpointNames.map((end) => ({ end, bars: 'all', why }));
  return [link.a, link.b].flatMap((end): EndpointFaultRestriction[] => {
    const node = nodes.get(end.node);
    if (node === undefined) return [];
    if (node.snapshot.hasAttachedRun) {
      const why = `another run is attached to ${end.node} (it has the nftables table '${NODE_RULES.table}')`;
      return [{ end: endpointName(end), bars: 'all', why }];
    }
    const root = node.findRootQdisc(end.interface);
    if (root === undefined) return [];
    const handle = (root.location.handle >>> 16).toString(16);
    const reason = `${endpointName(end)} already has a root qdisc (${root.kind} ${handle}:), which chaos does not replace`;
    return [{ end: endpointName(end), bars: 'queue', why: reason }];
  });
}

function findVethPairProblem(
  { a, b }: TopologyLink,
  nodeA: ContainerNetwork | undefined,
  nodeB: ContainerNetwork | undefined,
): string | undefined {
  for (const [end, node] of [
    [a, nodeA],
    [b, nodeB],
  ] as const) {
    if (node === undefined) return `${end.node} is not a container in the lab`;
    const veth = node.findInterface(end.interface);
    if (veth === undefined) return `interface ${endpointName(end)} does not exist`;
    if (!veth.isVeth) return `${endpointName(end)} is not a veth interface`;
  }
  const [endA, endB] = [nodeA?.findInterface(a.interface), nodeB?.findInterface(b.interface)];
  const isPair =
    nodeA !== undefined &&
    nodeB !== undefined &&
    endA?.peerIndex === endB?.index &&
    endB?.peerIndex === endA?.index &&
    nodeA.isConnectedTo(a.interface, nodeB) &&
    nodeB.isConnectedTo(b.interface, nodeA);
  return isPair ? undefined : `${endpointName(a)} and ${endpointName(b)} are not connected to each other`;
}

/** The network namespace of a container. */
class ContainerNetwork {
  readonly snapshot: NetworkSnapshot;
  readonly #netnsFd: number;
  readonly #socket: NetlinkSocket;

  constructor(pid: number) {
    this.#netnsFd = openSync(`/proc/${pid}/ns/net`, 'r');
    const nft = inNetns(this.#netnsFd, () => new Nftables());
    this.#socket = inNetns(this.#netnsFd, () => new NetlinkSocket());
    this.snapshot = {
      links: this.#socket.dump(dumpLinks(), decodeVeth),
      qdiscs: this.#socket.dump(dumpQdiscs(), decodeQdisc),
      hasAttachedRun: nft.run('list tables').split('\n').includes(`table netdev ${NODE_RULES.table}`),
    };
    nft.close();
  }

  findInterface(name: string): VethInfo | undefined {
    return this.snapshot.links.find((each) => each.name === name);
  }

  /** Checks whether the veth peer of interface `name` is in the `other` node. */
  isConnectedTo(name: string, other: ContainerNetwork): boolean {
    const nsid = this.findInterface(name)?.peerNsid;
    return nsid !== undefined && nsid === lookUpNsid(this.#socket, other.#netnsFd);
  }

  /** Returns the configured root qdisc, if any. The kernel's default qdisc has no handle. */
  findRootQdisc(name: string): QdiscState | undefined {
    const index = this.findInterface(name)?.index;
    return this.snapshot.qdiscs.find(
      ({ location }) => location.ifindex === index && location.parent === TC_ROOT && location.handle !== 0,
    );
  }

  close(): void {
    this.#socket.close();
    closeSync(this.#netnsFd);
  }
}
