import { ChaosError } from '../errors/chaos-error.ts';

export type InterruptSignal = 'SIGINT' | 'SIGTERM';

export interface InterruptListener {
  first(signal: InterruptSignal): void;
  second(signal: InterruptSignal): void;
}

/** Somebody wants a run to end: the first time it is asked to, the second time it is killed. */
export class Interrupts {
  #received: InterruptSignal | undefined;
  readonly #listeners = new Set<InterruptListener>();
  readonly #first = new AbortController();

  /** the first one that came */
  get received(): InterruptSignal | undefined {
    return this.#received;
  }

  /** aborted by the first one, with an error that says so */
  get signal(): AbortSignal {
    return this.#first.signal;
  }

  /** Tells at once what came before. Gives back what ends the listening. */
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
