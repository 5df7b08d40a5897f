import { Socket, type SocketConstructorOpts, type OnReadOpts } from 'node:net';
import { catchError, succeeds } from '../../errors/catch-error.ts';
import { DatagramReceiver } from './datagram-receiver.ts';
import { libcUnchecked, ERRNO, lastErrno, libc, O, SystemCallError } from '../syscall/libc.ts';
import { AF, MSG, SO, SOCK, SOL } from './socket-options.ts';
import { prepareSocket } from './node-socket.ts';

/** Features of unix(7) sockets that Node lacks: receiving descriptors and reading SOCK_SEQPACKET. */

export const SCM_RIGHTS = 1;
const CMSG_HEADER_BYTES = 16;
const STREAM_SOCKET_TYPE = SOCK.STREAM | SOCK.NONBLOCK | SOCK.CLOEXEC;
const RECEIVER_SIZES = { batchSize: 64, dataBytes: 1024, addressBytes: 0 };

const receiver = new DatagramReceiver(RECEIVER_SIZES);

/** Connects a non-blocking stream socket. Returns null if the connection fails. */
export function connectUnix(path: string): number | null {
  const address = toUnixAddress(path);
  const fd = libc.socket(AF.UNIX, STREAM_SOCKET_TYPE, 0);
  if (succeeds(SystemCallError, () => libc.connect(fd, address, address.length))) return fd;
  libc.close(fd);
  return null;
}

/** Creates a non-blocking datagram socket at a path. */
export function bindUnixDatagram(path: string): number {
  const address = toUnixAddress(path);
  const fd = libc.socket(AF.UNIX, SOCK.DGRAM | SOCK.NONBLOCK | SOCK.CLOEXEC, 0);
  return prepareSocket(fd, () => libc.bind(fd, address, address.length));
}

export function toUnixAddress(path: string): Buffer {
  return Buffer.concat([Buffer.of(AF.UNIX, 0), Buffer.from(`${path}\0`)]);
}

export interface UnixReceiveResult {
  readonly chunks: readonly Buffer[];
  /** The file descriptors that were received with SCM_RIGHTS. The caller must close them. */
  readonly descriptors: readonly number[];
  readonly isEnded: boolean;
}

/** Receives one batch of the data queued in a socket. */
export function receiveUnix(fd: number): UnixReceiveResult {
  const count = receiver.receive(fd, MSG.CMSG_CLOEXEC);
  const chunks: Buffer[] = [];
  const descriptors: number[] = [];
  for (let k = 0; k < count; k++) {
    const dataOffset = receiver.controlOffset(k, SOL.SOCKET, SCM_RIGHTS);
    const header = dataOffset - CMSG_HEADER_BYTES;
    const end = dataOffset < 0 ? dataOffset : header + receiver.control.readUInt32LE(header);
    for (let next = dataOffset; next < end; next += 4) descriptors.push(receiver.control.readInt32LE(next));
    const [start, length] = [receiver.dataOffset(k), receiver.length(k)];
    if (length > 0) chunks.push(Buffer.from(receiver.data.subarray(start, start + length)));
  }
  const isEnded = count < 0 ? lastErrno() !== ERRNO.EAGAIN : chunks.length < count;
  return { chunks, descriptors, isEnded };
}

export function sendUnix(fd: number, text: string): boolean {
  const bytes = Buffer.from(text);
  return libcUnchecked.send(fd, bytes, bytes.length, MSG.NOSIGNAL) === bytes.length;
}

export function isSeqpacket(fd: number): boolean {
  const type = Buffer.alloc(4);
  catchError(SystemCallError, () => libc.getsockopt(fd, SOL.SOCKET, SO.TYPE, type, Buffer.of(type.length, 0, 0, 0)));
  return type.readInt32LE() === SOCK.SEQPACKET;
}

const F_SETFL = 4;
/** More than a socket buffer holds. The limit ends the loop if a sender never pauses. */
const MAX_BATCHES = 16;

/** Reads a SOCK_SEQPACKET socket in Node's event loop. Packets are cut at 1 KiB. */
export class SeqpacketReader {
  readonly #fd: number = libc.socket(AF.UNIX, STREAM_SOCKET_TYPE, 0);
  readonly #socket: Socket;
  readonly #onPackets: (packets: readonly Buffer[]) => void;

  /** Takes ownership of `fd`. */
  constructor(fd: number, onPackets: (packets: readonly Buffer[]) => void, onEnd: () => void) {
    this.#onPackets = onPackets;
    const buffer = Buffer.alloc(RECEIVER_SIZES.dataBytes);
    const callback = (length: number): boolean => {
      this.#readRemaining([buffer.subarray(0, length)]);
      return true;
    };
    const options: SocketConstructorOpts & { onread: OnReadOpts } = {
      fd: this.#fd,
      readable: true,
      writable: false,
      onread: { buffer, callback },
    };
    // Node.js accepts only stream sockets here, but can read any type. So it is given a placeholder stream socket,
    // which dup3 replaces with the real one before the event loop polls it.
    this.#socket = new Socket(options);
    libcUnchecked.fcntl(fd, F_SETFL, O.NONBLOCK);
    libc.dup3(fd, this.#fd, O.CLOEXEC);
    libc.close(fd);
    this.#socket.on('error', onEnd).on('end', onEnd);
  }

  /** Delivers the queued packets now, without waiting for the event loop. */
  drain(): void {
    if (!this.#socket.destroyed) this.#readRemaining([]);
  }

  close(): void {
    this.#socket.destroy();
  }

  #readRemaining(packets: Buffer[]): void {
    for (let batch = 0; batch < MAX_BATCHES; batch++) {
      const { chunks, descriptors } = receiveUnix(this.#fd);
      for (const unwanted of descriptors) libc.close(unwanted);
      packets.push(...chunks);
      if (chunks.length < RECEIVER_SIZES.batchSize) break;
    }
    if (packets.length > 0) this.#onPackets(packets);
  }
}
