/** The log patterns of a BIRD protocol that does its work in a tick, which is a timer that fires once per second. */
export interface BirdTickRule {
  /** Matches a message that schedules work for one of the next ticks. */
  readonly scheduleLine: RegExp;
  /** Matches a message that is logged during a tick. */
  readonly tickLine: RegExp;
}

const TICK_NS = 1e9;
const SEARCH_STEP_NS = 8e6;
const SEARCH_DURATION_NS = TICK_NS + 2 * SEARCH_STEP_NS;
/** Messages that arrive within this interval were buffered together. */
const BATCH_WINDOW_NS = 1e6;
/**
 * How long to keep waking BIRD after the last relevant message. BIRD may postpone an LSA for MinLSInterval, which is 5
 * s.
 */
const TRACKING_DURATION_NS = 6.5 * TICK_NS;

/**
 * Decides when to wake BIRD. BIRD sends the log messages of a tick only when it next wakes up, so they would otherwise
 * arrive late. This class wakes BIRD frequently until it has found the time of a tick, and then once per tick until the
 * protocol is idle.
 */
export class BirdTickFinder {
  readonly #rule: BirdTickRule;
  #searchStartNs = -Infinity;
  #detectedTickNs: number | undefined;
  #activeUntilNs = -Infinity;

  constructor(rule: BirdTickRule) {
    this.#rule = rule;
  }

  /** Restarts the search, because the tick phase may have shifted. */
  restartSearch(nowNs: number): void {
    this.#searchStartNs = nowNs;
    this.#detectedTickNs = undefined;
    this.#activeUntilNs = nowNs + SEARCH_DURATION_NS;
  }

  onMessage(message: string, tNs: number): void {
    const isTick = this.#rule.tickLine.test(message);
    if (!isTick && !this.#rule.scheduleLine.test(message)) return;
    if (tNs > this.#activeUntilNs) this.restartSearch(tNs);
    if (isTick && tNs - this.#searchStartNs > BATCH_WINDOW_NS) this.#detectedTickNs ??= tNs;
    this.#activeUntilNs = tNs + (this.#detectedTickNs === undefined ? SEARCH_DURATION_NS : TRACKING_DURATION_NS);
  }

  /** Returns when to wake BIRD next, or Infinity if that is not needed. */
  getNextWakeNs(nowNs: number): number {
    if (nowNs > this.#activeUntilNs) return Infinity;
    if (this.#detectedTickNs === undefined) return nowNs + SEARCH_STEP_NS;
    // Wake BIRD slightly after the tick, because it rounds its timers up to milliseconds.
    const phaseNs = this.#detectedTickNs + BATCH_WINDOW_NS;
    return phaseNs + (Math.floor((nowNs - phaseNs) / TICK_NS) + 1) * TICK_NS;
  }
}
