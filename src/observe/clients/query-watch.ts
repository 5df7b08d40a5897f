import { TIMEOUT_POLLS } from '../watch.ts';
import { PauseSilence } from './pause-silence.ts';

/** Detects that a routing daemon does not respond to its pending query. */
export class QueryWatch {
  readonly #now: () => number;
  readonly #onTimeout: (queriedNs: number) => void;
  #pending: { readonly queriedNs: number; missedPolls: number } | undefined;
  readonly #waiters = new Set<() => void>();
  readonly silence: PauseSilence = new PauseSilence();

  constructor(now: () => number, onTimeout: (queriedNs: number) => void) {
    this.#now = now;
    this.#onTimeout = onTimeout;
  }

  async track<T>(response: Promise<T>): Promise<T> {
    this.#pending = { queriedNs: this.#now(), missedPolls: 0 };
    const onAnswered = this.silence.onQuery();
    const value = await response;
    onAnswered();
    this.#pending = undefined;
    return value;
  }

  /** Call this at each regular poll. */
  countPoll(): void {
    if (this.#pending === undefined || ++this.#pending.missedPolls !== TIMEOUT_POLLS) return;
    this.#onTimeout(this.#pending.queriedNs);
    for (const wake of this.#waiters) wake();
  }

  /** Call this just before paused processes of the node resume. */
  onResume(): void {
    const { sinceNs } = this.silence;
    if (this.#pending !== undefined && sinceNs !== undefined) this.#onTimeout(sinceNs);
  }

  /** Resolves when the queries have ended or one of them has timed out. */
  async waitFor(queries: Promise<void> | undefined): Promise<void> {
    if ((this.#pending?.missedPolls ?? 0) >= TIMEOUT_POLLS) return;
    let wake = (): void => undefined;
    await Promise.race([queries, new Promise<void>((resolve) => this.#waiters.add((wake = resolve)))]);
    this.#waiters.delete(wake);
  }
}
