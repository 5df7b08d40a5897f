import { isDeepStrictEqual } from 'node:util';
import { fitsMachine, type MachineCapacity } from '../runner/machine-capacity.ts';
import type { Runner } from '../runner/run.ts';
import type { Executor, StoredSetup } from './executor.ts';
import { resolveFiles } from './request.ts';

const OMITTED_REPORTS = { all: undefined, failed: 'if-passed', none: 'always' } as const;

/**
 * Creates the executor for one machine.
 * @param jobs the number of parallel runs. Default: one per core, as far as memory allows.
 */
export function createRunnerExecutor(runner: Runner, jobs?: number): Executor {
  let machine: MachineCapacity | undefined;
  return {
    name: runner.name,
    lost: runner.connectionLost,
    isDetached: runner.isDetached,
    canStart(demand, running) {
      if (jobs !== undefined) return running.length < jobs;
      // Measure the free memory while no run is active. Otherwise, the memory of the active runs would count twice.
      if (running.length === 0 || machine === undefined) machine = runner.getMachineCapacity();
      return fitsMachine(demand, running, machine);
    },
    async run(request, { caller, directory, createProgress }) {
      const run = { ...resolveFiles(request), omitsReports: request.run.omitsReports ?? OMITTED_REPORTS[request.keep] };
      const { result, ...finished } = await runner.run(run, caller, directory, createProgress);
      return { ...finished, evaluation: result };
    },
    async hasSameSetup(request, stored, caller) {
      const current = await runner.resolveSetup?.(resolveFiles(request), caller);
      // The setup of an existing lab, or of the host's Docker daemon, cannot be verified.
      if (current === undefined || current.driver === 'attach' || current.docker?.place === 'host') return false;
      return isDeepStrictEqual(pickComponents(current), pickComponents(stored));
    },
  };
}

function pickComponents({ driver, kernel, clock, build, versions }: StoredSetup): unknown {
  return { driver, kernel, clock, build, versions };
}
