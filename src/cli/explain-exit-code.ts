import type { Outcome } from '../results/check/result.ts';
import type { Io } from './io.ts';
import { EXIT } from '../orchestration/runner/exit-code.ts';

/** Prints a note if an inconclusive command exits with 0. It goes to standard error, so that JSON output stays valid. */
export function explainExitCode(exitCode: number, outcome: Outcome, io: Pick<Io, 'err'>): void {
  if (exitCode !== EXIT.pass || outcome !== 'inconclusive') return;
  io.err('note: the result is inconclusive, but the exit code is 0 because of --allow-inconclusive\n');
}
