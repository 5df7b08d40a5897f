import { formatMs } from './format-values.ts';
import type { Report, ReportReached } from './report.ts';

/** Returns one line for each `reached` entry, which says whether this run reached its state. */
export function formatRunReached({ reached = [] }: Pick<Report, 'reached'>): string[] {
  return reached.map((entry) => `${describeRunOutcome(entry)}: "${entry.name}"`);
}

function describeRunOutcome({ outcome, atMs }: ReportReached): string {
  if (outcome === 'reached') return `Reached in this run at ${formatMs(atMs ?? 0)}`;
  return outcome === 'unknown' ? 'Unknown whether this run reached it' : 'Not reached in this run';
}
