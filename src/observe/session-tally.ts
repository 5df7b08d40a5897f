import { AggregateSignal } from './aggregate-signal.ts';
import type { SetSignal } from './observations.ts';

/** One router's contribution to the lab-wide signals. */
export interface RouterContribution {
  /** The sessions that are up, each under a name that both ends share. */
  readonly up: readonly string[];
  /** Whether the router is missing no sessions, regardless of the routers that are unknown. */
  readonly isComplete: boolean;
}

/** Sums the contributions of all routers. The cost of an update does not depend on the number of routers. */
export class SessionTally {
  readonly #contributions = new Map<string, RouterContribution | null>();
  /** The number of ends that report each session. */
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

  /** Sets a router's contribution. Null means that the router is unknown. */
  set(node: string, contribution: RouterContribution | null): void {
    for (const session of this.#contributions.get(node)?.up ?? []) this.#add(session, -1);
    for (const session of contribution?.up ?? []) this.#add(session, 1);
    this.#contributions.set(node, contribution);
    if (contribution === null) this.#unknown.add(node);
    else this.#unknown.delete(node);
    if (contribution?.isComplete === false) this.#incomplete.add(node);
    else this.#incomplete.delete(node);
  }

  /** Records that a router has been unknown since `sinceNs`. */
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
