import { libcUnchecked, ERRNO, lastErrno, libc } from '../syscall/libc.ts';
import { NETLINK_OPTION, openNetlink, setNetlinkOption } from './socket.ts';
import { AF, MSG, setReceiveBuffer } from '../socket/socket-options.ts';

const BUFFER_BYTES = 8 << 20;
/**
 * This is more than the socket buffer can hold. If one read reaches the limit, messages arrive faster than they are
 * read.
 */
const MAX_DATAGRAMS_PER_READ = 50_000;
const receiveBuffer = Buffer.alloc(32_768);

export interface NetlinkEvents {
  /** The concatenated netlink messages. */
  readonly bytes: Buffer;
  /** False if messages were lost because the socket buffer overflowed. */
  readonly isComplete: boolean;
}

/**
 * Opens a netlink socket that receives these multicast groups in the calling thread's network namespace. Returns its
 * file descriptor.
 */
export function subscribeToNetlinkGroups(family: number, groups: readonly number[]): number {
  const fd = openNetlink(family);
  // An unbound socket receives no multicast messages, so bind it to a struct sockaddr_nl.
  const address = Buffer.alloc(12);
  address.writeUInt16LE(AF.NETLINK, 0);
  libc.bind(fd, address, address.length);
  setReceiveBuffer(fd, BUFFER_BYTES);
  for (const group of groups) setNetlinkOption(fd, NETLINK_OPTION.ADD_MEMBERSHIP, group);
  return fd;
}

/** Reads the messages that are queued in a subscribed socket. */
export function readNetlinkEvents(fd: number): NetlinkEvents {
  const datagrams: Buffer[] = [];
  let isComplete = true;
  while (datagrams.length < MAX_DATAGRAMS_PER_READ) {
    const length = libcUnchecked.recv(fd, receiveBuffer, receiveBuffer.length, MSG.DONTWAIT);
    if (length >= 0) datagrams.push(Buffer.from(receiveBuffer.subarray(0, length)));
    else if (lastErrno() === ERRNO.ENOBUFS) isComplete = false;
    else return { bytes: Buffer.concat(datagrams), isComplete };
  }
  return { bytes: Buffer.concat(datagrams), isComplete: false };
}
