import type { TargetMachine } from '../../orchestration/runner/read/read-lab.ts';
import type { Io } from '../io.ts';
import { printError } from '../print-error.ts';
import { createInstaller } from '../with-images.ts';
import type { PlanContext } from '../../orchestration/batch/planning/plan-settings.ts';
import type { ScenarioListener } from '../../orchestration/batch/planning/rejected-scenario.ts';

/** Prints notices, and the errors of rejected scenarios, to standard error. */
export function createScenarioPrinter(io: Io): ScenarioListener {
  return { log: (line) => io.err(`${line}\n`), onRejected: (error) => void printError(error, io) };
}

export function createPlanContext(io: Io, host?: TargetMachine): PlanContext {
  return {
    ...createScenarioPrinter(io),
    cwd: io.cwd,
    environment: io.env,
    host,
    createInstaller: () => createInstaller(io),
  };
}
