/**
 * Tracks a condition that must stay true for a hold time, and predicts when it fires. Once it has fired, later changes
 * have no effect. Times are in ns since ready.
 */
export class ConditionWatch {
  readonly #holdNs: number;
  readonly #leftoverNs: number;
  #trueSinceNs: number | null = null;
  /** The time from which the hold counts, or null before the first query. */
  #fromNs: number | null = null;
  #firedNs: number | null = null;
  /** Maps a firing time to the start of its hold, for a condition that was already true when counting began. */
  readonly #sinceNs = new Map<number, number>();

  /** @param leftoverNs the minimum hold for a condition that is already true when counting begins */
  constructor(holdNs: number, leftoverNs = 0) {
    this.#holdNs = holdNs;
    this.#leftoverNs = leftoverNs;
  }

  /** Sets the condition's value from `atNs` on. Returns whether it changed. */
  settle(holds: boolean, atNs: number): boolean {
    if (holds === (this.#trueSinceNs !== null)) return false;
    if (holds) this.#trueSinceNs = atNs;
    else {
      const firesNs = this.#computeFireNs();
      if (firesNs !== null && firesNs <= atNs) this.#firedNs ??= firesNs;
      else this.#sinceNs.clear();
      this.#trueSinceNs = null;
    }
    return true;
  }

  /**
   * Returns when the condition fires if nothing changes, counting from `fromNs`. A firing for another `fromNs`, such as
   * that of a step that was then rescheduled, is discarded.
   */
  firesNs(fromNs: number): number | undefined {
    if (fromNs !== this.#fromNs) this.#firedNs = null;
    this.#fromNs = fromNs;
    if (this.#firedNs !== null) return this.#firedNs;
    return this.#computeFireNs() ?? undefined;
  }

  /** Returns the start of the hold for a time that `firesNs` returned. */
  heldSinceNs(firesNs: number): number {
    return this.#sinceNs.get(firesNs) ?? firesNs - this.#holdNs;
  }

  #computeFireNs(): number | null {
    if (this.#trueSinceNs === null || this.#fromNs === null) return null;
    if (this.#trueSinceNs >= this.#fromNs) return this.#trueSinceNs + this.#holdNs;
    const firesNs = this.#fromNs + Math.max(this.#holdNs, this.#leftoverNs);
    this.#sinceNs.set(firesNs, this.#fromNs);
    return firesNs;
  }
}
