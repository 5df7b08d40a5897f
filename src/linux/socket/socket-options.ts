import { SystemCallError, libc } from '../syscall/libc.ts';

/** Numbers of sockets, as the kernel has them on every machine that we run on: socket(2), socket(7), recv(2). */

export const AF = { UNIX: 1, INET: 2, BRIDGE: 7, INET6: 10, NETLINK: 16, PACKET: 17 } as const;

/** Types, and flags that may be added to one. */
export const SOCK = {
  STREAM: 1,
  DGRAM: 2,
  RAW: 3,
  SEQPACKET: 5,
  NONBLOCK: 0o4000,
  CLOEXEC: 0o2000000,
} as const;

/** Levels of options, and of control messages. */
export const SOL = { SOCKET: 1, PACKET: 263, NETLINK: 270 } as const;

/** Options of level SOL.SOCKET. */
export const SO = {
  REUSEADDR: 2,
  TYPE: 3,
  SNDBUF: 7,
  RCVBUF: 8,
  RCVTIMEO: 20,
  ATTACH_FILTER: 26,
  SNDBUFFORCE: 32,
  RCVBUFFORCE: 33,
  /** SO_TIMESTAMPNS_OLD: struct timespec on 64-bit machines */
  TIMESTAMPNS: 35,
  MARK: 36,
  BINDTOIFINDEX: 62,
  /** since Linux 5.19 */
  RCVMARK: 75,
} as const;

/** Flags of sending and receiving. */
export const MSG = {
  TRUNC: 0x20,
  DONTWAIT: 0x40,
  NOSIGNAL: 0x4000,
  CMSG_CLOEXEC: 0x4000_0000,
} as const;

/** An option of level SOL.SOCKET whose value is a number. */
export function setSocketOption(fd: number, option: number, value: number): void {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32LE(value);
  libc.setsockopt(fd, SOL.SOCKET, option, bytes, bytes.length);
}

/** More than net.core.rmem_max needs CAP_NET_ADMIN over the namespace (and a kernel that asks only for that). */
export function setReceiveBuffer(fd: number, bytes: number): void {
  setBuffer(fd, bytes, SO.RCVBUFFORCE, SO.RCVBUF);
}

/** The same with net.core.wmem_max. */
export function setSendBuffer(fd: number, bytes: number): void {
  setBuffer(fd, bytes, SO.SNDBUFFORCE, SO.SNDBUF);
}

function setBuffer(fd: number, bytes: number, forceOption: number, cappedOption: number): void {
  try {
    setSocketOption(fd, forceOption, bytes);
  } catch (error) {
    if (!(error instanceof SystemCallError) || error.code !== 'EPERM') throw error;
    setSocketOption(fd, cappedOption, bytes);
  }
}
