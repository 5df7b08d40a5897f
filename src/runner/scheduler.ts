import { availableParallelism } from 'node:os';
import { readResourceLimits } from '../kernel/limits.ts';
import type { Plan } from '../plan/plan.ts';
import type { Interrupts } from './interrupts.ts';
import { estimateLabSize } from './lab-size.ts';

/** A run beside others leaves them room: what its nodes write is in memory too. */
export const HEADROOM_MB = 256;

interface SlotRequest {
  readonly neededMb: number;
  /** a lab that runs already is one for all */
  readonly isShared: boolean;
}

export interface MachineCapacity {
  readonly cores: number;
  readonly freeMb: number;
}

/** Runs that a process asks for at once: as many at a time as there are cores and memory for, the others in their order. */
export class Scheduler {
  readonly #machine: () => MachineCapacity;
  readonly #running = new Set<SlotRequest>();
  readonly #waiting: { readonly asked: SlotRequest; readonly start: () => void }[] = [];

  constructor(machine: () => MachineCapacity = readMachineCapacity) {
    this.#machine = machine;
  }

  /**
   * Wait for a turn, which lasts until it is disposed of.
   * @throws ChaosError 'interrupted' as soon as that comes
   */
  async acquire(
    { needs, topology }: Pick<Plan, 'needs' | 'topology'>,
    { signal }: Pick<Interrupts, 'signal'>,
  ): Promise<Disposable> {
    signal.throwIfAborted();
    const neededMb = estimateLabSize({ needs, topology }).memoryMb + HEADROOM_MB;
    const request = { neededMb, isShared: topology.attached !== undefined };
    await new Promise<void>((start, reject) => {
      const waiter = { asked: request, start };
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
      if (first === undefined || !this.#fits(first.asked)) return;
      this.#waiting.shift();
      this.#running.add(first.asked);
      first.start();
    }
  }

  /** What runs has not touched all of its memory yet. */
  #fits(request: SlotRequest): boolean {
    const running = [...this.#running];
    if (running.length === 0) return true;
    if ([...running, request].some(({ isShared }) => isShared)) return false;
    const { cores, freeMb } = this.#machine();
    const neededMb = running.reduce((sum, other) => sum + other.neededMb, request.neededMb);
    return running.length < cores && neededMb <= freeMb;
  }
}

export function readMachineCapacity(): MachineCapacity {
  const { machineMemoryMb, groupMemoryMb } = readResourceLimits();
  return { cores: availableParallelism(), freeMb: Math.min(machineMemoryMb, groupMemoryMb) };
}
