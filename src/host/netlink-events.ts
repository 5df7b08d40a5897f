import { attempt, ERRNO, lastErrno, libc } from './libc.ts';
import { NETLINK_OPTION, openNetlink, setNetlinkOption } from './netlink-socket.ts';
import { AF, MSG, setReceiveBuffer } from './socket.ts';

const BUFFER_BYTES = 8 << 20;
/** More than the buffer holds: whoever has read so many is not keeping up. */
const MOST_AT_ONCE = 50_000;
const received = Buffer.alloc(32_768);

export interface NetlinkEvents {
  /** netlink messages, one after the other */
  readonly bytes: Buffer;
  /** none were lost for want of room */
  readonly isWhole: boolean;
}

/** A socket that hears multicast groups of the network namespace that the thread is in. */
export function subscribe(family: number, groups: readonly number[]): number {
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
export function takeEvents(fd: number): NetlinkEvents {
  const datagrams: Buffer[] = [];
  let isWhole = true;
  while (datagrams.length < MOST_AT_ONCE) {
    const length = attempt.recv(fd, received, received.length, MSG.DONTWAIT);
    if (length >= 0) datagrams.push(Buffer.from(received.subarray(0, length)));
    else if (lastErrno() === ERRNO.ENOBUFS) isWhole = false;
    else return { bytes: Buffer.concat(datagrams), isWhole };
  }
  return { bytes: Buffer.concat(datagrams), isWhole: false };
}
