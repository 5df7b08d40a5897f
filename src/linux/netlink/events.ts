import { libcUnchecked, ERRNO, lastErrno, libc } from '../syscall/libc.ts';
import { NETLINK_OPTION, openNetlink, setNetlinkOption } from './socket.ts';
import { AF, MSG, setReceiveBuffer } from '../socket/socket-options.ts';

const BUFFER_BYTES = 8 << 20;
/** More than the buffer holds: whoever has read so many is not keeping up. */
const MAX_DATAGRAMS_PER_READ = 50_000;
const receiveBuffer = Buffer.alloc(32_768);

export interface NetlinkEvents {
  /** netlink messages, one after the other */
  readonly bytes: Buffer;
  /** none were lost for want of room */
  readonly isWhole: boolean;
}

/** A socket that hears multicast groups of the network namespace that the thread is in. */
export function subscribeToNetlinkGroups(family: number, groups: readonly number[]): number {
  const fd = openNetlink(family);
  // struct sockaddr_nl; one without an address of its own hears nothing
  const address = Buffer.alloc(12);
  address.writeUInt16LE(AF.NETLINK, 0);
  libc.bind(fd, address, address.length);
  setReceiveBuffer(fd, BUFFER_BYTES);
  for (const group of groups) setNetlinkOption(fd, NETLINK_OPTION.ADD_MEMBERSHIP, group);
  return fd;
}

/** What waits in such a socket. */
export function readNetlinkEvents(fd: number): NetlinkEvents {
  const datagrams: Buffer[] = [];
  let isWhole = true;
  while (datagrams.length < MAX_DATAGRAMS_PER_READ) {
    const length = libcUnchecked.recv(fd, receiveBuffer, receiveBuffer.length, MSG.DONTWAIT);
    if (length >= 0) datagrams.push(Buffer.from(receiveBuffer.subarray(0, length)));
    else if (lastErrno() === ERRNO.ENOBUFS) isWhole = false;
    else return { bytes: Buffer.concat(datagrams), isWhole };
  }
  return { bytes: Buffer.concat(datagrams), isWhole: false };
}
