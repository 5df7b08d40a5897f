import { availableParallelism } from 'node:os';
import { sumBy } from '../collections/lists.ts';
import { readResourceLimits } from '../kernel/limits.ts';
import type { Plan } from '../plan/plan.ts';
import type { Interrupts } from './interrupts.ts';
import { estimateLabSize } from './lab-size.ts';

/** Extra memory per parallel run, because the files that its nodes write are also in memory. */
export const MEMORY_HEADROOM_MB = 256;

interface SlotRequest {
  readonly neededMb: number;
  /** True for a run on an existing lab, which must run alone. */
  readonly mustRunAlone: boolean;
}

export interface MachineCapacity {
  readonly cores: number;
  readonly freeMb: number;
}

/**
 * Schedules the concurrent runs of one process. It starts as many as the cores and memory allow, and queues the others
 * in order.
 */
export class Scheduler {
  readonly #getCapacity: () => MachineCapacity;
  readonly #running = new Set<SlotRequest>();
  readonly #waiting: { readonly request: SlotRequest; readonly start: () => void }[] = [];

  constructor(getCapacity: () => MachineCapacity = readMachineCapacity) {
    this.#getCapacity = getCapacity;
  }

  /**
   * Waits for a slot, which is held until the result is disposed.
   * @throws ChaosError 'interrupted' as soon as an interrupt arrives
   */
  async acquire(
    { needs, topology }: Pick<Plan, 'needs' | 'topology'>,
    { signal }: Pick<Interrupts, 'signal'>,
  ): Promise<Disposable> {
    signal.throwIfAborted();
    const neededMb = estimateLabSize({ needs, topology }).memoryMb + MEMORY_HEADROOM_MB;
    const request = { neededMb, mustRunAlone: topology.attached !== undefined };
    await new Promise<void>((start, reject) => {
      const waiter = { request, start };
      this.#waiting.push(waiter);
      signal.addEventListener('abort', () => {
        const index = this.#waiting.indexOf(waiter);
        if (index < 0) return;
        this.#waiting.splice(index, 1);
        reject(signal.reason as Error);
        this.#startWaiting();
      });
      this.#startWaiting();
    });
    return {
      [Symbol.dispose]: () => {
        if (this.#running.delete(request)) this.#startWaiting();
      },
    };
  }

  #startWaiting(): void {
    for (;;) {
      const [first] = this.#waiting;
      if (first === undefined || !this.#hasCapacityFor(first.request)) return;
      this.#waiting.shift();
      this.#running.add(first.request);
      first.start();
    }
  }

  /**
   * Returns true if another run can start. The estimated memory of the active runs is counted in full, because they may
   * not have allocated it yet.
   */
  #hasCapacityFor(request: SlotRequest): boolean {
    const running = [...this.#running];
    if (running.length === 0) return true;
    if ([...running, request].some(({ mustRunAlone }) => mustRunAlone)) return false;
    const { cores, freeMb } = this.#getCapacity();
    const neededMb = request.neededMb + sumBy(running, (other) => other.neededMb);
    return running.length < cores && neededMb <= freeMb;
  }
}

export function readMachineCapacity(): MachineCapacity {
  const { machineMemoryMb, cgroupMemoryMb } = readResourceLimits();
  return { cores: availableParallelism(), freeMb: Math.min(machineMemoryMb, cgroupMemoryMb) };
}
