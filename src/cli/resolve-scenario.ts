import { findScenarioFile } from '../orchestration/runner/read/named-scenarios.ts';
import type { Io } from './io.ts';

/**
 * Resolves a scenario argument (a path or a scenario name) to a file. Prints a notice if the file differs from the
 * argument.
 */
export function resolveScenario(argument: string, io: Io): string {
  return findScenarioFile(argument, { log: (line) => io.err(`${line}\n`) });
}
