export interface AgendaItem<T> {
  /** Identifies the item. Each key runs only once. */
  readonly key: string;
  /** In ns since ready. */
  readonly atNs: number;
  readonly task: T;
}

/** Sleeps until a time in ns since ready, or until `signal` aborts. */
export type SleepUntil = (atNs: number, signal: AbortSignal) => Promise<void>;

/**
 * Starts tasks at their scheduled times, without waiting for earlier tasks. The schedule can be replaced at any time.
 */
export class Agenda<T> {
  readonly #sleepUntil: SleepUntil;
  readonly #onTaskEnd: () => void;
  readonly #startedKeys = new Set<string>();
  readonly #running = new Set<Promise<void>>();
  #items: readonly AgendaItem<T>[] = [];
  #isFinal = false;
  #wake = new AbortController();

  /** @param onTaskEnd called after each task, when `isDone` may have changed */
  constructor(sleepUntil: SleepUntil, onTaskEnd: () => void = () => undefined) {
    this.#sleepUntil = sleepUntil;
    this.#onTaskEnd = onTaskEnd;
  }

  /** Whether all scheduled tasks have finished. */
  get isDone(): boolean {
    return this.#running.size === 0 && this.#items.every(({ key }) => this.#startedKeys.has(key));
  }

  /** Replaces the schedule. Items must be sorted by time. Items that have already started do not run again. */
  plan(items: readonly AgendaItem<T>[]): void {
    this.#items = items;
    this.#wake.abort();
  }

  /** Declares that no more tasks will be scheduled. */
  finish(): void {
    this.#isFinal = true;
    this.#wake.abort();
  }

  /**
   * Resolves when all tasks have finished.
   * @throws on the first failure or on abort, without waiting for the other tasks
   */
  async run(execute: (task: T, atNs: number) => Promise<void>, signal: AbortSignal): Promise<void> {
    const failure = new AbortController();
    const stopped = AbortSignal.any([signal, failure.signal]);
    for (;;) {
      stopped.throwIfAborted();
      const next = this.#items.find(({ key }) => !this.#startedKeys.has(key));
      if (this.#isFinal && this.isDone) return;
      this.#wake = new AbortController();
      const { signal: woken } = this.#wake;
      try {
        await this.#sleepUntil(next?.atNs ?? Infinity, AbortSignal.any([stopped, woken]));
      } catch (error) {
        if ((woken.aborted || failure.signal.aborted) && !signal.aborted) continue;
        throw error;
      }
      if (next !== undefined) this.#start(next, execute, failure);
    }
  }

  #start(
    { key, task, atNs }: AgendaItem<T>,
    execute: (task: T, atNs: number) => Promise<void>,
    failure: AbortController,
  ): void {
    this.#startedKeys.add(key);
    const running = execute(task, atNs)
      .catch((error: unknown) => {
        failure.abort(error);
      })
      .finally(() => {
        this.#running.delete(running);
        this.#wake.abort();
        this.#onTaskEnd();
      });
    this.#running.add(running);
  }
}
