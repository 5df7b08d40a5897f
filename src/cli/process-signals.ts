import type { Caller } from '../runner/caller.ts';
import { Interrupts } from '../runner/interrupts.ts';
import { EXIT } from './exit-code.ts';
import type { Io } from './io.ts';

/**
 * Ctrl-C and SIGTERM reach this process alone (sandboxes have sessions of their own). SIGHUP (the terminal is gone) is a
 * SIGTERM.
 */
export class ProcessSignals extends Interrupts implements Disposable {
  // not `once`: whoever else listens and then finds himself alone ends the process at once
  readonly #handlers = [
    ['SIGINT', () => this.interrupt('SIGINT')],
    ['SIGTERM', () => this.interrupt('SIGTERM')],
    ['SIGHUP', () => this.#hangUp()],
  ] as const;

  constructor() {
    super();
    for (const [signal, handler] of this.#handlers) process.on(signal, handler);
  }

  /** undefined: none came */
  get exitCode(): number | undefined {
    if (this.received === undefined) return undefined;
    return this.received === 'SIGINT' ? EXIT.interrupted : EXIT.terminated;
  }

  /** A closed terminal sends SIGHUP twice, from the kernel and from the shell. That is no request to kill the run. */
  #hangUp(): void {
    if (this.received === undefined) this.interrupt('SIGTERM');
  }

  [Symbol.dispose](): void {
    for (const [signal, handler] of this.#handlers) process.off(signal, handler);
  }
}

/** What a command adds to what it has the runner do. */
export function createCaller(io: Io, interrupts: Interrupts): Caller {
  return { environment: io.env, interrupts, log: (line) => io.err(`${line}\n`) };
}

/** Do something that signals end in good order. */
export async function withCaller<T>(io: Io, action: (caller: Caller) => Promise<T>): Promise<T> {
  using signals = new ProcessSignals();
  return await action(createCaller(io, signals));
}
