import { createServer, Socket } from 'node:net';
import type { IpFamily } from '../../net/ip-address.ts';
import { libc } from '../syscall/libc.ts';
import { openClientSocket, openSocketInNode } from './node-socket.ts';
import {
  anyAddress,
  encodeSockaddr,
  type SocketEndpoints,
  type SocketNamespace,
} from './socket-address.ts';
import { SO, SOCK, setSocketOption } from './socket-options.ts';

/** TCP in the network namespace of a node. */

const STREAM = SOCK.STREAM | SOCK.NONBLOCK | SOCK.CLOEXEC;

/** On its way; what comes of it are the events of the socket. @throws SystemCallError where there is no such source */
export function connectTcpFrom(node: SocketNamespace, path: SocketEndpoints): Socket {
  const fd = openClientSocket(node, STREAM, path);
  const socket = new Socket({ fd, readable: true, writable: true });
  // whoever uses it hears of its end by what he waits for
  socket.on('error', () => undefined);
  socket.setNoDelay(true);
  return socket.connect({ host: path.target.address, port: path.port });
}

/** Resolves when a socket that is on its way has its connection. */
export function waitUntilConnected(socket: Socket): Promise<void> {
  return new Promise((resolve, reject) => {
    socket.once('connect', resolve);
    socket.once('error', reject);
    socket.once('close', () => {
      reject(new Error('closed'));
    });
  });
}

export interface EchoServer {
  /** Discards all connections without a graceful close. The server keeps listening. */
  resetConnections(): void;
  close(): void;
}

/** Starts a TCP echo server in a node. */
export function serveEcho(node: SocketNamespace, family: IpFamily, port: number): EchoServer {
  const sockets = new Set<Socket>();
  const server = createServer({ noDelay: true }, (socket) => {
    sockets.add(socket);
    socket.on('error', () => undefined);
    socket.on('close', () => sockets.delete(socket));
    socket.pipe(socket);
  });
  const listen = (): void => {
    const fd = openSocketInNode(node, STREAM, family, (serverFd) => {
      setSocketOption(serverFd, SO.REUSEADDR, 1);
      const address = encodeSockaddr(anyAddress(family), port);
      libc.bind(serverFd, address, address.length);
    });
    server.listen({ fd });
  };
  const destroySockets = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  listen();
  const unsubscribe = node.onNetnsReplaced?.(() => {
    destroySockets();
    server.close(listen);
  });
  return {
    resetConnections() {
      for (const socket of sockets) socket.resetAndDestroy();
    },
    close() {
      unsubscribe?.();
      destroySockets();
      server.close();
    },
  };
}

/** How a connection failed, or never came to be. */
export type ConnectionProblem = 'refused' | 'unreachable' | 'timeout' | 'reset' | 'closed';

const PROBLEM_BY_CODE: Readonly<Record<string, ConnectionProblem>> = {
  ECONNREFUSED: 'refused',
  ECONNRESET: 'reset',
  EPIPE: 'reset',
  ETIMEDOUT: 'timeout',
  ENETUNREACH: 'unreachable',
  EHOSTUNREACH: 'unreachable',
  ENETDOWN: 'unreachable',
  EADDRNOTAVAIL: 'unreachable',
  EACCES: 'unreachable',
  EPERM: 'unreachable',
  // ICMP errors other than "network, host or port unreachable"
  EHOSTDOWN: 'unreachable',
  ENONET: 'unreachable',
  ENOPROTOOPT: 'unreachable',
  EPROTO: 'unreachable',
  // a blackhole route
  EINVAL: 'unreachable',
  // the interface of a link-local address is gone
  ENODEV: 'unreachable',
  ECONNABORTED: 'closed',
  ENETRESET: 'closed',
  ENOTCONN: 'closed',
  ERR_SOCKET_CLOSED: 'closed',
  ERR_STREAM_DESTROYED: 'closed',
  ERR_STREAM_PREMATURE_CLOSE: 'closed',
  HPE_INVALID_EOF_STATE: 'closed',
};

/** What an error of a connection means to whoever made it. */
export function classifyConnectionError(error: unknown): ConnectionProblem {
  return classifyNetworkError(error) ?? 'closed';
}

/** Returns undefined for an error that neither the network nor the peer causes, such as EMFILE. */
export function classifyNetworkError(error: unknown): ConnectionProblem | undefined {
  return hasErrorCode(error) ? PROBLEM_BY_CODE[error.code] : undefined;
}

export function hasErrorCode(error: unknown): error is Error & { readonly code: string } {
  return error instanceof Error && 'code' in error && typeof error.code === 'string';
}
