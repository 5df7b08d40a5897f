/** Resolves when Docker has created the process of an exec, or has failed to. */
export type WaitForProcess = () => Promise<unknown>;

/**
 * Keeps the pause of a container apart from the start of each `docker exec`. If they overlap, the start fails or Docker
 * hangs. Starts may overlap each other, and a program that already runs does not delay a pause.
 */
export class ExecStartLock {
  readonly #execs = new Set<Promise<WaitForProcess>>();
  #pause: Promise<unknown> = Promise.resolve();

  /**
   * Calls `exec` when no pause is being applied. A later pause waits until `exec` has ended, or until its process exists.
   * @param exec calls `onRequested` when Docker has accepted the start. Only a pause calls `waitForProcess`, which polls.
   */
  async runExec<T>(exec: (onRequested: (waitForProcess: WaitForProcess) => void) => Promise<T>): Promise<T> {
    let onRequested!: (waitForProcess: WaitForProcess) => void;
    const requested = new Promise<WaitForProcess>((resolve) => (onRequested = resolve));
    this.#execs.add(requested);
    try {
      await this.#pause;
      return await exec(onRequested);
    } finally {
      onRequested(() => Promise.resolve());
      this.#execs.delete(requested);
    }
  }

  /** Calls `pause` when all earlier starts have ended. Later starts wait for it. */
  async runPause(pause: () => Promise<unknown>): Promise<void> {
    const starts = [...this.#execs].map(async (requested) => (await requested)());
    const paused = Promise.allSettled([this.#pause, ...starts]).then(pause);
    this.#pause = paused.catch(() => undefined);
    await paused;
  }
}
