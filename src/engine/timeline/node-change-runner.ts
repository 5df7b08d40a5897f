import type { NodeChange } from './boundaries.ts';
import type { StartedLab } from '../../lab/lab.ts';
import type { NodeFaultInjector } from '../node-fault-injector.ts';

/**
 * Injects and heals node faults when the link namespace reports their boundary, because its timer is the precise one.
 * Changes to different nodes do not wait for each other.
 */
export class NodeChangeRunner {
  readonly #faults: NodeFaultInjector;
  readonly #running = new Set<Promise<void>>();
  #lab: { readonly lab: StartedLab; readonly signal: AbortSignal } | null = null;
  #fail: ((error: unknown) => void) | undefined;

  constructor(faults: NodeFaultInjector) {
    this.#faults = faults;
  }

  /** Starts accepting changes. The promise rejects on an unexpected error, and never resolves. */
  run(lab: StartedLab, signal: AbortSignal): Promise<never> {
    this.#lab = { lab, signal };
    return new Promise((_, reject) => {
      this.#fail = reject;
    });
  }

  /** @param labNs the scheduled time of the boundary */
  apply(changes: readonly NodeChange[], labNs: number): void {
    if (this.#lab === null || changes.length === 0) return;
    const { lab, signal } = this.#lab;
    const running = this.#faults
      .apply(changes, labNs, lab, signal)
      .catch((error: unknown) => this.#fail?.(error))
      .finally(() => this.#running.delete(running));
    this.#running.add(running);
  }

  /** Resolves when all started changes have finished. */
  async waitForPending(): Promise<void> {
    await Promise.all(this.#running);
  }
}
