/** Of a protocol that does its work in a tick every second. */
export interface BirdTickRule {
  /** a message after which one of the next ticks has work */
  readonly awaited: RegExp;
  /** a message that is written in a tick */
  readonly ticked: RegExp;
}

const TICK_NS = 1e9;
const SEARCH_STEP_NS = 8e6;
const SEARCH_NS = TICK_NS + 2 * SEARCH_STEP_NS;
/** Messages that arrive this close together were held back together. */
const BATCH_NS = 1e6;
/** An LSA may be postponed for MinLSInterval, 5 s. */
const FOLLOW_NS = 6.5 * TICK_NS;

/** Says when to wake BIRD to hear its ticks on time: often until one is caught, then once a tick until it has been quiet. */
export class BirdTickFinder {
  readonly #rule: BirdTickRule;
  #searchedFromNs = -Infinity;
  #caughtNs: number | undefined;
  #untilNs = -Infinity;

  constructor(rule: BirdTickRule) {
    this.#rule = rule;
  }

  /** Begins anew, for its ticks may have moved. */
  search(nowNs: number): void {
    this.#searchedFromNs = nowNs;
    this.#caughtNs = undefined;
    this.#untilNs = nowNs + SEARCH_NS;
  }

  onMessage(message: string, tNs: number): void {
    const isTick = this.#rule.ticked.test(message);
    if (!isTick && !this.#rule.awaited.test(message)) return;
    if (tNs > this.#untilNs) this.search(tNs);
    if (isTick && tNs - this.#searchedFromNs > BATCH_NS) this.#caughtNs ??= tNs;
    this.#untilNs = tNs + (this.#caughtNs === undefined ? SEARCH_NS : FOLLOW_NS);
  }

  /** Infinity: there is no need. */
  nextWakeNs(nowNs: number): number {
    if (nowNs > this.#untilNs) return Infinity;
    if (this.#caughtNs === undefined) return nowNs + SEARCH_STEP_NS;
    // a little after it, for BIRD rounds its timers up to milliseconds
    const phaseNs = this.#caughtNs + BATCH_NS;
    return phaseNs + (Math.floor((nowNs - phaseNs) / TICK_NS) + 1) * TICK_NS;
  }
}
