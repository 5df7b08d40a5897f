import type { Caller } from '../orchestration/runner/caller.ts';
import { Interrupts } from '../orchestration/runner/interrupts.ts';
import { EXIT } from '../orchestration/runner/exit-code.ts';
import type { Io } from './io.ts';

/**
 * Turns process signals into interrupts. Only this process receives Ctrl-C and SIGTERM, because sandboxes run in
 * separate sessions. SIGHUP (a closed terminal) is treated as SIGTERM.
 */
export class ProcessSignals extends Interrupts implements Disposable {
  // The handlers stay registered after the first signal. With `once`, another signal listener would find that it is the
  // last one and exit the process immediately.
  readonly #handlers = [
    ['SIGINT', () => this.interrupt('SIGINT')],
    ['SIGTERM', () => this.interrupt('SIGTERM')],
    ['SIGHUP', () => this.#hangUp()],
  ] as const;

  constructor() {
    super();
    for (const [signal, handler] of this.#handlers) process.on(signal, handler);
  }

  /** The exit code for the received signal, or undefined if there was none. */
  get exitCode(): number | undefined {
    if (this.receivedSignal === undefined) return undefined;
    return this.receivedSignal === 'SIGINT' ? EXIT.interrupted : EXIT.terminated;
  }

  /** A closed terminal sends SIGHUP twice, from the kernel and from the shell. The second one must not kill the run. */
  #hangUp(): void {
    if (this.receivedSignal === undefined) this.interrupt('SIGTERM');
  }

  [Symbol.dispose](): void {
    for (const [signal, handler] of this.#handlers) process.off(signal, handler);
  }
}

/** Creates the context that a command passes to the runner: the environment, the interrupts and a log function. */
export function createCaller(io: Io, interrupts: Interrupts): Caller {
  return { environment: io.env, interrupts, log: (line) => io.err(`${line}\n`) };
}

/** Runs an action that stops gracefully on a signal. */
export async function withCaller<T>(io: Io, action: (caller: Caller) => Promise<T>): Promise<T> {
  using signals = new ProcessSignals();
  return await action(createCaller(io, signals));
}
