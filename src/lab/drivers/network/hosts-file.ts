import { unique } from '../../../base/collections/lists.ts';
import { increment } from '../../../base/collections/maps.ts';
import { getIpFamily } from '../../../base/net/ip-address.ts';
import { toHostAddress, toNetworkPrefix } from '../../../base/net/ip-prefix.ts';
import { getHostNode } from '../../../model/topology/container/container-networks.ts';
import { listExecAddresses } from '../../../model/topology/exec-addresses.ts';
import { listEndpoints, type Topology, type TopologyNode } from '../../../model/topology/topology.ts';

interface NamedHost {
  /** The canonical name comes first. */
  readonly names: readonly string[];
  /** The addresses on the node's links, IPv4 first. */
  readonly addresses: readonly { readonly host: string; readonly network: string }[];
}

const hostsByTopology = new WeakMap<Topology, ReadonlyMap<string, NamedHost>>();

/**
 * Returns a node's /etc/hosts with the names of the lab's nodes. Returns undefined in a lab that sets all of its
 * addresses itself. A name resolves to an address in a subnet that both nodes share, or else to the first address on
 * the other node's links.
 */
export function createHostsFile(topology: Topology, node: TopologyNode): string | undefined {
  if (node.networking !== undefined) return createContainerHostsFile(topology, node);
  const hosts = hostsByTopology.getOrInsertComputed(topology, listNamedHosts);
  const own = hosts.get(node.name);
  if (own === undefined) return undefined;
  const networks = new Set(own.addresses.map(({ network }) => network));
  const peers = usesNameServer(node) ? [] : [...hosts.values()].filter((host) => host !== own);
  const ownNames = unique([getHostname(node), ...own.names]);
  const lines = [
    '127.0.0.1 localhost',
    '::1 localhost',
    `${own.addresses[0]?.host ?? '127.0.0.1'} ${ownNames.join(' ')}`,
    ...peers.flatMap(({ names, addresses }) => {
      const address = addresses.find(({ network }) => networks.has(network)) ?? addresses[0];
      return address === undefined || names.length === 0 ? [] : `${address.host} ${names.join(' ')}`;
    }),
  ];
  return `${lines.join('\n')}\n`;
}

/** Returns the file that Docker writes. It has no other nodes, because the name server knows which of them are running. */
function createContainerHostsFile(topology: Topology, node: TopologyNode): string {
  const [hostname, domain] = [getHostname(node), node.process?.domainname];
  const fullName = domain ? `${hostname}.${domain}` : hostname;
  const ownNames = unique([fullName, fullName.replace(/\..*/u, '')]).join(' ');
  const entries = [
    ['127.0.0.1', 'localhost'],
    // NAT cannot forward a connection to ::1, so the published ports are not there.
    ['::1', `${node.name === getHostNode(topology) ? '' : 'localhost '}ip6-localhost ip6-loopback`],
    ['fe00::0', 'ip6-localnet'],
    ['ff00::0', 'ip6-mcastprefix'],
    ['ff02::1', 'ip6-allnodes'],
    ['ff02::2', 'ip6-allrouters'],
    ...(node.networking?.extraHosts ?? []),
    ...(node.addresses ?? []).map(({ address }) => [toHostAddress(address), ownNames]),
  ];
  return entries.map((entry) => `${entry.join('\t')}\n`).join('');
}

/** An entry in /etc/hosts would hide the name server's answer, and DNS faults would miss the lookup. */
function usesNameServer({ settings, binds }: TopologyNode): boolean {
  return (settings?.dns?.servers.length ?? 0) > 0 || binds.some(({ target }) => target === '/etc/resolv.conf');
}

function getHostname({ name, settings }: TopologyNode): string {
  return settings?.hostname ?? name;
}

function listNamedHosts(topology: Topology): ReadonlyMap<string, NamedHost> {
  if (topology.nodes.every(({ addresses }) => addresses === undefined)) return new Map();
  const endpointsByNode = Map.groupBy(listEndpoints(topology), ({ node }) => node);
  const nodes = topology.nodes.map((node) => ({
    node,
    addresses: [...(node.addresses ?? []), ...listExecAddresses(node)],
  }));
  // Counts the nodes that have each address, and the nodes that have each hostname or name. Lookups ignore case.
  const [addressOwners, nameOwners] = [new Map<string, number>(), new Map([['localhost', 1]])];
  for (const { node, addresses } of nodes) {
    const all = [...addresses, ...(node.management === undefined ? [] : [node.management])];
    for (const host of unique(all.map(({ address }) => toHostAddress(address)))) increment(addressOwners, host);
    for (const name of unique([node.name, getHostname(node)].map((each) => each.toLowerCase())))
      increment(nameOwners, name);
  }
  return new Map(
    nodes.map(({ node, addresses }) => {
      const interfaces = new Set(endpointsByNode.get(node.name)?.flatMap((end) => [end.interface, end.altName]));
      const usable = addresses
        .filter((each) => interfaces.has(each.interface))
        .map(({ address }) => ({ host: toHostAddress(address), network: toNetworkPrefix(address) }))
        // Traffic to an address that the sender also has would never cross a link.
        .filter(({ host }) => addressOwners.get(host) === 1 && !/^(?:127\.|0\.|::1?$|fe80:)/u.test(host))
        .sort((a, b) => Number(getIpFamily(a.host) === 'ipv6') - Number(getIpFamily(b.host) === 'ipv6'));
      const names = unique([getHostname(node), node.name]).filter((name) => nameOwners.get(name.toLowerCase()) === 1);
      return [node.name, { names, addresses: usable }];
    }),
  );
}
