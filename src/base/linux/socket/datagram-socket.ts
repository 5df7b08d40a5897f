import { createSocket, type Socket } from 'node:dgram';
import { readFileSync, writeFileSync } from 'node:fs';
import { canonicalAddress, formatAddress, type IpFamily } from '../../net/ip-address.ts';
import { succeeds } from '../../errors/catch-error.ts';

import { libc } from '../syscall/libc.ts';
import { replaceDescriptor } from '../syscall/namespaces.ts';
import { bindToVrf, openClientSocket, prepareSocket } from './node-socket.ts';
import {
  anyAddress,
  SOCKET_DOMAIN,
  encodeSockaddr,
  type SocketAddress,
  type SocketEndpoints,
  type SocketNamespace,
} from './socket-address.ts';
import { AF, SO, SOCK, SOL, setReceiveBuffer, setSocketOption } from './socket-options.ts';

/** Datagram sockets in a node's network namespace. Sending from a node needs only a file descriptor, not a process. */

const DATAGRAM_SOCKET_TYPE = SOCK.DGRAM | SOCK.NONBLOCK | SOCK.CLOEXEC;
const IPPROTO_ICMP = { ipv4: 1, ipv6: 58 } as const;
/**
 * The error codes that mean no route. EADDRNOTAVAIL means that the source address is missing or still in duplicate
 * address detection, and ENODEV that the VRF is missing. `blackhole` and `prohibit` routes cause the last two codes.
 */
const NO_ROUTE_CODES = ['ENETUNREACH', 'EHOSTUNREACH', 'EADDRNOTAVAIL', 'ENODEV', 'EINVAL', 'EACCES'];
/** The error code of bind(2) for a socket that is already bound. See ip(7). */
const ALREADY_BOUND = 'EINVAL';
/** The size of struct sockaddr_in6, which is the larger one. */
const SOCKADDR_BYTES = 28;
/** Holds half a second of traffic at 10,000 packets/s. The kernel charges 768 bytes for a small packet. */
export const RECEIVE_BUFFER_BYTES = 4 * 1024 * 1024;
/**
 * The sysctl for the group IDs that may open ping sockets in a namespace. The range is empty by default. The engine
 * runs with group ID 0.
 */
const PING_GROUP_RANGE = '/proc/sys/net/ipv4/ping_group_range';

/** A socket in a node's network namespace. The descriptor stays the same when the namespace is replaced. */
export interface NodeSocket {
  readonly fd: number;
  close(): void;
}

/** Sets further options of a new socket. It runs again for the socket that replaces it in a new namespace. */
export type PrepareSocket = (fd: number) => void;

/** Opens an ICMP echo socket ("ping socket" in icmp(7)). The kernel fills in the identifier and the checksum. */
export function openPingSocket(node: SocketNamespace, family: IpFamily = 'ipv4', prepare?: PrepareSocket): NodeSocket {
  return openNodeSocket(node, () => {
    const originalRange = readFileSync(PING_GROUP_RANGE, 'utf8');
    writeFileSync(PING_GROUP_RANGE, '0 0');
    try {
      const fd = libc.socket(SOCKET_DOMAIN[family], DATAGRAM_SOCKET_TYPE, IPPROTO_ICMP[family]);
      prepareToReceive(fd);
      prepare?.(fd);
      return fd;
    } finally {
      // The kernel checks the setting only when a socket is opened. Restore it, because the node may belong to an
      // existing lab.
      writeFileSync(PING_GROUP_RANGE, originalRange);
    }
  });
}

/** Opens a socket that gets a copy of each ICMP message to the node. For IPv4, the copy starts with the IP header. */
export function openRawIcmpSocket(node: SocketNamespace, family: IpFamily, prepare: PrepareSocket): NodeSocket {
  return openNodeSocket(node, () => {
    const fd = libc.socket(SOCKET_DOMAIN[family], SOCK.RAW | SOCK.NONBLOCK | SOCK.CLOEXEC, IPPROTO_ICMP[family]);
    prepare(fd);
    setReceiveBuffer(fd, RECEIVE_BUFFER_BYTES);
    return fd;
  });
}

/**
 * Opens a socket that `connectDatagramSocket` binds later. It receives no replies, so several senders can share a port.
 */
export function openUdpSender(node: SocketNamespace, family: IpFamily = 'ipv4', prepare?: PrepareSocket): NodeSocket {
  return openNodeSocket(node, () => {
    const fd = libc.socket(SOCKET_DOMAIN[family], DATAGRAM_SOCKET_TYPE, 0);
    setSocketOption(fd, SO.REUSEADDR, 1);
    prepare?.(fd);
    return fd;
  });
}

