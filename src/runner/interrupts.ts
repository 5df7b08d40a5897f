import { ChaosError } from '../errors/chaos-error.ts';

export type InterruptSignal = 'SIGINT' | 'SIGTERM';

export interface InterruptListener {
  first(signal: InterruptSignal): void;
  second(signal: InterruptSignal): void;
}

/** Delivers stop requests to a run. The first request stops it gracefully, and the second kills it. */
export class Interrupts {
  #received: InterruptSignal | undefined;
  readonly #listeners = new Set<InterruptListener>();
  readonly #first = new AbortController();

  /** The first signal that was received. */
  get received(): InterruptSignal | undefined {
    return this.#received;
  }

  /** Aborts on the first interrupt, with an 'interrupted' error. */
  get signal(): AbortSignal {
    return this.#first.signal;
  }

  /** Adds a listener, and notifies it immediately of an earlier interrupt. Returns a function that removes it. */
  listen(listener: InterruptListener): () => void {
    this.#listeners.add(listener);
    if (this.#received !== undefined) listener.first(this.#received);
    return () => this.#listeners.delete(listener);
  }

  interrupt(signal: InterruptSignal): void {
    const isFirst = this.#received === undefined;
    this.#received ??= signal;
    this.#first.abort(new ChaosError('interrupted', 'interrupted'));
    for (const listener of this.#listeners) {
      if (isFirst) listener.first(signal);
      else listener.second(signal);
    }
  }
}
