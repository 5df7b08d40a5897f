import { formatCount } from '../check/format.ts';
import { formatMs } from './format-values.ts';
import type { ReachedTotal } from './reached.ts';
import type { Report, ReportReached } from './report.ts';

/** The result of a `reached` entry in a batch. */
export interface BatchReached extends ReachedTotal {
  readonly scenario: string;
  readonly file: string;
  /** Why the runs of this batch do not decide the entry. If it is set, `outcome` does not count. */
  readonly skipReason?: string | undefined;
}

/** Returns one line for each `reached` entry, which says whether this run reached its state. */
export function formatRunReached({ reached = [] }: Pick<Report, 'reached'>): string[] {
  return reached.map((entry) => `${describeRunOutcome(entry)}: "${entry.name}"`);
}

function describeRunOutcome({ outcome, atMs }: ReportReached): string {
  if (outcome === 'reached') return `Reached in this run at ${formatMs(atMs ?? 0)}`;
  return outcome === 'unknown' ? 'Unknown whether this run reached it' : 'Not reached in this run';
}

/** Returns, for example, 'gw.masters > 1 was reached in 3 of 20 runs'. */
export function describeBatchReached(entry: BatchReached): string {
  const { condition, reachedRuns, unknownRuns, totalRuns, outcome, skipReason } = entry;
  const count = `${condition} was reached in ${reachedRuns} of ${formatCount(totalRuns, 'run')}`;
  if (skipReason !== undefined) return `${count}; not evaluated, because ${skipReason}`;
  if (outcome === 'inconclusive') return `${count}, but ${formatCount(unknownRuns, 'run')} had insufficient data`;
  return outcome === 'fail' ? `${count} (at least 1 required)` : count;
}

/** Returns the entries that failed or are inconclusive. */
export function listReachedProblems(entries: readonly BatchReached[]): readonly BatchReached[] {
  return entries.filter(({ outcome, skipReason }) => skipReason === undefined && outcome !== 'pass');
}

/** Returns, for example, "1 'reached' check failed", or '' if no entry failed or is inconclusive. */
export function summarizeReachedProblems(entries: readonly BatchReached[]): string {
  const problems = listReachedProblems(entries);
  const failedCount = problems.filter(({ outcome }) => outcome === 'fail').length;
  if (failedCount > 0) return `${formatCount(failedCount, "'reached' check")} failed`;
  if (problems.length === 0) return '';
  return `${formatCount(problems.length, "'reached' check")} ${problems.length === 1 ? 'is' : 'are'} inconclusive`;
}
