import { ChaosError } from '../../base/errors/chaos-error.ts';
import { decodeAddress, dumpAddressesRequest, type AddressMessage } from '../../base/linux/rtnetlink/address.ts';
import { listLinks } from '../../base/linux/rtnetlink/link.ts';
import { toSocketAddress, type SocketAddress, type SocketEndpoints } from '../../base/linux/socket/socket-address.ts';
import { getIpFamily, type IpFamily } from '../../base/net/ip-address.ts';
import { toHostAddress, toNetworkPrefix } from '../../base/net/ip-prefix.ts';
import { isPoweredOff, type StartedLab } from '../../lab/drivers/lab.ts';
import { getPortNames } from '../observe/topology-queries.ts';
import { withNodeNetlink } from '../../lab/undo/network.ts';
import { getRequestedFamily, isAddress, type ProbeEndpoints } from './endpoints.ts';
import { isHostLoopback } from './published-ports.ts';
import { getInterfaceVrf, selectSenderVrf } from './vrf-runtime.ts';

/** An address with its prefix length, such as '10.0.0.1/24'. */
type CidrAddress = string;

/**
 * Returns the address that a probe sends to. For a target node, this is its first address in a network shared with the
 * sender, or else its first address. Interfaces are ordered by the links in the lab file, then by the kernel's order.
 * IPv4 is preferred, unless one endpoint has no IPv4 address. Addresses that the sender also has are skipped.
 * With `vrf`, only the addresses in that VRF count, in each node that has any.
 */
export function resolveTargetAddress(lab: StartedLab, endpoints: ProbeEndpoints): SocketAddress {
  const explicit = endpoints.address ?? (isAddress(endpoints.to) ? endpoints.to : undefined);
  if (explicit !== undefined) return toNodeSocketAddress(lab, endpoints.from, explicit);
  if (isHostLoopback(endpoints, lab.topology)) return toSocketAddress('127.0.0.1');
  const targetAddresses = listNodeAddresses(lab, endpoints.to, endpoints.vrf);
  const senderAddresses = listNodeAddresses(lab, endpoints.from, endpoints.vrf);
  const requestedFamily = getRequestedFamily(endpoints);
  const families: readonly IpFamily[] = requestedFamily === undefined ? ['ipv4', 'ipv6'] : [requestedFamily];
  const family =
    families.find((candidate) => hasFamily(targetAddresses, candidate) && hasFamily(senderAddresses, candidate)) ??
    families.find((candidate) => hasFamily(targetAddresses, candidate));
  const candidates = targetAddresses.filter((address) => getIpFamily(address) === family);
  // A packet to one of the sender's own addresses never leaves the sender, so it would be answered during any fault.
  const localAddresses = new Set(endpoints.from === endpoints.to ? [] : senderAddresses.map(toHostAddress));
  const usable = candidates.filter((address) => !localAddresses.has(toHostAddress(address)));
  const networks = new Set(senderAddresses.map((address) => toNetworkPrefix(address)));
  const chosen = usable.find((address) => networks.has(toNetworkPrefix(address))) ?? usable[0];
  if (chosen !== undefined) return toNodeSocketAddress(lab, endpoints.from, toHostAddress(chosen));
  if (candidates.length > 0) {
    const { from, to } = endpoints;
    const shared = candidates.map(toHostAddress).join(', ');
    throw new ChaosError(
      'lab-failed',
      `'${from}' and '${to}' both have the address ${shared}, so the probe would not leave '${from}'`,
      {
        hint: 'give each node its own address in the lab file',
      },
    );
  }
  const missing = requestedFamily === undefined ? 'IP' : requestedFamily === 'ipv4' ? 'IPv4' : 'IPv6';
  throw new ChaosError('lab-failed', `node '${endpoints.to}' has no ${missing} address to send to`, {
    hint: `add an address to the node in the lab file, or set 'address' in the probe`,
  });
}

