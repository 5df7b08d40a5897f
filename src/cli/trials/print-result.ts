import { toSafeJson } from '../../base/errors/chaos-error.ts';
import type { Outcome } from '../../results/check/result.ts';
import type { Document } from '../../results/report/document/document.ts';
import { renderTerminal } from '../../results/report/document/terminal.ts';
import { createPaint } from '../../results/report/paint.ts';
import { exitCodeForOutcome } from '../../orchestration/runner/exit-code.ts';
import { explainExitCode } from '../explain-exit-code.ts';
import type { Io } from '../io.ts';
import { supportsColor } from '../run/output/print-report.ts';
import type { ResultsDirectory } from '../../orchestration/trials/results-directory.ts';

interface TrialResult {
  /** The output of `--json`. */
  readonly report: { readonly outcome: Outcome };
  readonly document: Document;
  readonly directory: ResultsDirectory;
  /** An early end has its own exit code. */
  readonly hasEndedEarly: boolean;
}

/** Prints the result of a hunt or a review, and returns the exit code of its outcome. */
export function printResult(
  { report, document, directory, hasEndedEarly }: TrialResult,
  settings: { readonly json: boolean; readonly 'allow-inconclusive': boolean },
  io: Io,
): number {
  const options = { paint: createPaint(supportsColor(io)), locate: directory.locate, isReversed: true };
  if (settings.json) io.out(toSafeJson(report));
  else (io.writeRaw ?? io.out)(renderTerminal(document, options));
  const exitCode = exitCodeForOutcome(report.outcome, { allowInconclusive: settings['allow-inconclusive'] });
  if (!hasEndedEarly) explainExitCode(exitCode, report.outcome, io);
  return exitCode;
}
