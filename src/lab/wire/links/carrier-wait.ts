import { minOf } from '../../../base/collections/lists.ts';
import type { Wire } from './wire.ts';
import type { WireSet } from './wire-set.ts';

/**
 * Interfaces normally get carrier within milliseconds, but a large lab is slow. The wait therefore fails only if no
 * further interface gets carrier for this long.
 */
const PROGRESS_TIMEOUT_NS = 5e9;

interface CarrierWaiter {
  readonly wires: readonly Wire[];
  /** The number of ends without carrier at the last poll. */
  missingCount: number;
  deadlineNs: number;
  readonly onDone: (failure?: string) => void;
}

/** Waits until the node interfaces of newly created links have carrier. */
export class CarrierWait {
  readonly #wires: WireSet;
  #waiters: CarrierWaiter[] = [];

  constructor(wires: WireSet) {
    this.#wires = wires;
  }

  /** The next timeout, or Infinity if there are no waiters. */
  get dueNs(): number {
    return minOf(this.#waiters.map(({ deadlineNs }) => deadlineNs));
  }

  add(wires: readonly Wire[], nowNs: number, onDone: CarrierWaiter['onDone']): void {
    this.#waiters.push({ wires, missingCount: Infinity, deadlineNs: nowNs + PROGRESS_TIMEOUT_NS, onDone });
    this.poll(nowNs);
  }

  /** Call this when links have changed or a timeout is due. */
  poll(nowNs: number): void {
    this.#waiters = this.#waiters.filter((waiter) => {
      const missing = this.#wires.withoutCarrier(waiter.wires);
      if (missing.length > 0 && missing.length < waiter.missingCount) {
        waiter.deadlineNs = nowNs + PROGRESS_TIMEOUT_NS;
        waiter.missingCount = missing.length;
      }
      if (missing.length > 0 && nowNs < waiter.deadlineNs) return true;
      const names = missing.map(({ spec }) => `${spec.node}:${spec.interface}`);
      waiter.onDone(missing.length === 0 ? undefined : `no carrier on ${names.join(', ')}`);
      return false;
    });
  }
}
