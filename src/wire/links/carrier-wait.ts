import type { Wire } from './wire.ts';
import type { WireSet } from './wire-set.ts';

/** Carrier comes within milliseconds. When no more ends get it for so long, they never will: a large lab takes its time. */
const PROGRESS_TIMEOUT_NS = 5e9;

interface CarrierWaiter {
  readonly wires: readonly Wire[];
  /** how many ends had no carrier when they were last looked at */
  missingCount: number;
  untilNs: number;
  readonly done: (failure?: string) => void;
}

/** New wires are there when their nodes see carrier. */
export class CarrierWait {
  readonly #wires: WireSet;
  #waiters: CarrierWaiter[] = [];

  constructor(wires: WireSet) {
    this.#wires = wires;
  }

  /** Infinity: nobody waits. */
  get dueNs(): number {
    return Math.min(Infinity, ...this.#waiters.map(({ untilNs }) => untilNs));
  }

  add(wires: readonly Wire[], nowNs: number, done: (failure?: string) => void): void {
    this.#waiters.push({
      wires,
      missingCount: Infinity,
      untilNs: nowNs + PROGRESS_TIMEOUT_NS,
      done,
    });
    this.poll(nowNs);
  }

  /** To be called when links have changed or somebody's time is over. */
  poll(nowNs: number): void {
    this.#waiters = this.#waiters.filter((waiter) => {
      const missing = this.#wires.withoutCarrier(waiter.wires);
      if (missing.length > 0 && missing.length < waiter.missingCount) {
        waiter.untilNs = nowNs + PROGRESS_TIMEOUT_NS;
        waiter.missingCount = missing.length;
      }
      if (missing.length > 0 && nowNs < waiter.untilNs) return true;
      const names = missing.map(({ spec }) => `${spec.node}:${spec.interface}`);
      waiter.done(missing.length === 0 ? undefined : `no carrier on ${names.join(', ')}`);
      return false;
    });
  }
}
