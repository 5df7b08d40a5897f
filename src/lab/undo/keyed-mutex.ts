/** Serializes tasks that share a key. Tasks without a common key run concurrently. */
export class KeyedMutex {
  readonly #lastTaskByKey = new Map<string, Promise<unknown>>();

  /** Runs `body` after all earlier tasks with any of these keys have settled. */
  runExclusive<T>(keys: readonly string[], body: () => Promise<T>): Promise<T> {
    const result = Promise.allSettled(keys.flatMap((key) => this.#lastTaskByKey.get(key) ?? [])).then(body);
    for (const key of keys) this.#lastTaskByKey.set(key, result);
    return result;
  }
}
