import { succeeds } from '../../errors/catch-error.ts';
import { libc } from '../syscall/libc.ts';
import { ownDescriptor } from '../fs/with-file.ts';

/** Socket constants, which are the same on every supported machine. See socket(2), socket(7) and recv(2). */

export const AF = { UNIX: 1, INET: 2, BRIDGE: 7, INET6: 10, NETLINK: 16, PACKET: 17 } as const;

/** Socket types, and flags that can be combined with a type. */
export const SOCK = { STREAM: 1, DGRAM: 2, RAW: 3, SEQPACKET: 5, NONBLOCK: 0o4000, CLOEXEC: 0o2000000 } as const;

/** Levels for socket options and control messages. */
export const SOL = { IP: 0, SOCKET: 1, IPV6: 41, PACKET: 263, NETLINK: 270 } as const;

/** Options of level SOL.SOCKET. */
export const SO = {
  REUSEADDR: 2,
  TYPE: 3,
  BROADCAST: 6,
  SNDBUF: 7,
  RCVBUF: 8,
  PRIORITY: 12,
  RCVTIMEO: 20,
  BINDTODEVICE: 25,
  ATTACH_FILTER: 26,
  SNDBUFFORCE: 32,
  RCVBUFFORCE: 33,
  /** SO_TIMESTAMPNS_OLD, which delivers a struct timespec on 64-bit machines. */
  TIMESTAMPNS: 35,
  MARK: 36,
  MEMINFO: 55,
  BINDTOIFINDEX: 62,
  /** Available since Linux 5.19. */
  RCVMARK: 75,
} as const;

/** Flags for send and receive calls. */
export const MSG = { TRUNC: 0x20, DONTWAIT: 0x40, NOSIGNAL: 0x4000, CMSG_CLOEXEC: 0x4000_0000 } as const;

/** Sets an integer option. */
export function setSocketOption(fd: number, option: number, value: number, level: number = SOL.SOCKET): void {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32LE(value);
  libc.setsockopt(fd, level, option, bytes, bytes.length);
}

/**
 * Sets the receive buffer size. Without the privilege for SO_RCVBUFFORCE (CAP_NET_ADMIN, which some kernels do not
 * accept from a user namespace), net.core.rmem_max limits the size.
 */
export function setReceiveBuffer(fd: number, bytes: number): void {
  setBuffer(fd, bytes, SO.RCVBUFFORCE, SO.RCVBUF);
}

/** Returns the size and use of the receive buffer, and the number of packets that the socket has dropped. */
export function readReceiveBuffer(fd: number): { sizeBytes: number; usedBytes: number; drops: number } {
  // The order is that of SK_MEMINFO_* in linux/sock_diag.h.
  const info = Buffer.alloc(36);
  libc.getsockopt(fd, SOL.SOCKET, SO.MEMINFO, info, Buffer.of(info.length, 0, 0, 0));
  return { usedBytes: info.readUInt32LE(0), sizeBytes: info.readUInt32LE(4), drops: info.readUInt32LE(32) };
}

/** Returns whether the kernel has SO_RCVMARK. Reading the option needs no privilege. */
export function canReceiveMarks(): boolean {
  using socket = ownDescriptor(libc.socket(AF.UNIX, SOCK.DGRAM | SOCK.CLOEXEC, 0));
  return succeeds('ENOPROTOOPT', () =>
    libc.getsockopt(socket.fd, SOL.SOCKET, SO.RCVMARK, Buffer.alloc(4), Buffer.of(4, 0, 0, 0)),
  );
}

/** Like `setReceiveBuffer`, with net.core.wmem_max as the limit. */
export function setSendBuffer(fd: number, bytes: number): void {
  setBuffer(fd, bytes, SO.SNDBUFFORCE, SO.SNDBUF);
}

function setBuffer(fd: number, bytes: number, forceOption: number, cappedOption: number): void {
  if (!succeeds('EPERM', () => setSocketOption(fd, forceOption, bytes))) setSocketOption(fd, cappedOption, bytes);
}
