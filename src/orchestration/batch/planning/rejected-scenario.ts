import { serializeError, type SerializedError } from '../../runner/serialized-error.ts';

/** A requested scenario for which no run could be planned. */
export interface RejectedScenario {
  /** The scenario name, or the file name if the file could not be read. */
  readonly scenario: string;
  readonly file: string;
  readonly error: SerializedError;
}

/** Receives messages while scenarios are read and planned. */
export interface ScenarioListener {
  readonly log: (line: string) => void;
  /** Receives the error of each rejected scenario at once, before any run starts. */
  readonly onRejected: (error: unknown) => void;
}

/** Passes the error of a scenario to the listener, and returns its record. */
export function rejectScenario(
  scenario: string,
  file: string,
  error: unknown,
  listener: ScenarioListener,
): RejectedScenario {
  listener.onRejected(error);
  return { scenario, file, error: serializeError(error) };
}
