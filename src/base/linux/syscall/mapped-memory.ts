import koffi from 'koffi';
import { errnoName, lastErrno, libc } from './libc.ts';

const PROT_READ_WRITE = 3;
const MAP_PRIVATE_ANONYMOUS = 0x22;
const MAP_FAILED = 0xffff_ffff_ffff_ffffn;

/**
 * Private pages from mmap(2), for memory that the kernel uses after a call has returned. A Buffer is unsafe for this:
 * after it is collected or its thread exits, malloc can reuse its pages while the kernel still writes to them. Unmapped
 * pages leave the process immediately, and the kernel keeps its own reference to them.
 */
export class MappedMemory {
  /** User addresses are below 2^47, so they fit a number. */
  readonly address: number;
  readonly #pointer: bigint;
  readonly #length: number;
  #bytes: Buffer;

  /** Maps zero-filled memory. The kernel rounds `length` up to whole pages. */
  constructor(length: number) {
    this.#pointer = libc.mmap(0, length, PROT_READ_WRITE, MAP_PRIVATE_ANONYMOUS, -1, 0);
    if (this.#pointer === MAP_FAILED) throw new Error(`mmap(${length}): ${errnoName(lastErrno())}`);
    this.address = Number(this.#pointer);
    this.#length = length;
    this.#bytes = Buffer.from(koffi.view(this.#pointer, length));
  }

  /** Do not keep this buffer or a slice of it. It is invalid after `release`. */
  get bytes(): Buffer {
    return this.#bytes;
  }

  get words(): Uint32Array {
    const { buffer, byteOffset, byteLength } = this.#bytes;
    return new Uint32Array(buffer, byteOffset, byteLength / 4);
  }

  release(): void {
    if (this.#bytes.length === 0) return;
    this.#bytes = Buffer.alloc(0);
    libc.munmap(this.#pointer, this.#length);
  }
}
