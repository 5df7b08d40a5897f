import { libc } from '../syscall/libc.ts';
import { SOCKADDR_LL_BYTES } from './packet-capture.ts';
import { AF, setSocketOption, SO, SOCK } from '../socket/socket-options.ts';

/**
 * A packet socket for send(2) of whole Ethernet frames on one interface of this namespace; it receives nothing.
 * @param mark what rules of nftables see as the frames' mark; default: none
 */
export function openPacketSender(ifindex: number, mark?: number): number {
  // protocol 0, in socket(2) and in bind(2): no frame is ever queued on it
  const fd = libc.socket(AF.PACKET, SOCK.RAW | SOCK.CLOEXEC | SOCK.NONBLOCK, 0);
  const address = Buffer.alloc(SOCKADDR_LL_BYTES);
  address.writeUInt16LE(AF.PACKET, 0);
  address.writeInt32LE(ifindex, 4);
  libc.bind(fd, address, SOCKADDR_LL_BYTES);
  // an int for setsockopt(2), a u32 for the kernel
  if (mark !== undefined) setSocketOption(fd, SO.MARK, mark | 0);
  return fd;
}