/** Resolves a probe's endpoints to the destination address, source address, port and VRF for its socket. */
export function resolveSocketPath(lab: StartedLab, endpoints: ProbeEndpoints, port: number): SocketEndpoints {
  const source =
    endpoints.source === undefined ? undefined : toNodeSocketAddress(lab, endpoints.from, endpoints.source);
  const getVrf = selectSenderVrf(lab.node(endpoints.from), endpoints);
  const target = resolveTargetAddress(lab, { ...endpoints, vrf: endpoints.vrf ?? getVrf() });
  return { target, source, port, getVrf };
}

/** Returns the first of these nodes that has the IP address. */
export function findNodeWithAddress(lab: StartedLab, nodes: readonly string[], address: string): string | undefined {
  return nodes.find((node) => listNodeAddresses(lab, node).map(toHostAddress).includes(address));
}

function toNodeSocketAddress(lab: StartedLab, node: string, text: string): SocketAddress {
  const [address = '', zone] = text.split('%');
  if (zone === undefined) return toSocketAddress(address);
  const links = withNodeNetlink(lab.node(node), listLinks);
  const found = links.find(({ name }) => name === zone);
  if (found !== undefined) return toSocketAddress(address, found.index);
  throw new ChaosError('lab-failed', `node '${node}' has no interface '${zone}' (used in ${text})`, {
    hint: `its interfaces are ${links.map(({ name }) => name).join(', ')}`,
  });
}

function hasFamily(addresses: readonly CidrAddress[], family: IpFamily): boolean {
  return addresses.some((address) => getIpFamily(address) === family);
}

/**
 * Lists a node's addresses over netlink. This needs no process, and includes interfaces that are not up yet. If the node
 * has addresses in `vrf`, lists only those.
 */
export function listNodeAddresses(lab: StartedLab, name: string, vrf?: string): readonly CidrAddress[] {
  const node = lab.node(name);
  const { networking, addresses = [] } = node.topology;
  // A container that has exited gets the same addresses when it starts again.
  if (networking !== undefined && isPoweredOff(node)) return addresses.map(({ address }) => address);
  return listInterfaceAddresses(lab, name, vrf).map(({ address }) => address);
}

/** Like `listNodeAddresses`, with the index of each address's interface. */
export function listInterfaceAddresses(lab: StartedLab, name: string, vrf?: string): readonly AddressMessage[] {
  const { links, addresses } = withNodeNetlink(lab.node(name), (socket) => ({
    links: listLinks(socket),
    addresses: socket.dump(dumpAddressesRequest(), decodeAddress),
  }));
  const linkInterfaces = getPortNames(lab.topology, name);
  const linkOrderByInterface = new Map(links.map((link) => [link.index, linkInterfaces.indexOf(link.name)]));
  const position = (index: number): number => {
    const linkIndex = linkOrderByInterface.get(index) ?? -1;
    return linkIndex < 0 ? Infinity : linkIndex;
  };
  // Skip eth0 if it is a management interface. In containerlab, its traffic bypasses every fault. In a lab that chaos
  // starts, it is not connected.
  const eth0 = linkInterfaces.includes('eth0') ? undefined : links.find((link) => link.name === 'eth0');
  const withoutEth0 = addresses.filter(({ index }) => index !== eth0?.index);
  const hasManagementInterface = lab.topology.nodes.some((node) => node.name === name && node.management);
  const usable = (hasManagementInterface || withoutEth0.some(isUsable) ? withoutEth0 : addresses).filter(isUsable);
  const inVrf = vrf === undefined ? [] : usable.filter(({ index }) => getInterfaceVrf(links, index) === vrf);
  return (inVrf.length > 0 ? inVrf : usable).sort((a, b) =>
    position(a.index) === position(b.index) ? 0 : position(a.index) - position(b.index),
  );
}

function isUsable({ address }: { readonly address: CidrAddress }): boolean {
  return !/^(127\.|::1\/|fe80:)/.test(address);
}
