import { createSocket, type Socket } from 'node:dgram';
import { readFileSync, writeFileSync } from 'node:fs';
import type { IpFamily } from '../../net/ip-address.ts';
import { libc, SystemCallError } from '../syscall/libc.ts';
import { replaceDescriptor } from '../syscall/namespaces.ts';
import { openClientSocket } from './node-socket.ts';
import {
  anyAddress,
  SOCKET_DOMAIN,
  encodeSockaddr,
  type SocketEndpoints,
  type SocketNamespace,
} from './socket-address.ts';
import { SO, SOCK, setReceiveBuffer, setSocketOption } from './socket-options.ts';

/** Datagram sockets in the network namespace of a node: whoever sends there is a file descriptor, not a process. */

const DATAGRAM = SOCK.DGRAM | SOCK.NONBLOCK | SOCK.CLOEXEC;
const IPPROTO_ICMP = { ipv4: 1, ipv6: 58 } as const;
/** an address that is not there yet (or still looks for others that have it) is as good as none; routes `blackhole` and `prohibit` give the last two */
const NO_ROUTE_CODES = ['ENETUNREACH', 'EHOSTUNREACH', 'EADDRNOTAVAIL', 'EINVAL', 'EACCES'];
/** ip(7): bound already */
const ALREADY_BOUND = 'EINVAL';
/** half a second of 10,000 packets/s, at the kernel's price of a small packet (768 bytes) */
const RECEIVE_BUFFER_BYTES = 4 * 1024 * 1024;
/** who may open ping sockets, per namespace (ip-sysctl); nobody by default. The engine's group is 0. */
const PING_GROUP_RANGE = '/proc/sys/net/ipv4/ping_group_range';

/** A socket in a node's network namespace, whichever that is: the descriptor stays the same. */
export interface NodeSocket {
  readonly fd: number;
  close(): void;
}

/** An ICMP echo socket (icmp(7), "ping socket"): the kernel fills in identifier and checksum. */
export function openPingSocket(node: SocketNamespace, family: IpFamily = 'ipv4'): NodeSocket {
  return openNodeSocket(node, () => {
    const before = readFileSync(PING_GROUP_RANGE, 'utf8');
    writeFileSync(PING_GROUP_RANGE, '0 0');
    try {
      const fd = libc.socket(SOCKET_DOMAIN[family], DATAGRAM, IPPROTO_ICMP[family]);
      prepareToReceive(fd);
      return fd;
    } finally {
      // it is asked when a socket is opened, and the node may be somebody else's
      writeFileSync(PING_GROUP_RANGE, before);
    }
  });
}

/** `connectTo` binds it. It gets no answers, so several may send from one port. */
export function openUdpSender(node: SocketNamespace, family: IpFamily = 'ipv4'): NodeSocket {
  return openNodeSocket(node, () => {
    const fd = libc.socket(SOCKET_DOMAIN[family], DATAGRAM, 0);
    setSocketOption(fd, SO.REUSEADDR, 1);
    return fd;
  });
}

export function openUdpReceiver(
  node: SocketNamespace,
  port: number,
  family: IpFamily = 'ipv4',
): NodeSocket {
  return openNodeSocket(node, () => {
    const fd = libc.socket(SOCKET_DOMAIN[family], DATAGRAM, 0);
    prepareToReceive(fd);
    const address = encodeSockaddr(anyAddress(family), port);
    try {
      libc.bind(fd, address, address.length);
    } catch (error) {
      libc.close(fd);
      throw error;
    }
    return fd;
  });
}

/** For questions and answers. It is on its way: 'connect' or 'error' follows. */
export function connectUdpFrom(node: SocketNamespace, path: SocketEndpoints): Socket {
  const fd = openClientSocket(node, DATAGRAM, path);
  setReceiveBuffer(fd, RECEIVE_BUFFER_BYTES);
  const socket = createSocket(path.target.family === 'ipv4' ? 'udp4' : 'udp6').bind({ fd });
  socket.connect(path.port, path.target.address);
  return socket;
}

/** A node that starts again in another namespace has a new socket behind the same descriptor. */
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
 * Connect a socket (of whichever namespace) to an address; from then on it keeps the source address that it was given, by
 * name or by the route. False while there is no route, or no such source: a routing protocol may be on its way.
 */
export function connectDatagramSocket(
  fd: number,
  { target, source, port, sourcePort = 0 }: SocketEndpoints,
): boolean {
  try {
    const from = source ?? anyAddress(target.family);
    if (source !== undefined || sourcePort !== 0) bindOnce(fd, encodeSockaddr(from, sourcePort));
    const to = encodeSockaddr(target, port);
    libc.connect(fd, to, to.length);
    return true;
  } catch (error) {
    const noRoute = error instanceof SystemCallError && NO_ROUTE_CODES.includes(error.code);
    if (!noRoute) throw error;
    return false;
  }
}

function bindOnce(fd: number, address: Buffer): void {
  try {
    libc.bind(fd, address, address.length);
  } catch (error) {
    if (!(error instanceof SystemCallError) || error.code !== ALREADY_BOUND) throw error;
  }
}

function prepareToReceive(fd: number): void {
  setSocketOption(fd, SO.TIMESTAMPNS, 1);
  setReceiveBuffer(fd, RECEIVE_BUFFER_BYTES);
}
