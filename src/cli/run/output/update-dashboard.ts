import { join, relative, resolve } from 'node:path';
import { describeRejected, describeNotRun } from './not-run.ts';
import { errorMessage } from '../../../errors/chaos-error.ts';
import type { NotRun } from '../../../history/history-data.ts';
import { exists } from '../../../linux/fs/read-or-default.ts';
import { toFileError } from '../../../linux/fs/file-error.ts';
import { makeDirectory } from '../../../linux/fs/make-directory.ts';
import { HISTORY_FILE, readHistoryLines } from '../../../runner/history-file.ts';
import { addDashboardLink } from '../../../runner/link-dashboard.ts';
import { DEFAULT_REPORTS_DIRECTORY, shortenPath } from '../../../runner/run-directory.ts';
import { writeDashboard } from '../../../runner/write-dashboard.ts';
import type { Io } from '../../io.ts';
import type { RunSettings } from '../run-settings.ts';
import type { BatchResults } from './format-outcomes.ts';

/**
 * Updates the dashboard after a batch. A failure to write it is printed, and does not affect the result of the runs.
 * @returns the shortest form of its path, or undefined if there is no dashboard
 */
export function updateDashboardAfterBatch(results: BatchResults, settings: RunSettings, io: Io): string | undefined {
  const isBatch = results.outcomes.length > 1;
  const hasFinishedRun = results.outcomes.some(({ finished }) => finished !== undefined);
  const wasStoppedBeforeAnyRun = !hasFinishedRun && results.outcomes.some(({ errorOutput = '' }) => errorOutput === '');
  // Runs that never started are recorded in the history, with two exceptions: a single new scenario that was rejected
  // (probably a typo), and a command that was interrupted immediately. A scenario that has run before is always
  // recorded, so that its old result does not count as the latest.
  const hasSeveralEntries = results.outcomes.length + results.rejected.length > 1 && !wasStoppedBeforeAnyRun;
  const notRunEntries = listNotRun(results);
  const notRun =
    hasSeveralEntries || hasRunBefore(notRunEntries, findReportsRoot(settings.out, true, io.cwd)) ? notRunEntries : [];
  if (!hasFinishedRun && notRun.length === 0) return undefined;
  const holdsSeveralRuns = isBatch || (!hasFinishedRun && hasHistory(settings, io));
  const dashboardPath = updateDashboard({ out: settings.out, isBatch: holdsSeveralRuns }, notRun, io);
  // The first reports in a directory are written before the dashboard exists, so add their dashboard links now.
  for (const { finished } of results.outcomes) {
    if (dashboardPath !== undefined && finished !== undefined) addDashboardLink(finished.directory);
  }
  return dashboardPath;
}

function hasRunBefore(notRun: readonly NotRun[], root: string | undefined): boolean {
  if (notRun.length === 0 || root === undefined) return false;
  return [...readHistoryLines(root).runs.values()].some(({ run }) =>
    notRun.some(({ scenario, file }) => run.scenario === scenario || run.file === file),
  );
}

/** Returns true if `--out` is a directory of runs from an earlier command. */
function hasHistory({ out }: RunSettings, io: Io): boolean {
  return out !== undefined && exists(resolve(io.cwd, out, HISTORY_FILE));
}

interface OutputLocation {
  /** The value of `--out`. */
  readonly out: string | undefined;
  /** Whether `out` contains several runs instead of being a run directory. */
  readonly isBatch: boolean;
}

/** Updates the dashboard for the runs of any command. Returns its path, or undefined if it was not written. */
export function updateDashboard(location: OutputLocation, notRun: readonly NotRun[], io: Io): string | undefined {
  const root = findReportsRoot(location.out, location.isBatch, io.cwd);
  if (root === undefined) return undefined;
  try {
    makeDirectory(root);
    const path = writeDashboard(root, notRun);
    return path === undefined ? undefined : shortenPath(path, io.cwd);
  } catch (error) {
    const reason = errorMessage(toFileError(error, { operation: 'write', path: join(root, 'index.html') }) ?? error);
    io.err(`the dashboard was not updated: ${reason}\n`);
    return undefined;
  }
}

/** Returns the directory that gets the dashboard. A single run outside reports/ has none. */
export function findReportsRoot(out: string | undefined, isBatch: boolean, cwd: string): string | undefined {
  const reports = join(cwd, DEFAULT_REPORTS_DIRECTORY);
  if (out === undefined) return reports;
  const outDirectory = resolve(cwd, out);
  const relativePath = relative(reports, outDirectory);
  if (relativePath !== '' && !relativePath.startsWith('..')) return reports;
  return isBatch ? outDirectory : undefined;
}

function listNotRun({ outcomes, rejected }: BatchResults): readonly NotRun[] {
  const invocationTimes = outcomes.flatMap(({ finished }) => finished?.report.run.invokedAt ?? []);
  const invokedAt = invocationTimes[0] ?? new Date().toISOString();
  const outcomesWithoutResult = outcomes.filter(({ finished }) => finished === undefined);
  const descriptions = [...rejected.map(describeRejected), ...outcomesWithoutResult.map(describeNotRun)];
  return descriptions.map(({ reason, ...run }) => ({ ...run, invokedAt, reason }));
}
