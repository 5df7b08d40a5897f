import type { IpFamily } from '../../net/ip-address.ts';
import { libc } from '../syscall/libc.ts';
import { SOCKET_DOMAIN, encodeSockaddr, type SocketEndpoints, type SocketNamespace } from './socket-address.ts';
import { SO, SOL, setSocketOption } from './socket-options.ts';

/** Opens a socket in a node's network namespace. Closes it if `prepare` throws. */
export function openSocketInNode(
  node: SocketNamespace,
  type: number,
  family: IpFamily,
  prepare: (fd: number) => void,
): number {
  const fd = node.inNet(() => libc.socket(SOCKET_DOMAIN[family], type, 0));
  return prepareSocket(fd, prepare);
}

/**
 * Binds a socket to the VRF of its endpoints, if they have one. The zone of a link-local address already selects a VRF.
 * @throws SystemCallError with ENODEV if the VRF does not exist
 */
export function bindToVrf(fd: number, { target, source, getVrf }: SocketEndpoints): void {
  const vrf = target.scope === 0 && (source?.scope ?? 0) === 0 ? getVrf?.() : undefined;
  if (vrf !== undefined) libc.setsockopt(fd, SOL.SOCKET, SO.BINDTODEVICE, Buffer.from(vrf), Buffer.byteLength(vrf));
}

/**
 * Opens a socket in a lab node and binds it to the source address and interface, if they are given. The caller connects
 * it with Node.js.
 * @throws SystemCallError if the source address does not exist
 */
export function openClientSocket(node: SocketNamespace, type: number, endpoints: SocketEndpoints): number {
  const { target, source } = endpoints;
  return openSocketInNode(node, type, target.family, (fd) => {
    bindToVrf(fd, endpoints);
    if (target.scope !== 0) setSocketOption(fd, SO.BINDTOIFINDEX, target.scope);
    if (source === undefined) return;
    const from = encodeSockaddr(source, 0);
    libc.bind(fd, from, from.length);
  });
}

/** Calls `prepare` with a new socket, and returns the socket. Closes it if `prepare` throws. */
export function prepareSocket(fd: number, prepare: (fd: number) => void): number {
  try {
    prepare(fd);
    return fd;
  } catch (error) {
    libc.close(fd);
    throw error;
  }
}
