import { serializeError, type SerializedError } from '../../../orchestration/runner/serialized-error.ts';
import type { Io } from '../../io.ts';
import { printError } from '../../print-error.ts';

/** A requested scenario for which no run could be planned. */
export interface RejectedScenario {
  /** The scenario name, or the file name if the file could not be read. */
  readonly scenario: string;
  readonly file: string;
  readonly error: SerializedError;
}

/** Prints the error of a scenario, and returns its record. */
export function rejectScenario(scenario: string, file: string, error: unknown, io: Io): RejectedScenario {
  printError(error, io);
  return { scenario, file, error: serializeError(error) };
}
