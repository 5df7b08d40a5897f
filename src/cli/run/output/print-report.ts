import { OUTCOME_LABELS } from '../../../results/report/format-values.ts';
import type { Report } from '../../../results/report/report.ts';
import { renderTerminalDetails } from '../../../results/report/run-details.ts';
import { renderTerminalSummary } from '../../../results/report/terminal-summary.ts';
import type { Io } from '../../io.ts';

/** Prints a run's result to standard output: a one-screen summary, or all details with `verbose`. */
export function printReport(
  report: Report,
  reportPath: string,
  { verbose }: { readonly verbose: boolean },
  io: Io,
): void {
  const format = verbose ? renderTerminalDetails : renderTerminalSummary;
  (io.writeRaw ?? io.out)(format(report, { color: supportsColor(io), reportPath }));
}

export function supportsColor({ outIsTty, env }: Io): boolean {
  return outIsTty && env['NO_COLOR'] === undefined && env['TERM'] !== 'dumb';
}

/** Returns 'pass' in lower case and other outcomes in upper case, so that they stand out in a list. */
export function formatOutcomeWord({ verdict: { outcome } }: Report): string {
  const word = OUTCOME_LABELS[outcome];
  return outcome === 'pass' ? word.toLowerCase() : word.toUpperCase();
}
