/** A smaller change between two polls may be a gradual NTP adjustment (slew), and does not count as a jump. */
const MIN_JUMP_MS = 20;
const SAMPLE_ATTEMPTS = 4;

/** Functions that return the time in milliseconds. */
export interface ClockSources {
  readonly wall: () => number;
  /** Advances evenly, but not while the machine is suspended. */
  readonly monotonic: () => number;
}

const SYSTEM_CLOCKS: ClockSources = { wall: Date.now, monotonic: () => performance.now() };

/**
 * Detects a jump of the wall clock, which happens when the clock is set or the machine was suspended. The kernel
 * timestamps packets with that clock. These timestamps are off by the size of the jump until the thread that manages
 * the links reads the clock again.
 */
export class ClockJumpDetector {
  readonly #clocks: ClockSources;
  #offsetMs: number;

  constructor(clocks: ClockSources = SYSTEM_CLOCKS) {
    this.#clocks = clocks;
    this.#offsetMs = this.#measureOffset();
  }

  /** Returns the size of the jump since the last call in milliseconds, or 0 if there was none. */
  poll(): number {
    const offsetMs = this.#measureOffset();
    const jumpMs = Math.round(offsetMs - this.#offsetMs);
    this.#offsetMs = offsetMs;
    return Math.abs(jumpMs) < MIN_JUMP_MS ? 0 : jumpMs;
  }

  /** Preemption between the two clock reads distorts the offset, so the fastest of several attempts is used. */
  #measureOffset(): number {
    const { wall, monotonic } = this.#clocks;
    let best = { durationMs: Infinity, offsetMs: 0 };
    for (let attempt = 0; attempt < SAMPLE_ATTEMPTS; attempt += 1) {
      const before = monotonic();
      const offsetMs = wall() - before;
      const durationMs = monotonic() - before;
      if (durationMs < best.durationMs) best = { durationMs, offsetMs };
    }
    return best.offsetMs;
  }
}
