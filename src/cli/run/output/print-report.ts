import { OUTCOME_LABELS } from '../../../report/format-values.ts';
import type { Report } from '../../../report/report.ts';
import { renderTerminalDetails } from '../../../report/terminal-details.ts';
import { renderTerminalSummary } from '../../../report/terminal-summary.ts';
import type { Io } from '../../io.ts';

/** What has come of a run, on standard output: on one screen, or all of it. */
export function printReport(
  report: Report,
  reportPath: string,
  { verbose }: { readonly verbose: boolean },
  io: Io,
): void {
  const format = verbose ? renderTerminalDetails : renderTerminalSummary;
  (io.raw ?? io.out)(format(report, { color: supportsColor(io), reportPath }));
}

function supportsColor({ outIsTty, env }: Io): boolean {
  return outIsTty && env['NO_COLOR'] === undefined && env['TERM'] !== 'dumb';
}

/** What passes is quiet among several, and what does not stands out: 'pass', 'FAIL' */
export function formatOutcomeWord({ verdict: { outcome } }: Report): string {
  const word = OUTCOME_LABELS[outcome];
  return outcome === 'pass' ? word.toLowerCase() : word.toUpperCase();
}
