import { bufferAddress, libcUnchecked } from '../syscall/libc.ts';
import { MSG, SO, SOL } from './socket-options.ts';

/** struct msghdr within struct mmsghdr, recvmmsg(2) and sendmmsg(2), on 64-bit machines */
export const MMSGHDR = {
  bytes: 64,
  name: 0,
  nameLength: 8,
  vectors: 16,
  vectorCount: 24,
  control: 32,
  controlLength: 40,
  received: 56,
} as const;

/** As many headers as datagrams go through one system call, each with one vector (readv(2)) to its part of `data`. */
export interface DatagramBuffers {
  readonly headers: Buffer;
  readonly vectors: Buffer;
  readonly data: Buffer;
}

/** The addresses of these buffers are in each other, invisible to the collector: keep all of them. */
export function allocateDatagramBuffers(batch: number, dataBytes: number): DatagramBuffers {
  const headers = Buffer.alloc(batch * MMSGHDR.bytes);
  const vectors = Buffer.alloc(batch * 16);
  const data = Buffer.alloc(batch * dataBytes);
  const addresses = { vectors: bufferAddress(vectors), data: bufferAddress(data) };
  for (let k = 0; k < batch; k++) {
    vectors.writeBigUInt64LE(addresses.data + BigInt(k * dataBytes), k * 16);
    vectors.writeBigUInt64LE(BigInt(dataBytes), k * 16 + 8);
    const header = k * MMSGHDR.bytes;
    headers.writeBigUInt64LE(addresses.vectors + BigInt(k * 16), header + MMSGHDR.vectors);
    headers.writeBigUInt64LE(1n, header + MMSGHDR.vectorCount);
  }
  return { headers, vectors, data };
}

export interface ReceiverSizes {
  /** datagrams per system call */
  readonly batch: number;
  /** the rest of a longer datagram is lost */
  readonly dataBytes: number;
  readonly nameBytes: number;
  /** `length` is that of the whole datagram, though its rest is lost */
  readonly wholeLength?: boolean;
}

/** a time stamp, and what a packet socket says of a frame beside it */
const CONTROL_BYTES = 96;

/** Takes many datagrams out of a socket with one recvmmsg(2), with sender address and control data. */
export class DatagramReceiver {
  readonly #sizes: ReceiverSizes;
  readonly #buffers: DatagramBuffers;
  /** the same as words: two of each header are set before each call */
  readonly #headerWords: Uint32Array;
  readonly control: Buffer;
  readonly data: Buffer;
  readonly names: Buffer;

  constructor(sizes: ReceiverSizes) {
    const { batch, dataBytes, nameBytes } = sizes;
    this.#sizes = sizes;
    this.#buffers = allocateDatagramBuffers(batch, dataBytes);
    const { headers, data } = this.#buffers;
    this.#headerWords = new Uint32Array(headers.buffer, headers.byteOffset, headers.length / 4);
    this.data = data;
    this.control = Buffer.alloc(batch * CONTROL_BYTES);
    this.names = Buffer.alloc(Math.max(1, batch * nameBytes));
    const addresses = { control: bufferAddress(this.control), names: bufferAddress(this.names) };
    for (let k = 0; k < batch; k++) {
      const header = k * MMSGHDR.bytes;
      const name = nameBytes > 0 ? addresses.names + BigInt(k * nameBytes) : 0n;
      headers.writeBigUInt64LE(name, header + MMSGHDR.name);
      headers.writeBigUInt64LE(
        addresses.control + BigInt(k * CONTROL_BYTES),
        header + MMSGHDR.control,
      );
    }
  }

  /** How many datagrams there were, at most `batch`; negative on failure (EAGAIN: none), see lastErrno(). */
  receive(fd: number, extraFlags = 0): number {
    const { batch, nameBytes, wholeLength = false } = this.#sizes;
    for (let k = 0; k < batch; k++) {
      const header = (k * MMSGHDR.bytes) / 4;
      this.#headerWords[header + MMSGHDR.nameLength / 4] = nameBytes;
      this.#headerWords[header + MMSGHDR.controlLength / 4] = CONTROL_BYTES;
    }
    const flags = MSG.DONTWAIT + extraFlags + (wholeLength ? MSG.TRUNC : 0);
    return libcUnchecked.recvmmsg(fd, this.#buffers.headers, batch, flags, null);
  }

  /** where the data of the k-th datagram starts in `data` */
  dataOffset(k: number): number {
    return k * this.#sizes.dataBytes;
  }

  /** bytes of the k-th datagram that are in `data` (or with wholeLength: that it had) */
  length(k: number): number {
    return this.#buffers.headers.readUInt32LE(k * MMSGHDR.bytes + MMSGHDR.received);
  }

  nameOffset(k: number): number {
    return k * this.#sizes.nameBytes;
  }

  /** where the control data of this level and type starts in `control` for the k-th datagram, or -1 */
  controlOffset(k: number, level: number, type: number): number {
    const start = k * CONTROL_BYTES;
    const length = this.#buffers.headers.readUInt32LE(k * MMSGHDR.bytes + MMSGHDR.controlLength);
    const end = start + Math.min(length, CONTROL_BYTES);
    for (let at = start; at + 16 <= end;) {
      const size = this.control.readUInt32LE(at);
      const isWanted =
        this.control.readInt32LE(at + 8) === level && this.control.readInt32LE(at + 12) === type;
      if (isWanted) return at + 16;
      if (size < 16) break;
      at += (size + 7) & ~7;
    }
    return -1;
  }

  /** where the kernel's time stamp (struct timespec, CLOCK_REALTIME) is in `control`; -1 without SO_TIMESTAMPNS */
  timestampOffset(k: number): number {
    return this.controlOffset(k, SOL.SOCKET, SO.TIMESTAMPNS);
  }
}
