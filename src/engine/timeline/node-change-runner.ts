import type { NodeChange } from './boundaries.ts';
import type { StartedLab } from '../../lab/lab.ts';
import type { NodeFaultInjector } from '../node-faults.ts';

/**
 * Faults that act in nodes, injected and healed when the room says that the edge which they belong to is there: its timer
 * is the exact one. Nobody waits for another's node.
 */
export class NodeChangeRunner {
  readonly #faults: NodeFaultInjector;
  readonly #running = new Set<Promise<void>>();
  #lab: { readonly lab: StartedLab; readonly signal: AbortSignal } | null = null;
  #fail: ((error: unknown) => void) | undefined;

  constructor(faults: NodeFaultInjector) {
    this.#faults = faults;
  }

  /** From now on; rejects when what it does fails for want of sense, and else never. */
  run(lab: StartedLab, signal: AbortSignal): Promise<never> {
    this.#lab = { lab, signal };
    return new Promise((_, reject) => {
      this.#fail = reject;
    });
  }

  /** @param labNs the moment of the edge */
  apply(changes: readonly NodeChange[], labNs: number): void {
    if (this.#lab === null || changes.length === 0) return;
    const { lab, signal } = this.#lab;
    const running = this.#faults
      .apply(changes, labNs, lab, signal)
      .catch((error: unknown) => this.#fail?.(error))
      .finally(() => this.#running.delete(running));
    this.#running.add(running);
  }

  /** Resolves when all that was begun is over. */
  async waitForPending(): Promise<void> {
    await Promise.all(this.#running);
  }
}
