import { AggregateSignal } from './aggregate-signal.ts';
import type { SetSignal } from './observations.ts';
import { setMembership } from './set-membership.ts';

/** One router's contribution to the lab-wide signals. */
export interface RouterContribution {
  /** The sessions that are up, each under a name that both ends share. */
  readonly upSessions: readonly string[];
  /** Whether all of the router's expected sessions are up. Routers in an unknown state do not affect this. */
  readonly isComplete: boolean;
}

/**
 * Computes two lab-wide signals: the number of sessions that are up, and whether all sessions are up. The cost of an
 * update does not depend on the number of routers.
 */
export class SessionTally {
  readonly #contributions = new Map<string, RouterContribution | null>();
  /** The number of routers that report each session as up. */
  readonly #reportCountBySession = new Map<string, number>();
  readonly #unknownRouters: Set<string>;
  readonly #incompleteRouters = new Set<string>();
  readonly #countSignal: AggregateSignal;
  readonly #allUpSignal: AggregateSignal;

  constructor(
    nodes: readonly string[],
    paths: { readonly countSignal: string; readonly allUpSignal: string },
    set: SetSignal,
  ) {
    this.#countSignal = new AggregateSignal(paths.countSignal, set);
    this.#allUpSignal = new AggregateSignal(paths.allUpSignal, set);
    this.#unknownRouters = new Set(nodes);
  }

  /** Sets a router's contribution. Null means that the router is unknown. */
  set(node: string, contribution: RouterContribution | null): void {
    for (const session of this.#contributions.get(node)?.upSessions ?? []) this.#add(session, -1);
    for (const session of contribution?.upSessions ?? []) this.#add(session, 1);
    this.#contributions.set(node, contribution);
    setMembership(this.#unknownRouters, node, contribution === null);
    setMembership(this.#incompleteRouters, node, contribution?.isComplete === false);
  }

  /** Records that a router has been unknown since `sinceNs`. */
  retract(tNs: number, sinceNs: number): void {
    this.#countSignal.retract(tNs, sinceNs);
    this.#allUpSignal.retract(tNs, sinceNs);
  }

  /** Publishes both signals. If the lab has no session at all, "all sessions are up" is false. */
  publish(tNs: number, sinceNs: number): void {
    const count = this.#unknownRouters.size > 0 ? null : this.#reportCountBySession.size;
    const hasAny = count === null ? null : count > 0;
    this.#countSignal.set(count, tNs, sinceNs);
    this.#allUpSignal.set(this.#incompleteRouters.size === 0 && hasAny, tNs, sinceNs);
  }

  #add(session: string, change: number): void {
    const ends = (this.#reportCountBySession.get(session) ?? 0) + change;
    if (ends === 0) this.#reportCountBySession.delete(session);
    else this.#reportCountBySession.set(session, ends);
  }
}
