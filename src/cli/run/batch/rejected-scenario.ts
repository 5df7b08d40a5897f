import type { Io } from '../../io.ts';
import { printError } from '../../print-error.ts';

/** A requested scenario for which no run could be planned. */
export interface RejectedScenario {
  /** The scenario name, or the file name if the file could not be read. */
  readonly scenario: string;
  readonly file: string;
  /** The exit code for the error. */
  readonly code: number;
  /** The error text that was printed. */
  readonly errorOutput: string;
}

/** Prints an error with `printError`, and returns the exit code and the printed text. */
export function printAndCaptureError(error: unknown, io: Io): Pick<RejectedScenario, 'code' | 'errorOutput'> {
  let errorOutput = '';
  const err = (text: string): void => {
    errorOutput += text;
    io.err(text);
  };
  const code = printError(error, { ...io, err });
  return { code, errorOutput: errorOutput.trimEnd() };
}

/** Returns the first line of a printed error, without the program name. */
export function firstErrorLine(errorOutput: string): string {
  return (errorOutput.split('\n')[0] ?? '').replace(/^chaos: /, '');
}
