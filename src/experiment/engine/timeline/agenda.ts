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
  readonly #runningTasks = new Set<Promise<void>>();
  #items: readonly AgendaItem<T>[] = [];
  #isFinal = false;
  #wakeController = new AbortController();

  /** @param onTaskEnd called after each task, when `isDone` may have changed */
  constructor(sleepUntil: SleepUntil, onTaskEnd: () => void = () => undefined) {
    this.#sleepUntil = sleepUntil;
    this.#onTaskEnd = onTaskEnd;
  }

  /** Whether all scheduled tasks have finished. */
  get isDone(): boolean {
    return this.#runningTasks.size === 0 && this.#items.every(({ key }) => this.#startedKeys.has(key));
  }

  /** Replaces the schedule. Items must be sorted by time. Items that have already started do not run again. */
  plan(items: readonly AgendaItem<T>[]): void {
    this.#items = items;
    this.#wakeController.abort();
  }

  /** Declares that no more tasks will be scheduled. */
  finish(): void {
    this.#isFinal = true;
    this.#wakeController.abort();
  }

  /**
   * Resolves when all tasks have finished.
   * @throws on the first failure or on abort, without waiting for the other tasks
   */
  async run(execute: (task: T, atNs: number) => Promise<void>, signal: AbortSignal): Promise<void> {
    const failureController = new AbortController();
    const stopSignal = AbortSignal.any([signal, failureController.signal]);
    for (;;) {
      stopSignal.throwIfAborted();
      const next = this.#items.find(({ key }) => !this.#startedKeys.has(key));
      if (this.#isFinal && this.isDone) return;
      this.#wakeController = new AbortController();
      const { signal: wakeSignal } = this.#wakeController;
      try {
        await this.#sleepUntil(next?.atNs ?? Infinity, AbortSignal.any([stopSignal, wakeSignal]));
      } catch (error) {
        if ((wakeSignal.aborted || failureController.signal.aborted) && !signal.aborted) continue;
        throw error;
      }
      if (next !== undefined) this.#start(next, execute, failureController);
    }
  }

  #start(
    { key, task, atNs }: AgendaItem<T>,
    execute: (task: T, atNs: number) => Promise<void>,
    failureController: AbortController,
  ): void {
    this.#startedKeys.add(key);
    const running = execute(task, atNs)
      .catch((error: unknown) => failureController.abort(error))
      .finally(() => {
        this.#runningTasks.delete(running);
        this.#wakeController.abort();
        this.#onTaskEnd();
      });
    this.#runningTasks.add(running);
  }
}
