import { ChaosError } from '../errors.ts';
import { decodeAddress, dumpAddresses } from '../host/rtnetlink-address.ts';
import { decodeLink, dumpLinks } from '../host/rtnetlink-link.ts';
import { socketAddress, type SocketAddress, type SocketPath } from '../host/socket-address.ts';
import { familyOf, type IpFamily } from '../ip-address.ts';
import { hostOf, networkOf } from '../ip-prefix.ts';
import type { StartedLab } from '../lab/lab.ts';
import { endpointsOf } from '../observe/lab-view.ts';
import { withSocket } from '../undo/network.ts';
import { familyAsked, isAddress, type ProbeEnds } from './ends.ts';

/** '10.0.0.1/24' */
type AddressText = string;

/**
 * The address that a probe sends to. A node has it on its interfaces: the first one in a network that the sender is
 * in too, else the first one; interfaces in the order of the lab file's links, then as the kernel has them. Of two
 * families IPv4, unless one of both ends has none.
 */
export function targetAddress(lab: StartedLab, ends: ProbeEnds): SocketAddress {
  const given = ends.address ?? (isAddress(ends.to) ? ends.to : undefined);
  if (given !== undefined) return inNode(lab, ends.from, given);
  const [own, near] = [addressesOf(lab, ends.to), addressesOf(lab, ends.from)];
  const asked = familyAsked(ends);
  const families: readonly IpFamily[] = asked === undefined ? ['ipv4', 'ipv6'] : [asked];
  const family =
    families.find((each) => has(own, each) && has(near, each)) ??
    families.find((each) => has(own, each));
  const usable = own.filter((address) => familyOf(address) === family);
  const networks = new Set(near.map((address) => networkOf(address)));
  const chosen = usable.find((address) => networks.has(networkOf(address))) ?? usable[0];
  if (chosen !== undefined) return inNode(lab, ends.from, hostOf(chosen));
  const missing = asked === undefined ? 'IP' : asked === 'ipv4' ? 'IPv4' : 'IPv6';
  throw new ChaosError('lab-failed', `node '${ends.to}' has no ${missing} address to send to`, {
    hint: `add an address to the node in the lab file, or set 'address' in the probe`,
  });
}

export function pathOf(lab: StartedLab, ends: ProbeEnds, port: number): SocketPath {
  const source = ends.source === undefined ? undefined : inNode(lab, ends.from, ends.source);
  return { target: targetAddress(lab, ends), source, port };
}

function inNode(lab: StartedLab, node: string, text: string): SocketAddress {
  const [address = '', zone] = text.split('%');
  if (zone === undefined) return socketAddress(address);
  const links = withSocket(lab.node(node), (socket) => socket.dump(dumpLinks(), decodeLink));
  const found = links.find(({ name }) => name === zone);
  if (found !== undefined) return socketAddress(address, found.index);
  throw new ChaosError(
    'lab-failed',
    `node '${node}' has no interface '${zone}' (used in ${text})`,
    {
      hint: `its interfaces are ${links.map(({ name }) => name).join(', ')}`,
    },
  );
}

function has(addresses: readonly AddressText[], family: IpFamily): boolean {
  return addresses.some((address) => familyOf(address) === family);
}

/** Asked of the kernel by netlink, inside: no process, and interfaces that are not up (yet) count as well. */
function addressesOf(lab: StartedLab, name: string): readonly AddressText[] {
  const { links, addresses } = withSocket(lab.node(name), (socket) => ({
    links: socket.dump(dumpLinks(), decodeLink),
    addresses: socket.dump(dumpAddresses(), decodeAddress),
  }));
  const wired = endpointsOf(lab.topology, name).map((end) => end.interface);
  const rank = new Map(links.map((link) => [link.index, wired.indexOf(link.name)]));
  const place = (index: number): number => {
    const wiredAs = rank.get(index) ?? -1;
    return wiredAs < 0 ? Infinity : wiredAs;
  };
  // containerlab's management interface is a way around every fault, and ours leads nowhere
  const eth0 = wired.includes('eth0') ? undefined : links.find((link) => link.name === 'eth0');
  const ownOnly = addresses.filter(({ index }) => index !== eth0?.index);
  const isOurs = lab.topology.nodes.some((node) => node.name === name && node.management);
  return (isOurs || ownOnly.some(isUsable) ? ownOnly : addresses)
    .filter(isUsable)
    .map(({ index, address }) => ({ place: place(index), address }))
    .sort((a, b) => (a.place === b.place ? 0 : a.place - b.place))
    .map(({ address }) => address);
}

function isUsable({ address }: { readonly address: AddressText }): boolean {
  return !/^(127\.|::1\/|fe80:)/.test(address);
}

/** FNV-1a, 32 bits: the same name gives the same number, in every run. */
export function hash(text: string): number {
  let value = 0x811c9dc5;
  for (const byte of Buffer.from(text)) value = Math.imul(value ^ byte, 0x01000193) >>> 0;
  return value;
}
