/** Runs tasks one at a time, in the order of the calls. A failed task does not stop the later tasks. */
export class SerialQueue {
  #last: Promise<unknown> = Promise.resolve();

  run<T>(task: () => T | Promise<T>): Promise<T> {
    const result = this.#last.then(task);
    this.#last = result.catch(() => undefined);
    return result;
  }

  /** Resolves when all tasks that were added so far have ended. */
  settled(): Promise<unknown> {
    return this.#last;
  }
}