/** With `group`, the socket receives only that multicast group, and shares the port with other sockets. */
export function openUdpReceiver(
  node: SocketNamespace,
  port: number,
  family: IpFamily = 'ipv4',
  { group, prepare }: { readonly group?: SocketAddress | undefined; readonly prepare?: PrepareSocket } = {},
): NodeSocket {
  return openNodeSocket(node, () => {
    const fd = libc.socket(SOCKET_DOMAIN[family], DATAGRAM_SOCKET_TYPE, 0);
    prepareToReceive(fd);
    prepare?.(fd);
    if (group !== undefined) setSocketOption(fd, SO.REUSEADDR, 1);
    const address = encodeSockaddr(group ?? anyAddress(family), port);
    return prepareSocket(fd, () => libc.bind(fd, address, address.length));
  });
}

/** Opens a UDP socket for requests and replies. The socket is still connecting, and emits 'connect' or 'error'. */
export function connectUdpFrom(node: SocketNamespace, endpoints: SocketEndpoints): Socket {
  const fd = openClientSocket(node, DATAGRAM_SOCKET_TYPE, endpoints);
  setReceiveBuffer(fd, RECEIVE_BUFFER_BYTES);
  const socket = createSocket(endpoints.target.family === 'ipv4' ? 'udp4' : 'udp6').bind({ fd });
  // Node.js has just set SO_REUSEADDR. With it, two sockets can get the same ephemeral port, and one gets both replies.
  setSocketOption(fd, SO.REUSEADDR, 0);
  socket.connect(endpoints.port, endpoints.target.address);
  return socket;
}

/**
 * Opens a socket in a node. If the node restarts in a new namespace, a new socket replaces it under the same
 * descriptor.
 */
function openNodeSocket(node: SocketNamespace, open: () => number): NodeSocket {
  const fd = node.inNet(open);
  const unsubscribe = node.onNetnsReplaced?.(() => {
    replaceDescriptor(fd, node.inNet(open));
  });
  return {
    fd,
    close() {
      unsubscribe?.();
      libc.close(fd);
    },
  };
}

/**
 * After 'no-route', each packet fails like any other without a route. After 'not-ready', nothing may be sent: the kernel
 * would bind the socket to another source address.
 */
export type ConnectResult = 'connected' | 'no-route' | 'not-ready';

/**
 * Connects a datagram socket, which may belong to any namespace. This fixes its source address, whether configured or
 * chosen by the route. Either may still be missing, for example while a routing protocol is converging.
 */
export function connectDatagramSocket(fd: number, endpoints: SocketEndpoints): ConnectResult {
  if (!bindDatagramSocket(fd, endpoints)) return 'not-ready';
  const to = encodeSockaddr(endpoints.target, endpoints.port);
  return succeeds(NO_ROUTE_CODES, () => libc.connect(fd, to, to.length)) ? 'connected' : 'no-route';
}

/** Binds a datagram socket to its VRF, source address and source port. Returns false if one is still missing. */
export function bindDatagramSocket(fd: number, endpoints: SocketEndpoints): boolean {
  const { target, source, sourcePort = 0 } = endpoints;
  return succeeds(NO_ROUTE_CODES, () => {
    bindToVrf(fd, endpoints);
    const from = encodeSockaddr(source ?? anyAddress(target.family), sourcePort);
    // A packet that is sent first, as after a restart of the node, binds the socket to a random port. Only such a port
    // changes when the socket is disconnected.
    for (let previousPort = -1; ; disconnectDatagramSocket(fd)) {
      const { address, port } = readLocalEndpoint(fd);
      const hasSource = source === undefined || address === canonicalAddress(source.address);
      if ((hasSource && [0, port].includes(sourcePort)) || port === previousPort) return;
      if (succeeds(ALREADY_BOUND, () => libc.bind(fd, from, from.length))) return;
      previousPort = readLocalEndpoint(fd).port;
    }
  });
}

/** Makes a socket forget the source address and port that the kernel has chosen. See AF_UNSPEC in connect(2). */
export function disconnectDatagramSocket(fd: number): void {
  // The kernel also forgets the interface or VRF.
  const index = Buffer.alloc(4);
  libc.getsockopt(fd, SOL.SOCKET, SO.BINDTOIFINDEX, index, Buffer.of(index.length, 0, 0, 0));
  const unspecified = Buffer.alloc(SOCKADDR_BYTES);
  libc.connect(fd, unspecified, unspecified.length);
  setSocketOption(fd, SO.BINDTOIFINDEX, index.readInt32LE());
}

export function readLocalEndpoint(fd: number): { readonly address: string; readonly port: number } {
  const bytes = Buffer.alloc(SOCKADDR_BYTES);
  libc.getsockname(fd, bytes, Buffer.of(bytes.length, 0, 0, 0));
  const address = bytes.readUInt16LE(0) === AF.INET ? bytes.subarray(4, 8) : bytes.subarray(8, 24);
  return { address: formatAddress(address), port: bytes.readUInt16BE(2) };
}

function prepareToReceive(fd: number): void {
  setSocketOption(fd, SO.TIMESTAMPNS, 1);
  setReceiveBuffer(fd, RECEIVE_BUFFER_BYTES);
}
