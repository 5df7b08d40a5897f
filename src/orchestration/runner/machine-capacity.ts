import { availableParallelism } from 'node:os';
import { sumBy } from '../../base/collections/lists.ts';
import { readResourceLimits } from '../../experiment/kernel/host/limits.ts';
import type { Plan } from '../../experiment/plan/plan.ts';
import { estimateLabSize } from './lab-size.ts';

/** Extra memory per parallel run, because the files that its nodes write are also in memory. */
const MEMORY_HEADROOM_MB = 256;

export interface MachineCapacity {
  readonly cores: number;
  readonly freeMb: number;
}

/** The share of a machine that a run occupies, besides one core. */
export interface RunDemand {
  readonly memoryMb: number;
  /** True for a run on an existing lab, which runs cannot share. */
  readonly mustRunAlone: boolean;
}

export function estimateDemand({ needs, topology }: Pick<Plan, 'needs' | 'topology'>): RunDemand {
  return {
    memoryMb: estimateLabSize({ needs, topology }).memoryMb + MEMORY_HEADROOM_MB,
    mustRunAlone: topology.attached !== undefined,
  };
}

/**
 * Returns true if another run can start. The estimated memory of the active runs is counted in full, because they may
 * not have allocated it yet. An idle machine accepts every run.
 */
export function fitsMachine(demand: RunDemand, running: readonly RunDemand[], machine: MachineCapacity): boolean {
  if (running.length === 0) return true;
  const all = [...running, demand];
  if (all.some(({ mustRunAlone }) => mustRunAlone)) return false;
  return all.length <= machine.cores && sumBy(all, ({ memoryMb }) => memoryMb) <= machine.freeMb;
}

export function readMachineCapacity(): MachineCapacity {
  const { machineMemoryMb, cgroupMemoryMb } = readResourceLimits();
  return { cores: availableParallelism(), freeMb: Math.min(machineMemoryMb, cgroupMemoryMb) };
}
