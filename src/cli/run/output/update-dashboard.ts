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
import type { OutputSettings } from '../run-settings.ts';
import { listFinished, listMissing, type BatchResults } from './outcomes.ts';

/**
 * Updates the dashboard after a batch. A failure to write it is printed, and does not affect the result of the runs.
 * @returns the shortest form of its path, or undefined if there is no dashboard
 */
export function updateDashboardAfterBatch(results: BatchResults, settings: OutputSettings, io: Io): string | undefined {
  const isBatch = results.batchDirectory !== undefined;
  const finished = listFinished(results.outcomes);
  const hasFinishedRun = finished.length > 0;
  const wasStoppedBeforeAnyRun = !hasFinishedRun && results.outcomes.some(({ type }) => type === 'cancelled');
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
  if (dashboardPath !== undefined) for (const { directory } of finished) addDashboardLink(directory);
  return dashboardPath;
}

function hasRunBefore(notRun: readonly NotRun[], root: string | undefined): boolean {
  if (notRun.length === 0 || root === undefined) return false;
  const scenarios = new Set(notRun.map(({ scenario }) => scenario));
  const files = new Set(notRun.map(({ file }) => file));
  return [...readHistoryLines(root).runs.values()].some(
    ({ run }) => scenarios.has(run.scenario) || files.has(run.file),
  );
}

/** Returns true if `--out` is a directory of runs from an earlier command. */
function hasHistory({ out }: OutputSettings, io: Io): boolean {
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
  const invokedAt = listFinished(outcomes)[0]?.readReport().run.invokedAt ?? new Date().toISOString();
  const descriptions = [...rejected.map(describeRejected), ...listMissing(outcomes).map(describeNotRun)];
  return descriptions.map(({ reason, ...run }) => ({ ...run, invokedAt, reason }));
}
