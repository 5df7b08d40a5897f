import { closeSync, openSync } from 'node:fs';
import { inNetns } from '../../../base/linux/syscall/namespaces.ts';
import { NetlinkSocket } from '../../../base/linux/netlink/socket.ts';
import { Nftables } from '../../../base/linux/nftables/nftables.ts';
import { TC_ROOT, decodeQdisc, dumpQdiscs, type QdiscState } from '../../../base/linux/rtnetlink/qdisc.ts';
import { decodeVeth, dumpLinks, type VethInfo } from '../../../base/linux/rtnetlink/link.ts';
import { listIngressRedirects } from '../../../base/linux/rtnetlink/ingress-filter.ts';
import { lookUpNsid } from '../../../base/linux/rtnetlink/nsid.ts';
import { NODE_RULES } from '../../wire/rules/rule-location.ts';
import {
  endpointName,
  groupLinksByNode,
  type AttachedNode,
  type EndpointFaultRestriction,
  type Topology,
  type TopologyEndpoint,
  type TopologyLink,
} from '../../../model/topology/topology.ts';

/** The PID of each container's init process, by node name. Other nodes, such as host bridges, are not included. */
export type NodePids = ReadonlyMap<string, number>;

interface NetworkSnapshot {
  readonly links: readonly VethInfo[];
  readonly qdiscs: readonly QdiscState[];
  /** Whether another chaos run is attached to the node. Such a run creates an nftables table there. */
  readonly hasAttachedRun: boolean;
}

/** How a node's link interfaces are named and connected inside the node. */
export interface NodeDatapath extends Pick<AttachedNode, 'devices' | 'taps' | 'macs'> {
  /** True if tc redirects frames from a tap to a link interface, as in vrnetlab. */
  readonly hasVm: boolean;
}

export interface InspectedLinks {
  /** The link endpoints on which some or all faults cannot be injected. */
  readonly limits: readonly EndpointFaultRestriction[];
  readonly datapaths: ReadonlyMap<string, NodeDatapath>;
}

/**
 * Checks that each link is a veth pair between its two nodes. This function only reads, but it needs CAP_SYS_ADMIN for
 * the namespaces of the containers.
 */
export function inspectLinks({ links }: Topology, pids: NodePids): InspectedLinks {
  const nodes = new Map([...pids].map(([name, pid]) => [name, new ContainerNetwork(pid)]));
  const linksByNode = groupLinksByNode(links);
  const listEnds = (name: string): readonly TopologyEndpoint[] =>
    (linksByNode.get(name) ?? []).flatMap(({ a, b }) => [a, b]).filter(({ node }) => node === name);
  try {
    return {
      limits: links.flatMap((link) => findEndpointRestrictions(link, nodes)),
      datapaths: new Map([...nodes].map(([name, node]) => [name, node.readDatapath(listEnds(name))])),
    };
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
    const root = node.findRootQdisc(end);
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
    const veth = node.findInterface(end);
    if (veth === undefined) return `interface ${endpointName(end)} does not exist`;
    if (!veth.isVeth) return `${endpointName(end)} is not a veth interface`;
    if (veth.hasXdp) return `${endpointName(end)} has an XDP program, whose frames bypass nftables and qdiscs`;
  }
  const [endA, endB] = [nodeA?.findInterface(a), nodeB?.findInterface(b)];
  const isPair =
    nodeA !== undefined &&
    nodeB !== undefined &&
    endA?.peerIndex === endB?.index &&
    endB?.peerIndex === endA?.index &&
    nodeA.isConnectedTo(a, nodeB) &&
    nodeB.isConnectedTo(b, nodeA);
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

  /** containerlab adds the name from the lab file as an alternative name if the interface has another name. */
  findInterface({ interface: name, altName = name }: TopologyEndpoint): VethInfo | undefined {
    const { links } = this.snapshot;
    return links.find((each) => each.altNames.includes(altName)) ?? links.find((each) => each.name === name);
  }

  readDatapath(ends: readonly TopologyEndpoint[]): NodeDatapath {
    const found = ends.flatMap((end) => {
      const device = this.findInterface(end);
      return device === undefined ? [] : [{ alias: end.interface, ...device }];
    });
    const redirects = this.snapshot.links
      .filter(({ isTap }) => isTap)
      .flatMap((tap) => listIngressRedirects(this.#socket, tap.index).map((each) => ({ tap: tap.name, ...each })))
      .flatMap((redirect) =>
        found.filter(({ index }) => index === redirect.toIndex).map(({ name }) => ({ name, ...redirect })),
      );
    const devices = found.filter(({ alias, name }) => alias !== name).map(({ alias, name }) => [alias, name] as const);
    const taps = redirects.filter(({ isPlain }) => isPlain).map(({ name, tap }) => [name, tap] as const);
    return {
      hasVm: redirects.length > 0,
      macs: Object.fromEntries(found.flatMap(({ alias, mac }) => (mac === undefined ? [] : [[alias, mac]]))),
      ...(devices.length > 0 && { devices: Object.fromEntries(devices) }),
      ...(taps.length > 0 && { taps: Object.fromEntries(taps) }),
    };
  }

  /** Checks whether the veth peer of an endpoint is in the `other` node. */
  isConnectedTo(end: TopologyEndpoint, other: ContainerNetwork): boolean {
    const nsid = this.findInterface(end)?.peerNsid;
    return nsid !== undefined && nsid === lookUpNsid(this.#socket, other.#netnsFd);
  }

  /** Returns the configured root qdisc, if any. The kernel's default qdisc has no handle. */
  findRootQdisc(end: TopologyEndpoint): QdiscState | undefined {
    const index = this.findInterface(end)?.index;
    return this.snapshot.qdiscs.find(
      ({ location }) => location.ifindex === index && location.parent === TC_ROOT && location.handle !== 0,
    );
  }

  close(): void {
    this.#socket.close();
    closeSync(this.#netnsFd);
  }
}
