/** A clock that is corrected bit by bit is off by less between two looks. */
const MIN_JUMP_MS = 20;
const TRIES = 4;

/** What the clocks say, ms. */
export interface ClockSources {
  /** of the machine's wall clock */
  readonly wall: () => number;
  /** goes on evenly, but not while the machine sleeps */
  readonly monotonic: () => number;
}

const SYSTEM_CLOCKS: ClockSources = { wall: Date.now, monotonic: () => performance.now() };

/**
 * Sees when the wall clock is set, or the machine has slept. Kernel time stamps of frames are of that clock: until the
 * wire room looks at it again, they are off by as much.
 */
export class ClockJumpDetector {
  readonly #clocks: ClockSources;
  #offsetMs: number;

  constructor(clocks: ClockSources = SYSTEM_CLOCKS) {
    this.#clocks = clocks;
    this.#offsetMs = this.#measureOffset();
  }

  /** By how much it was set since the last time, ms; 0: it was not. */
  poll(): number {
    const offsetMs = this.#measureOffset();
    const jumpMs = Math.round(offsetMs - this.#offsetMs);
    this.#offsetMs = offsetMs;
    return Math.abs(jumpMs) < MIN_JUMP_MS ? 0 : jumpMs;
  }

  /** Whoever is interrupted between two clocks compares two moments: the quickest of some tries counts. */
  #measureOffset(): number {
    const { wall, monotonic } = this.#clocks;
    let best = { tookMs: Infinity, distanceMs: 0 };
    for (let tries = 0; tries < TRIES; tries += 1) {
      const before = monotonic();
      const offsetMs = wall() - before;
      const tookMs = monotonic() - before;
      if (tookMs < best.tookMs) best = { tookMs, distanceMs: offsetMs };
    }
    return best.distanceMs;
  }
}
