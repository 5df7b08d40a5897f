export interface AgendaItem<T> {
  /** items with one key are one item: it is done once */
  readonly key: string;
  /** ns since ready */
  readonly atNs: number;
  readonly task: T;
}

/** Sleep until a moment (ns since ready), or until woken. */
export type SleepUntil = (atNs: number, signal: AbortSignal) => Promise<void>;

/** Things that begin at their moments, however long others take, while what is still to come may be replaced. */
export class Agenda<T> {
  readonly #sleepUntil: SleepUntil;
  readonly #onTaskEnd: () => void;
  readonly #startedKeys = new Set<string>();
  readonly #running = new Set<Promise<void>>();
  #items: readonly AgendaItem<T>[] = [];
  #isFinal = false;
  #wake = new AbortController();

  /** @param ended one of them is over: look whether all is done */
  constructor(sleepUntil: SleepUntil, onTaskEnd: () => void = () => undefined) {
    this.#sleepUntil = sleepUntil;
    this.#onTaskEnd = onTaskEnd;
  }

  /** Nothing of what is planned is left, and nothing goes on. */
  get isDone(): boolean {
    return this.#running.size === 0 && this.#items.every(({ key }) => this.#startedKeys.has(key));
  }

  /** These from now on, in order of time; what was begun of them is not done again. */
  plan(items: readonly AgendaItem<T>[]): void {
    this.#items = items;
    this.#wake.abort();
  }

  /** Nothing comes after what is planned. */
  finish(): void {
    this.#isFinal = true;
    this.#wake.abort();
  }

  /** Resolves when all is done. @throws what the first that fails throws, and when aborted, without waiting for others */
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
