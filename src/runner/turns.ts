import { availableParallelism } from 'node:os';
import { limitsHere } from '../kernel/limits.ts';
import type { Plan } from '../plan/plan.ts';
import type { Interrupts } from './interrupts.ts';
import { labSizeOf } from './lab-size.ts';

/** A run beside others leaves them room: what its nodes write is in memory too. */
export const SPARE_MB = 256;

interface Asked {
  readonly neededMb: number;
  /** a lab that runs already is one for all */
  readonly isShared: boolean;
}

export interface Machine {
  readonly cores: number;
  readonly freeMb: number;
}

/** Runs that a process asks for at once: as many at a time as there are cores and memory for, the others in their order. */
export class Turns {
  readonly #machine: () => Machine;
  readonly #running = new Set<Asked>();
  readonly #waiting: { readonly asked: Asked; readonly start: () => void }[] = [];

  constructor(machine: () => Machine = machineNow) {
    this.#machine = machine;
  }

  /**
   * Wait for a turn, which lasts until it is disposed of.
   * @throws ChaosError 'interrupted' as soon as that comes
   */
  async take(
    { needs, topology }: Pick<Plan, 'needs' | 'topology'>,
    { signal }: Pick<Interrupts, 'signal'>,
  ): Promise<Disposable> {
    signal.throwIfAborted();
    const neededMb = labSizeOf({ needs, topology }).memoryMb + SPARE_MB;
    const asked = { neededMb, isShared: topology.attached !== undefined };
    await new Promise<void>((start, refuse) => {
      const waiter = { asked, start };
      this.#waiting.push(waiter);
      signal.addEventListener('abort', () => {
        const place = this.#waiting.indexOf(waiter);
        if (place < 0) return;
        this.#waiting.splice(place, 1);
        refuse(signal.reason as Error);
        this.#next();
      });
      this.#next();
    });
    return {
      [Symbol.dispose]: () => {
        if (this.#running.delete(asked)) this.#next();
      },
    };
  }

  #next(): void {
    for (;;) {
      const [first] = this.#waiting;
      if (first === undefined || !this.#fits(first.asked)) return;
      this.#waiting.shift();
      this.#running.add(first.asked);
      first.start();
    }
  }

  /** What runs has not touched all of its memory yet. */
  #fits(asked: Asked): boolean {
    const running = [...this.#running];
    if (running.length === 0) return true;
    if ([...running, asked].some(({ isShared }) => isShared)) return false;
    const { cores, freeMb } = this.#machine();
    const neededMb = running.reduce((sum, one) => sum + one.neededMb, asked.neededMb);
    return running.length < cores && neededMb <= freeMb;
  }
}

export function machineNow(): Machine {
  const { machineMemoryMb, groupMemoryMb } = limitsHere();
  return { cores: availableParallelism(), freeMb: Math.min(machineMemoryMb, groupMemoryMb) };
}
