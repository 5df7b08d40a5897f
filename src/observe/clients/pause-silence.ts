/**
 * Tells whether a pause in a node has affected one of its daemons. A paused daemon answers no query that was sent after
 * the pause began, so chaos need not know which process belongs to it.
 */
export class PauseSilence {
  #pause: { readonly sinceNs: number } | undefined;

  /** The start of the first pause since which the daemon has answered no query. */
  get sinceNs(): number | undefined {
    return this.#pause?.sinceNs;
  }

  onPause(nowNs: number): void {
    this.#pause = { sinceNs: this.#pause?.sinceNs ?? nowNs };
  }

  /** Call this when a query is sent. Call the returned function when the daemon has answered it. */
  onQuery(): () => void {
    const pause = this.#pause;
    return () => {
      if (this.#pause === pause) this.#pause = undefined;
    };
  }
}
