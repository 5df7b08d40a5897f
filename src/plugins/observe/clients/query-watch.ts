import type { PauseListener, WatchContext } from '../watch.ts';

/** A healthy daemon on a busy machine can take this long to answer. */
const MAX_NORMAL_DELAY_NS = 250_000_000;

export interface QueryListener extends Partial<PauseListener> {
  /** Must query the daemon. A paused daemon does not answer, so chaos need not know which process belongs to it. */
  onPause(): Promise<void> | void;
  /**
   * Called once for a query that is late. The daemon may have been frozen since `sinceNs`, and has certainly been silent
   * since `silentNs`.
   */
  onSilent(sinceNs: number, silentNs: number): void;
}

interface PendingQuery {
  readonly queriedNs: number;
  /** The pause that had begun when the query was sent. */
  readonly pause: object | undefined;
  readonly stopTimer: () => void;
  isLate: boolean;
}

/**
 * Detects that a daemon is frozen. A query is late when it has been unanswered for half a poll interval (a whole one
 * if that is short), or when a pause ends in which the daemon answered nothing. `onResume` is called only after such a
 * pause.
 */
export class QueryWatch {
  pollNs: number;
  readonly #context: WatchContext;
  readonly #listener: QueryListener;
  readonly #waiters: (() => void)[] = [];
  #pending: PendingQuery | undefined;
  #answeredNs = -Infinity;
  /** Set until the daemon answers a query that was sent after the latest pause began. */
  #pause: { readonly sinceNs: number } | undefined;

  constructor(node: string, pollNs: number, context: WatchContext, listener: QueryListener) {
    this.pollNs = pollNs;
    this.#context = context;
    this.#listener = listener;
    context.onPause(node, {
      onPause: () => {
        this.#pause = { sinceNs: this.#pause?.sinceNs ?? context.linkNamespace.now() };
        return listener.onPause();
      },
      onResume: () => {
        if (this.#pause === undefined) return;
        this.#giveUp();
        listener.onResume?.();
      },
    });
  }

  get isPending(): boolean {
    return this.#pending !== undefined;
  }

  /** Records that a query was sent. A daemon gets one query at a time. */
  begin(): void {
    this.#pending?.stopTimer();
    const limitNs = Math.max(this.pollNs / 2, Math.min(this.pollNs, MAX_NORMAL_DELAY_NS));
    const stopTimer = this.#context.every(limitNs, () => this.#giveUp());
    this.#pending = { queriedNs: this.#context.linkNamespace.now(), pause: this.#pause, stopTimer, isLate: false };
  }

  /** @param isAnswered false if the query was cancelled */
  end(isAnswered: boolean): void {
    if (isAnswered) this.#answeredNs = this.#context.linkNamespace.now();
    if (isAnswered && this.#pause === this.#pending?.pause) this.#pause = undefined;
    this.#pending?.stopTimer();
    this.#pending = undefined;
  }

  track<T>(response: Promise<T>): Promise<T> {
    this.begin();
    return response.finally(() => this.end(true));
  }

  /** Resolves when these queries have ended or one of them is late. */
  async waitFor(queries: Promise<void>): Promise<void> {
    if (this.#pending?.isLate !== true)
      await Promise.race([queries, new Promise<void>((wake) => this.#waiters.push(wake))]);
  }

  #giveUp(): void {
    const pending = this.#pending;
    if (pending === undefined || pending.isLate) return;
    pending.isLate = true;
    pending.stopTimer();
    // Only the start of a pause is known. Any other freeze can have begun right after the last answer.
    const silentNs = Math.min(this.#pause?.sinceNs ?? Infinity, pending.queriedNs);
    this.#listener.onSilent(this.#pause ? silentNs : this.#answeredNs, silentNs);
    for (const wake of this.#waiters.splice(0)) wake();
  }
}
