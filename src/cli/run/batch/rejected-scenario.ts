import type { Io } from '../../io.ts';
import { printError } from '../../print-error.ts';

/** A scenario that was asked for, of which no run could be made. */
export interface RejectedScenario {
  /** its name, or its file where that could not be read */
  readonly scenario: string;
  readonly file: string;
  readonly code: number;
  /** what the terminal was told */
  readonly said: string;
}

/** Say an error as `sayError` does, and keep what was said. */
export function printAndCaptureError(
  error: unknown,
  io: Io,
): { readonly code: number; readonly said: string } {
  let errorOutput = '';
  const err = (text: string): void => {
    errorOutput += text;
    io.err(text);
  };
  const code = printError(error, { ...io, err });
  return { code, said: errorOutput.trimEnd() };
}

/** The first line of it, without the program's name. */
export function firstErrorLine(errorOutput: string): string {
  return (errorOutput.split('\n')[0] ?? '').replace(/^chaos: /, '');
}
