import { ChaosError } from '../../base/errors/chaos-error.ts';

export type InterruptSignal = 'SIGINT' | 'SIGTERM';

export interface InterruptListener {
  onFirstInterrupt(signal: InterruptSignal): void;
  onSecondInterrupt(signal: InterruptSignal): void;
}

/** Delivers stop requests to a run. The first request stops it gracefully, and the second kills it. */
export class Interrupts {
  #receivedSignal: InterruptSignal | undefined;
  readonly #listeners = new Set<InterruptListener>();
  readonly #abortController = new AbortController();

  /** The first signal that was received. */
  get receivedSignal(): InterruptSignal | undefined {
    return this.#receivedSignal;
  }

  /** Aborts on the first interrupt, with an 'interrupted' error. */
  get signal(): AbortSignal {
    return this.#abortController.signal;
  }

  /** Adds a listener until the result is disposed, and notifies it immediately of an earlier interrupt. */
  listen(listener: InterruptListener): Disposable {
    this.#listeners.add(listener);
    if (this.#receivedSignal !== undefined) listener.onFirstInterrupt(this.#receivedSignal);
    return { [Symbol.dispose]: () => this.#listeners.delete(listener) };
  }

  /** Passes on the interrupts of a parent until the result is disposed. */
  follow(parent: Interrupts): Disposable {
    const forward = (signal: InterruptSignal): void => this.interrupt(signal);
    return parent.listen({ onFirstInterrupt: forward, onSecondInterrupt: forward });
  }

  interrupt(signal: InterruptSignal): void {
    const isFirst = this.#receivedSignal === undefined;
    this.#receivedSignal ??= signal;
    this.#abortController.abort(new ChaosError('interrupted', 'interrupted'));
    for (const listener of this.#listeners) {
      if (isFirst) listener.onFirstInterrupt(signal);
      else listener.onSecondInterrupt(signal);
    }
  }
}
