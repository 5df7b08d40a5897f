import { libc } from './libc.ts';

/** Clock IDs for clock_gettime(2). */

export const CLOCK_ID = { REALTIME: 0, MONOTONIC: 1 } as const;

const timespecBuffer = Buffer.alloc(16);

/** Returns CLOCK_MONOTONIC in nanoseconds. The value is exact (below 2^53) for the first 104 days after boot. */
export function monotonicNs(): number {
  libc.clock_gettime(CLOCK_ID.MONOTONIC, timespecBuffer);
  return readTimespecSeconds(timespecBuffer, 0) * 1e9 + timespecBuffer.readUInt32LE(8);
}

/** Reads the 64-bit seconds field of a struct timespec as a number. */
export function readTimespecSeconds(timespec: Buffer, offset: number): number {
  return timespec.readUInt32LE(offset) + timespec.readInt32LE(offset + 4) * 0x1_0000_0000;
}

/** Writes a time in nanoseconds as a struct timespec. */
export function writeTimespec(buffer: Buffer, offset: number, ns: number): void {
  const seconds = Math.floor(ns / 1e9);
  buffer.writeUInt32LE(seconds % 0x1_0000_0000, offset);
  buffer.writeUInt32LE(Math.floor(seconds / 0x1_0000_0000), offset + 4);
  buffer.writeUInt32LE(ns - seconds * 1e9, offset + 8);
  buffer.writeUInt32LE(0, offset + 12);
}

const SYNC_ATTEMPTS = 4;

/**
 * Converts kernel timestamps to lab time. The kernel uses CLOCK_REALTIME, whose nanoseconds exceed 2^53. Lab time is
 * CLOCK_MONOTONIC relative to an origin. The offset between the clocks changes when the host's time is adjusted, so
 * synchronize the converter periodically.
 */
export class TimestampConverter {
  readonly #originNs: number;
  #realtimeSeconds = 0;
  #labNsAtRealtimeSecond = 0;

  constructor(originNs: number) {
    this.#originNs = originNs;
    this.synchronize();
  }

  /**
   * Measures the offset by reading the real-time clock between two reads of the monotonic clock. The error is at most
   * half of that interval. It keeps the best of several attempts, because the first call is slow (page faults) and any
   * call can be interrupted.
   */
  synchronize(): void {
    let shortestIntervalNs = Infinity;
    for (let tries = 0; tries < SYNC_ATTEMPTS; tries++) {
      const before = monotonicNs();
      libc.clock_gettime(CLOCK_ID.REALTIME, timespecBuffer);
      const seconds = readTimespecSeconds(timespecBuffer, 0);
      const nanoseconds = timespecBuffer.readUInt32LE(8);
      const after = monotonicNs();
      if (after - before >= shortestIntervalNs) continue;
      shortestIntervalNs = after - before;
      this.#realtimeSeconds = seconds;
      this.#labNsAtRealtimeSecond = Math.round((before + after) / 2) - nanoseconds - this.#originNs;
    }
  }

  /** Converts the struct timespec at `offset` to lab time in nanoseconds. */
  toLabNs(buffer: Buffer, offset: number): number {
    const seconds = readTimespecSeconds(buffer, offset) - this.#realtimeSeconds;
    return this.#labNsAtRealtimeSecond + seconds * 1e9 + buffer.readUInt32LE(offset + 8);
  }
}
