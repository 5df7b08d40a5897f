import { NS_PER_S } from '../../../input/scenario/units.ts';
import type { RequestFailure } from './failure.ts';

/**
 * Selects the failures that go into the event log: the first one after a success, and each one with a new cause.
 * A failure that differs only in its output is logged at most once a second.
 */
export class FailureLogFilter {
  #lastLogged: { readonly failure: RequestFailure; readonly atNs: number } | undefined;

  recordSuccess(): void {
    this.#lastLogged = undefined;
  }

  /** Records a failure, and returns whether to write it to the event log. */
  recordFailure(failure: RequestFailure, atNs: number): boolean {
    if (!this.#isNew(failure, atNs)) return false;
    this.#lastLogged = { failure, atNs };
    return true;
  }

  #isNew({ problem, detail, output }: RequestFailure, atNs: number): boolean {
    if (this.#lastLogged === undefined) return true;
    const { failure: last, atNs: lastNs } = this.#lastLogged;
    if (problem !== last.problem || detail !== last.detail) return true;
    if (output === undefined || output === last.output) return false;
    return last.output === undefined || atNs - lastNs >= NS_PER_S;
  }
}
