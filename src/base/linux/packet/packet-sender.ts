import { libc } from '../syscall/libc.ts';
import { bindPacketSocket } from './packet-capture.ts';
import { AF, setSocketOption, SO, SOCK } from '../socket/socket-options.ts';

/**
 * Opens a send-only packet socket for whole Ethernet frames, on one interface of this namespace.
 * @param mark the frame mark that nftables rules see, none by default
 */
export function openPacketSender(ifindex: number, mark?: number): number {
  // Protocol 0 in socket(2) and bind(2) means that the socket never receives a frame.
  const fd = libc.socket(AF.PACKET, SOCK.RAW | SOCK.CLOEXEC | SOCK.NONBLOCK, 0);
  bindPacketSocket(fd, 0, ifindex);
  // The option is passed as an int, which the kernel reads as a u32.
  if (mark !== undefined) setSocketOption(fd, SO.MARK, mark | 0);
  return fd;
}
