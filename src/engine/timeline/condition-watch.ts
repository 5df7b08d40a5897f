/**
 * Tracks a condition that must stay true for a hold time, and predicts when it fires. Once it has fired, later changes
 * have no effect. Times are in ns since ready.
 */
export class ConditionWatch {
  readonly #holdNs: number;
  readonly #minHoldIfAlreadyTrueNs: number;
  #trueSinceNs: number | null = null;
  /** The time from which the hold counts, or null before the first query. */
  #armedAtNs: number | null = null;
  #firedNs: number | null = null;
  /** Maps a firing time to the start of its hold, for a condition that was already true when counting began. */
  readonly #holdStartByFireTime = new Map<number, number>();

  /** @param leftoverNs the minimum hold for a condition that is already true when counting begins */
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
   * Returns when the condition fires if nothing changes, counting from `fromNs`. A firing for another `fromNs`, such as
   * that of a step that was then rescheduled, is discarded.
   */
  getFireTimeNs(fromNs: number): number | undefined {
    if (fromNs !== this.#armedAtNs) this.#firedNs = null;
    this.#armedAtNs = fromNs;
    if (this.#firedNs !== null) return this.#firedNs;
    return this.#computeFireNs() ?? undefined;
  }

  /** Returns the start of the hold for a time that `firesNs` returned. */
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
