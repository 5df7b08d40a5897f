/** What one router adds to the signals of the whole lab. */
export interface Share {
  /** its sessions that are up, by a name that both ends share */
  readonly up: readonly string[];
  /** it misses none */
  readonly isComplete: boolean;
}

/** Sums the shares of all routers, at a cost that does not grow with their number. */
export class SessionTally {
  readonly #shares = new Map<string, Share | null>();
  /** how many ends have each session */
  readonly #ends = new Map<string, number>();
  readonly #unknown: Set<string>;
  readonly #incomplete = new Set<string>();

  constructor(nodes: readonly string[]) {
    this.#unknown = new Set(nodes);
  }

  /** null: the router is not known, and so neither is the whole */
  set(node: string, share: Share | null): void {
    for (const session of this.#shares.get(node)?.up ?? []) this.#add(session, -1);
    for (const session of share?.up ?? []) this.#add(session, 1);
    this.#shares.set(node, share);
    if (share === null) this.#unknown.add(node);
    else this.#unknown.delete(node);
    if (share?.isComplete === false) this.#incomplete.add(node);
    else this.#incomplete.delete(node);
  }

  get count(): number | null {
    return this.#unknown.size > 0 ? null : this.#ends.size;
  }

  /** A lab without any session is not complete. */
  get isComplete(): boolean | null {
    return this.count === null ? null : this.count > 0 && this.#incomplete.size === 0;
  }

  #add(session: string, change: number): void {
    const ends = (this.#ends.get(session) ?? 0) + change;
    if (ends === 0) this.#ends.delete(session);
    else this.#ends.set(session, ends);
  }
}
