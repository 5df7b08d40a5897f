import { closeSync, openSync, readSync, writeSync } from 'node:fs';
import { ChaosError } from '../../errors/chaos-error.ts';
import { openFile } from '../fs/with-file.ts';

/**
 * The name of the packet capture file in a run directory. A run stores its frames if this file exists and is empty when
 * the run starts.
 */
export const FRAMES_FILE = 'frames.bin';

/** Frames beyond this file size are counted but not stored. */
export const MAX_FRAMES_BYTES = 4 * 2 ** 30;

/**
 * The file holds the frames of all links, each after a little-endian header. The embedded kernel writes the same format
 * (kernel patch 0017).
 * Header: i64 time in ns, u32 payload length, u16 link number, u16 flags.
 */
const HEADER_BYTES = 16;
const FLAG = { BACKWARD: 1, LEAVES: 2, LOST: 4, END: 8 } as const;
const CHUNK_BYTES = 4 * 2 ** 20;

export interface StoredFrame {
  readonly tNs: number;
  /** The number of the link. The lab's first link has number 1. */
  readonly wireNumber: number;
  readonly direction: 'a>b' | 'b>a';
  /**
   * True if the frame was captured when it left the link, after all faults. False if it was captured when it entered.
   */
  readonly isLeaving: boolean;
  /** The frame, from the Ethernet header on. The buffer is reused, so copy it to keep it. */
  readonly bytes: Uint8Array;
}

export type FrameFileRecord =
  | ({ readonly type: 'frame' } & StoredFrame)
  /** A file without this record is truncated. */
  | { readonly type: 'end'; readonly tNs: number }
  /** The number of frames that were not stored between the previous record and this time. */
  | { readonly type: 'lost'; readonly tNs: number; readonly frames: number };

/** Writes captured frames to a file, up to a size limit. */
export class FrameFileWriter {
  readonly #file: number;
  readonly #maxBytes: number;
  readonly #chunk = Buffer.alloc(CHUNK_BYTES);
  #bufferedBytes = 0;
  #writtenBytes = 0;
  #omittedFrameCount = 0;

  constructor(path: string, maxBytes: number) {
    this.#file = openSync(path, 'w', 0o600);
    this.#maxBytes = maxBytes;
  }

  writeLost(tNs: number, frames: number): void {
    const count = Buffer.alloc(4);
    count.writeUInt32LE(frames);
    this.#appendRecord(tNs, 0, FLAG.LOST, count);
  }

  /** Writes a frame, or only counts it once the size limit is reached. */
  writeFrame({ tNs, wireNumber, direction, isLeaving, bytes }: StoredFrame): void {
    const endBytes = this.#writtenBytes + this.#bufferedBytes + bytes.length + HEADER_BYTES;
    if (this.#omittedFrameCount > 0 || endBytes > this.#maxBytes) {
      this.#omittedFrameCount += 1;
      return;
    }
    const flags = (direction === 'b>a' ? FLAG.BACKWARD : 0) + (isLeaving ? FLAG.LEAVES : 0);
    this.#appendRecord(tNs, wireNumber, flags, bytes);
  }

  #appendRecord(tNs: number, wire: number, flags: number, bytes: Uint8Array): void {
    if (this.#bufferedBytes + HEADER_BYTES + bytes.length > CHUNK_BYTES) this.#flush();
    const offset = this.#bufferedBytes;
    this.#chunk.writeBigInt64LE(BigInt(Math.round(tNs)), offset);
    this.#chunk.writeUInt32LE(bytes.length, offset + 8);
    this.#chunk.writeUInt16LE(wire, offset + 12);
    this.#chunk.writeUInt16LE(flags, offset + 14);
    this.#chunk.set(bytes, offset + HEADER_BYTES);
    this.#bufferedBytes = offset + HEADER_BYTES + bytes.length;
  }

  #flush(): void {
    for (let offset = 0; offset < this.#bufferedBytes;) {
      offset += writeSync(this.#file, this.#chunk, offset, this.#bufferedBytes - offset);
    }
    this.#writtenBytes += this.#bufferedBytes;
    this.#bufferedBytes = 0;
  }

  close(tNs: number): void {
    if (this.#omittedFrameCount > 0) this.writeLost(tNs, this.#omittedFrameCount);
    this.#appendRecord(tNs, 0, FLAG.END, Buffer.alloc(0));
    this.#flush();
    closeSync(this.#file);
  }
}

/**
 * Yields the records of a frame file in the order in which they were written.
 * @throws ChaosError 'invalid'
 */
export function* readFrameFile(path: string): Generator<FrameFileRecord> {
  using file = openFile(path, 'r');
  const chunk = Buffer.alloc(CHUNK_BYTES);
  let length = 0;
  for (;;) {
    const bytesRead = readSync(file.fd, chunk, length, chunk.length - length, null);
    length += bytesRead;
    let offset = 0;
    while (offset + HEADER_BYTES <= length) {
      if (!isValidHeader(chunk, offset)) {
        throw new ChaosError('invalid', `${path} is corrupt: it contains an invalid packet record`, {
          hint: 'if the run used the warp clock, delete this file and chaos repeats the run to capture its packets',
        });
      }
      const nextOffset = offset + HEADER_BYTES + chunk.readUInt32LE(offset + 8);
      if (nextOffset > length) break;
      yield decodeRecord(chunk, offset, nextOffset);
      offset = nextOffset;
    }
    if (bytesRead === 0) return;
    chunk.copyWithin(0, offset, length);
    length -= offset;
  }
}

/** Copies the records up to `endNs` to a new file, whose capture ends at that time. */
export function copyFramesUntil(source: string, target: string, endNs: number): void {
  const writer = new FrameFileWriter(target, MAX_FRAMES_BYTES);
  let lastNs = 0;
  try {
    for (const record of readFrameFile(source)) {
      if (record.type === 'lost') {
        // The frames were lost at some time after the previous record, so they may belong to the copied period.
        if (lastNs <= endNs) writer.writeLost(Math.min(record.tNs, endNs), record.frames);
      } else if (record.type === 'frame' && record.tNs <= endNs) writer.writeFrame(record);
      lastNs = record.tNs;
    }
  } finally {
    writer.close(Math.min(lastNs, endNs));
  }
}

function isValidHeader(chunk: Buffer, offset: number): boolean {
  const bytes = chunk.readUInt32LE(offset + 8);
  const flags = chunk.readUInt16LE(offset + 14);
  if (flags === FLAG.END) return bytes === 0;
  if (flags === FLAG.LOST) return bytes === 4;
  return flags <= FLAG.BACKWARD + FLAG.LEAVES && bytes > 0 && bytes < CHUNK_BYTES - HEADER_BYTES;
}

function decodeRecord(chunk: Buffer, offset: number, nextOffset: number): FrameFileRecord {
  const tNs = chunk.readInt32LE(offset + 4) * 2 ** 32 + chunk.readUInt32LE(offset);
  const wire = chunk.readUInt16LE(offset + 12);
  const flags = chunk.readUInt16LE(offset + 14);
  const bytes = chunk.subarray(offset + HEADER_BYTES, nextOffset);
  if (flags === FLAG.END) return { type: 'end', tNs };
  if (flags === FLAG.LOST) return { type: 'lost', tNs, frames: bytes.readUInt32LE(0) };
  return {
    type: 'frame',
    tNs,
    wireNumber: wire,
    bytes,
    direction: (flags & FLAG.BACKWARD) === 0 ? 'a>b' : 'b>a',
    isLeaving: (flags & FLAG.LEAVES) !== 0,
  };
}
