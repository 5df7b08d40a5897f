/** The log patterns of a protocol that does its work in a tick once per second. */
export interface BirdTickRule {
  /** Matches a message that schedules work for one of the next ticks. */
  readonly scheduleLine: RegExp;
  /** Matches a message that is logged during a tick. */
  readonly tickLine: RegExp;
}

const TICK_NS = 1e9;
const SEARCH_STEP_NS = 8e6;
const SEARCH_NS = TICK_NS + 2 * SEARCH_STEP_NS;
/** Messages that arrive within this interval were buffered together. */
const BATCH_NS = 1e6;
/** An LSA may be postponed for MinLSInterval, 5 s. */
const FOLLOW_NS = 6.5 * TICK_NS;

/**
 * Decides when to wake BIRD, so that the messages from its ticks arrive on time. It wakes BIRD frequently until it has
 * found a tick, and then once per tick until the protocol is quiet.
 */
export class BirdTickFinder {
  readonly #rule: BirdTickRule;
  #searchedFromNs = -Infinity;
  #caughtNs: number | undefined;
  #untilNs = -Infinity;

  constructor(rule: BirdTickRule) {
    this.#rule = rule;
  }

  /** Restarts the search, because the tick phase may have shifted. */
  search(nowNs: number): void {
    this.#searchedFromNs = nowNs;
    this.#caughtNs = undefined;
    this.#untilNs = nowNs + SEARCH_NS;
  }

  onMessage(message: string, tNs: number): void {
    const isTick = this.#rule.tickLine.test(message);
    if (!isTick && !this.#rule.scheduleLine.test(message)) return;
    if (tNs > this.#untilNs) this.search(tNs);
    if (isTick && tNs - this.#searchedFromNs > BATCH_NS) this.#caughtNs ??= tNs;
    this.#untilNs = tNs + (this.#caughtNs === undefined ? SEARCH_NS : FOLLOW_NS);
  }

  /** Returns when to wake BIRD next, or Infinity if that is not needed. */
  nextWakeNs(nowNs: number): number {
    if (nowNs > this.#untilNs) return Infinity;
    if (this.#caughtNs === undefined) return nowNs + SEARCH_STEP_NS;
    // Wake BIRD slightly after the tick, because it rounds its timers up to milliseconds.
    const phaseNs = this.#caughtNs + BATCH_NS;
    return phaseNs + (Math.floor((nowNs - phaseNs) / TICK_NS) + 1) * TICK_NS;
  }
}
