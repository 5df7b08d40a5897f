import { AggregateSignal } from './aggregate-signal.ts';
import type { SetSignal } from './observations.ts';

/** What one router adds to the signals of the whole lab. */
export interface RouterContribution {
  /** its sessions that are up, by a name that both ends share */
  readonly up: readonly string[];
  /** it misses none, whatever routers that are not known would say */
  readonly isComplete: boolean;
}

/** Sums the shares of all routers, at a cost that does not grow with their number. */
export class SessionTally {
  readonly #contributions = new Map<string, RouterContribution | null>();
  /** how many ends have each session */
  readonly #ends = new Map<string, number>();
  readonly #unknown: Set<string>;
  readonly #incomplete = new Set<string>();
  readonly #count: AggregateSignal;
  readonly #all: AggregateSignal;

  constructor(
    nodes: readonly string[],
    paths: { readonly count: string; readonly all: string },
    set: SetSignal,
  ) {
    this.#count = new AggregateSignal(paths.count, set);
    this.#all = new AggregateSignal(paths.all, set);
    this.#unknown = new Set(nodes);
  }

  /** null: the router is not known */
  set(node: string, contribution: RouterContribution | null): void {
    for (const session of this.#contributions.get(node)?.up ?? []) this.#add(session, -1);
    for (const session of contribution?.up ?? []) this.#add(session, 1);
    this.#contributions.set(node, contribution);
    if (contribution === null) this.#unknown.add(node);
    else this.#unknown.delete(node);
    if (contribution?.isComplete === false) this.#incomplete.add(node);
    else this.#incomplete.delete(node);
  }

  /** A router turns out to have been unknown since `sinceNs`. */
  retract(tNs: number, sinceNs: number): void {
    this.#count.retract(tNs, sinceNs);
    this.#all.retract(tNs, sinceNs);
  }

  /** Sets both signals. A lab without any session is not complete. */
  publish(tNs: number, sinceNs: number): void {
    const count = this.#unknown.size > 0 ? null : this.#ends.size;
    const hasAny = count === null ? null : count > 0;
    this.#count.set(count, tNs, sinceNs);
    this.#all.set(this.#incomplete.size === 0 && hasAny, tNs, sinceNs);
  }

  #add(session: string, change: number): void {
    const ends = (this.#ends.get(session) ?? 0) + change;
    if (ends === 0) this.#ends.delete(session);
    else this.#ends.set(session, ends);
  }
}
