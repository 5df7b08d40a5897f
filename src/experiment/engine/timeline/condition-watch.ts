/**
 * Tracks a trigger condition, which fires when it has been true for a given hold time, and predicts the firing time.
 * Once it has fired, later changes have no effect. Times are in ns since ready.
 */
export class ConditionWatch {
  readonly #holdNs: number;
  readonly #minHoldIfAlreadyTrueNs: number;
  #trueSinceNs: number | null = null;
  /**
   * The time at which the trigger was armed, or null before the first query. Earlier time does not count toward the
   * hold.
   */
  #armedAtNs: number | null = null;
  #firedNs: number | null = null;
  /**
   * Maps a firing time to the start of its hold period, for a condition that was already true when the trigger was
   * armed.
   */
  readonly #holdStartByFireTime = new Map<number, number>();

  /**
   * @param minHoldIfAlreadyTrueNs the minimum hold time for a condition that is already true when the trigger is armed
   */
  constructor(holdNs: number, minHoldIfAlreadyTrueNs = 0) {
    this.#holdNs = holdNs;
    this.#minHoldIfAlreadyTrueNs = minHoldIfAlreadyTrueNs;
  }

  /** Sets the condition's value from `atNs` on. Returns whether it changed. */
  update(isTrue: boolean, atNs: number): boolean {
    if (isTrue === (this.#trueSinceNs !== null)) return false;
    if (isTrue) this.#trueSinceNs = atNs;
    else {
      const firesNs = this.#computeFireNs();
      if (firesNs !== null && firesNs <= atNs) this.#firedNs ??= firesNs;
      else this.#holdStartByFireTime.clear();
      this.#trueSinceNs = null;
    }
    return true;
  }

  /**
   * Returns when the condition fires if nothing changes, for a trigger that is armed at `fromNs`. If `fromNs` differs
   * from the previous call, for example because the step was rescheduled, an earlier firing is discarded.
   */
  getFireTimeNs(fromNs: number): number | undefined {
    if (fromNs !== this.#armedAtNs) this.#firedNs = null;
    this.#armedAtNs = fromNs;
    if (this.#firedNs !== null) return this.#firedNs;
    return this.#computeFireNs() ?? undefined;
  }

  /** Returns the start of the hold period that ends at the given firing time. */
  getHoldStartNs(firesNs: number): number {
    return this.#holdStartByFireTime.get(firesNs) ?? firesNs - this.#holdNs;
  }

  #computeFireNs(): number | null {
    if (this.#trueSinceNs === null || this.#armedAtNs === null) return null;
    if (this.#trueSinceNs >= this.#armedAtNs) return this.#trueSinceNs + this.#holdNs;
    const firesNs = this.#armedAtNs + Math.max(this.#holdNs, this.#minHoldIfAlreadyTrueNs);
    this.#holdStartByFireTime.set(firesNs, this.#armedAtNs);
    return firesNs;
  }
}
