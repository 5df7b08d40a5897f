import { findScenarioFile } from '../runner/read/named-scenarios.ts';
import type { Io } from './io.ts';

/** Resolves a scenario argument to a file, and prints a notice if that is not the file that was named. */
export function resolveScenario(argument: string, io: Io): string {
  return findScenarioFile(argument, { log: (line) => io.err(`${line}\n`) });
}
