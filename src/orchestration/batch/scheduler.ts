import type { Interrupts } from '../runner/interrupts.ts';
import type { RunDemand } from '../runner/machine-capacity.ts';
import type { Executor } from './executor.ts';

/** A place for one run on an executor. Dispose it when the run has ended. */
export interface Slot extends Disposable {
  readonly executor: Executor;
}

interface Waiter {
  readonly demand: RunDemand;
  readonly excluded: ReadonlySet<Executor>;
  readonly settle: (slot: Slot | undefined) => void;
}

/** Assigns runs to executors in the order of their arrival. Each executor takes the next run when it has room. */
export class Scheduler {
  readonly #running: ReadonlyMap<Executor, Set<Waiter>>;
  readonly #waiting = new Set<Waiter>();

  constructor(executors: readonly Executor[]) {
    this.#running = new Map(executors.map((executor) => [executor, new Set()]));
    for (const { lost } of executors) lost?.addEventListener('abort', () => this.startWaiting());
  }

  get hasWaitingRuns(): boolean {
    return this.#waiting.size > 0;
  }

  /** Returns the executors that are neither lost nor excluded. */
  listCandidates(excluded: ReadonlySet<Executor> = new Set()): readonly Executor[] {
    return [...this.#running.keys()].filter((executor) => executor.lost?.aborted !== true && !excluded.has(executor));
  }

  /** Waits for a slot. Returns undefined after an interrupt, or if no executor is left for this run. */
  async acquire(demand: RunDemand, excluded: ReadonlySet<Executor>, interrupts: Interrupts): Promise<Slot | undefined> {
    const { promise, resolve: settle } = Promise.withResolvers<Slot | undefined>();
    const waiter = { demand, excluded, settle };
    this.#waiting.add(waiter);
    const cancel = (): void => {
      if (this.#waiting.delete(waiter)) settle(undefined);
      // All waiting runs of this caller must be cancelled before the next one can start.
      queueMicrotask(() => this.startWaiting());
    };
    using _listener = interrupts.listen({ onFirstInterrupt: cancel, onSecondInterrupt: cancel });
    this.startWaiting();
    return await promise;
  }

  /** Starts the waiting runs for which there is room. Call it when the capacity of an executor has grown. */
  startWaiting(): void {
    // A run does not overtake an earlier one on the same executor. Otherwise, a large lab could wait forever.
    const full = new Set<Executor>();
    const usableCount = this.listCandidates().length;
    for (const waiter of this.#waiting) {
      const candidates = this.listCandidates(waiter.excluded);
      const [executor] = candidates
        .filter((each) => !full.has(each) && each.canStart(waiter.demand, this.#listDemands(each)))
        .sort((a, b) => this.#running.get(a)!.size - this.#running.get(b)!.size);
      if (executor === undefined && candidates.length > 0) {
        for (const each of candidates) full.add(each);
        if (full.size === usableCount) return;
        continue;
      }
      this.#waiting.delete(waiter);
      waiter.settle(executor && this.#occupy(executor, waiter));
    }
  }

  #listDemands(executor: Executor): readonly RunDemand[] {
    return [...this.#running.get(executor)!].map(({ demand }) => demand);
  }

  #occupy(executor: Executor, waiter: Waiter): Slot {
    const running = this.#running.get(executor)!.add(waiter);
    return {
      executor,
      [Symbol.dispose]: () => {
        if (running.delete(waiter)) this.startWaiting();
      },
    };
  }
}
