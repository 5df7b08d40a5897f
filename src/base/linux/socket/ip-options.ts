import type { IpFamily } from '../../net/ip-address.ts';
import { libc } from '../syscall/libc.ts';
import type { DatagramReceiver } from './datagram-receiver.ts';
import { openSocketInNode } from './node-socket.ts';
import { encodeSockaddr, type SocketAddress, type SocketNamespace } from './socket-address.ts';
import { SOCK, SOL, setSocketOption } from './socket-options.ts';

/** The socket options for fragmentation and multicast. See ip(7) and ipv6(7). */

const OPTIONS = {
  ipv4: { level: SOL.IP, mtuDiscover: 10, receiveFragmentSize: 25, multicastInterface: 32, multicastHops: 33 },
  ipv6: { level: SOL.IPV6, mtuDiscover: 23, receiveFragmentSize: 77, multicastInterface: 17, multicastHops: 18 },
} as const;
/** The options of RFC 3678, which are the same for both families. */
const MCAST = { JOIN_GROUP: 42, JOIN_SOURCE_GROUP: 46 } as const;
const SOCKADDR_STORAGE_BYTES = 128;
/** The default for unicast packets. For multicast, the default is 1, which no router forwards. */
const HOP_LIMIT = 64;

/**
 * - dont: clears the "don't fragment" bit.
 * - want: sets the bit, and fragments packets that exceed the known path MTU.
 * - probe: sets the bit and never fragments. It ignores the known path MTU, which stays cached after a path is repaired.
 */
const PMTU_DISCOVERY = { dont: 0, want: 1, probe: 3 } as const;

export function setPathMtuDiscovery(fd: number, family: IpFamily, mode: keyof typeof PMTU_DISCOVERY): void {
  setSocketOption(fd, OPTIONS[family].mtuDiscover, PMTU_DISCOVERY[mode], OPTIONS[family].level);
}

/** Makes the kernel mark each datagram that it has reassembled from fragments. */
export function markReassembled(fd: number, family: IpFamily): void {
  setSocketOption(fd, OPTIONS[family].receiveFragmentSize, 1, OPTIONS[family].level);
}

/** Checks datagram `k` for the mark of `markReassembled`. */
export function isReassembled(receiver: DatagramReceiver, k: number): boolean {
  const { ipv4, ipv6 } = OPTIONS;
  return (
    receiver.controlOffset(k, ipv4.level, ipv4.receiveFragmentSize) >= 0 ||
    receiver.controlOffset(k, ipv6.level, ipv6.receiveFragmentSize) >= 0
  );
}

/** Makes a socket send multicast packets on this interface, with a hop limit that lets them cross routers. */
export function setMulticastSender(fd: number, family: IpFamily, ifindex: number): void {
  const { level, multicastInterface, multicastHops } = OPTIONS[family];
  setSocketOption(fd, multicastHops, HOP_LIMIT, level);
  // IPv4 takes a struct ip_mreqn, which ends with the index.
  const value = Buffer.alloc(family === 'ipv4' ? 12 : 4);
  value.writeInt32LE(ifindex, value.length - 4);
  libc.setsockopt(fd, level, multicastInterface, value, value.length);
}

/** Joins a group, for all sources or only for `source`. Returns a descriptor that leaves the group when it is closed. */
export function joinGroup(
  node: SocketNamespace,
  ifindex: number,
  group: SocketAddress,
  source?: SocketAddress,
): number {
  // A struct group_req or group_source_req.
  const addresses = source === undefined ? [group] : [group, source];
  const request = Buffer.alloc(8 + addresses.length * SOCKADDR_STORAGE_BYTES);
  request.writeUInt32LE(ifindex, 0);
  for (const [i, address] of addresses.entries())
    encodeSockaddr(address, 0).copy(request, 8 + i * SOCKADDR_STORAGE_BYTES);
  const option = source === undefined ? MCAST.JOIN_GROUP : MCAST.JOIN_SOURCE_GROUP;
  return openSocketInNode(node, SOCK.DGRAM | SOCK.CLOEXEC, group.family, (fd) => {
    libc.setsockopt(fd, OPTIONS[group.family].level, option, request, request.length);
  });
}
