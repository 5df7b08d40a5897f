import { bufferAddress, libcUnchecked } from '../syscall/libc.ts';
import { MSG, SO, SOL } from './socket-options.ts';

/** The layout of struct mmsghdr and its struct msghdr on 64-bit machines. See recvmmsg(2) and sendmmsg(2). */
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

/** The buffers for one batch of datagrams. Each header has one iovec (readv(2)) that points to its part of `data`. */
export interface DatagramBuffers {
  readonly headers: Buffer;
  readonly vectors: Buffer;
  readonly data: Buffer;
}

/**
 * Allocates the buffers. They hold pointers to each other that the garbage collector cannot see, so keep all of them
 * referenced.
 */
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
  /** The number of datagrams per system call. */
  readonly batchSize: number;
  /** Longer datagrams are truncated to this size. */
  readonly dataBytes: number;
  readonly addressBytes: number;
  /** If true, `length` returns the original size of a truncated datagram (MSG_TRUNC). */
  readonly reportsOriginalLength?: boolean;
}

/** Enough for a timestamp and the auxiliary data of a packet socket. */
const CONTROL_BYTES = 96;

/** Receives many datagrams with one recvmmsg(2) call, including sender addresses and control data. */
export class DatagramReceiver {
  readonly #sizes: ReceiverSizes;
  readonly #buffers: DatagramBuffers;
  /** The headers as 32-bit words. Two words of each header are reset before each call. */
  readonly #headerWords: Uint32Array;
  readonly control: Buffer;
  readonly data: Buffer;
  readonly senderAddresses: Buffer;

  constructor(sizes: ReceiverSizes) {
    const { batchSize, dataBytes, addressBytes } = sizes;
    this.#sizes = sizes;
    this.#buffers = allocateDatagramBuffers(batchSize, dataBytes);
    const { headers, data } = this.#buffers;
    this.#headerWords = new Uint32Array(headers.buffer, headers.byteOffset, headers.length / 4);
    this.data = data;
    this.control = Buffer.alloc(batchSize * CONTROL_BYTES);
    this.senderAddresses = Buffer.alloc(Math.max(1, batchSize * addressBytes));
    const addresses = { control: bufferAddress(this.control), names: bufferAddress(this.senderAddresses) };
    for (let k = 0; k < batchSize; k++) {
      const header = k * MMSGHDR.bytes;
      const name = addressBytes > 0 ? addresses.names + BigInt(k * addressBytes) : 0n;
      headers.writeBigUInt64LE(name, header + MMSGHDR.name);
      headers.writeBigUInt64LE(addresses.control + BigInt(k * CONTROL_BYTES), header + MMSGHDR.control);
    }
  }

  /**
   * Receives one batch and returns the number of datagrams. On failure it returns a negative value and sets
   * `lastErrno()`, which is EAGAIN if the socket is empty.
   */
  receive(fd: number, extraFlags = 0): number {
    const { batchSize, addressBytes, reportsOriginalLength = false } = this.#sizes;
    for (let k = 0; k < batchSize; k++) {
      const header = (k * MMSGHDR.bytes) / 4;
      this.#headerWords[header + MMSGHDR.nameLength / 4] = addressBytes;
      this.#headerWords[header + MMSGHDR.controlLength / 4] = CONTROL_BYTES;
    }
    const flags = MSG.DONTWAIT + extraFlags + (reportsOriginalLength ? MSG.TRUNC : 0);
    return libcUnchecked.recvmmsg(fd, this.#buffers.headers, batchSize, flags, null);
  }

  /** Returns the offset of datagram `k` in `data`. */
  dataOffset(k: number): number {
    return k * this.#sizes.dataBytes;
  }

  /**
   * Returns the size of datagram `k`. For a truncated datagram this is the stored size, unless the receiver was created
   * to report original sizes.
   */
  length(k: number): number {
    return this.#buffers.headers.readUInt32LE(k * MMSGHDR.bytes + MMSGHDR.received);
  }

  senderAddressOffset(k: number): number {
    return k * this.#sizes.addressBytes;
  }

  /** Returns the offset in `control` of datagram `k`'s control data with this level and type, or -1. */
  controlOffset(k: number, level: number, type: number): number {
    const start = k * CONTROL_BYTES;
    const length = this.#buffers.headers.readUInt32LE(k * MMSGHDR.bytes + MMSGHDR.controlLength);
    const end = start + Math.min(length, CONTROL_BYTES);
    for (let offset = start; offset + 16 <= end;) {
      const size = this.control.readUInt32LE(offset);
      const isWanted = this.control.readInt32LE(offset + 8) === level && this.control.readInt32LE(offset + 12) === type;
      if (isWanted) return offset + 16;
      if (size < 16) break;
      offset += (size + 7) & ~7;
    }
    return -1;
  }

  /**
   * Returns the offset in `control` of the kernel timestamp (struct timespec, CLOCK_REALTIME), or -1 without
   * SO_TIMESTAMPNS.
   */
  timestampOffset(k: number): number {
    return this.controlOffset(k, SOL.SOCKET, SO.TIMESTAMPNS);
  }
}
