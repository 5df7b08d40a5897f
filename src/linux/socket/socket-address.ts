import { addressBytes, getIpFamily, type IpFamily } from '../../net/ip-address.ts';
import { AF } from './socket-options.ts';

/** An address as a socket takes it. */
export interface SocketAddress {
  /** without a zone */
  readonly address: string;
  readonly family: IpFamily;
  /** index of the interface that a link-local address is meant on; 0: none is said */
  readonly scope: number;
}

/** From where to where a socket sends. */
export interface SocketEndpoints {
  readonly target: SocketAddress;
  /** default: whatever the route gives */
  readonly source?: SocketAddress | undefined;
  readonly port: number;
  /** ours; default: the kernel chooses it */
  readonly sourcePort?: number;
}

/** A node's network namespace: a socket stays in the one that it was opened in. */
export interface SocketNamespace {
  /** run `body` synchronously in it */
  inNet<T>(body: () => T): T;
  /** be told when the node has another one; gives what ends that */
  onNetnsReplaced?(listener: () => void): () => void;
}

export const SOCKET_DOMAIN: Readonly<Record<IpFamily, number>> = { ipv4: AF.INET, ipv6: AF.INET6 };

export function toSocketAddress(address: string, scope = 0): SocketAddress {
  return { address, family: getIpFamily(address), scope };
}

export function anyAddress(family: IpFamily): SocketAddress {
  return toSocketAddress(family === 'ipv4' ? '0.0.0.0' : '::');
}

/** struct sockaddr_in, ip(7), or sockaddr_in6, ipv6(7) */
export function encodeSockaddr({ address, family, scope }: SocketAddress, port: number): Buffer {
  const bytes = Buffer.alloc(family === 'ipv4' ? 16 : 28);
  bytes.writeUInt16LE(SOCKET_DOMAIN[family], 0);
  bytes.writeUInt16BE(port, 2);
  addressBytes(address).copy(bytes, family === 'ipv4' ? 4 : 8);
  if (family === 'ipv6') bytes.writeUInt32LE(scope, 24);
  return bytes;
}
