import { join } from 'node:path';
import { ChaosError } from '../errors/chaos-error.ts';
import { renderDashboardHtml } from '../history/dashboard-html.ts';
import type { NotRun } from '../history/history-data.ts';
import { readFileStart } from '../linux/fs/read-file-start.ts';
import { readOrDefault } from '../linux/fs/read-or-default.ts';
import {
  appendHistoryLines,
  historyKey,
  serializeNotRun,
  serializeRun,
  lockHistory,
  replaceFile,
  replaceHistoryLines,
  type HistoryRunLine,
} from './history-file.ts';
import { readPageAssets } from './evaluate-run-directory.ts';
import { findHistory, toLiveHistory, type FoundHistory } from './read-history.ts';
import { writeMetrics } from './write-metrics.ts';

export const DASHBOARD_FILE = 'index.html';

/**
 * Writes the dashboard of a directory of runs.
 * @param notRun the runs that the current command could not start. They have no directory.
 * @returns its path, or undefined if there is no page because chaos runs from source
 * @throws ChaosError 'usage' if an index.html exists that chaos did not create
 */
export function writeDashboard(
  directory: string,
  notRun: readonly NotRun[] = [],
): string | undefined {
  const path = join(directory, DASHBOARD_FILE);
  checkNotForeignFile(path);
  using _lock = lockHistory(directory);
  const found = findHistory(directory);
  updateHistoryFile(directory, found, notRun);
  const data = { ...toLiveHistory(found), notRun: [...(found.data.notRun ?? []), ...notRun] };
  writeMetrics(directory, data);
  const assets = readPageAssets('history');
  if (assets === undefined) return undefined;
  replaceFile(path, renderDashboardHtml(data, assets));
  return path;
}

/**
 * Marks runs that are about to be removed, so that their values stay in the trends without a link.
 * @param runs the directories, in the form that `readHistory(directory)` returns
 */
export function retainInHistory(directory: string, runs: readonly string[]): void {
  using _lock = lockHistory(directory);
  const { lines, written } = findHistory(directory);
  const kinds = new Set(written.kinds);
  const removed = lines.filter(({ run }) => run.isGone !== true && runs.includes(run.directory));
  appendHistoryLines(
    directory,
    removed.flatMap((line) => serializeRun({ ...line, isKept: true }, kinds)),
  );
}

/** Appends the new runs. Rewrites the file if runs were deleted or most of its lines are outdated. */
function updateHistoryFile(
  directory: string,
  { lines, written }: FoundHistory,
  notRun: readonly NotRun[],
): void {
  const added = lines.filter((line) => !isWritten(line, written.runs.get(historyKey(line.run))));
  const notRunLines = notRun.map(serializeNotRun);
  const live = lines.length + written.notRun.length + written.others.length;
  const isMostlyOld = written.count + added.length > 3 * live + 20;
  const keys = new Set(lines.map(({ run }) => historyKey(run)));
  const hasRemovedRuns = [...written.runs.keys()].some((key) => !keys.has(key));
  if (!isMostlyOld && !hasRemovedRuns) {
    const kinds = new Set(written.kinds);
    appendHistoryLines(directory, [
      ...added.flatMap((line) => serializeRun(line, kinds)),
      ...notRunLines,
    ]);
    return;
  }
  const kept = written.notRun.map(serializeNotRun);
  const kinds = new Set<string>();
  const others = written.others.map((line) => `${line}\n`);
  replaceHistoryLines(directory, [
    ...others,
    ...kept,
    ...lines.flatMap((line) => serializeRun(line, kinds)),
    ...notRunLines,
  ]);
}

function isWritten(line: HistoryRunLine, before: HistoryRunLine | undefined): boolean {
  if (before === undefined || before.stamp !== line.stamp) return false;
  return before.isKept === line.isKept && before.run.isGone === line.run.isGone;
}

/** With `--out .`, index.html may belong to the user's website. */
function checkNotForeignFile(path: string): void {
  const start = readOrDefault(undefined, () => readFileStart(path, 2048).toString());
  if (start === undefined || start === '' || start.includes('content="chaos"')) return;
  throw new ChaosError('usage', `${path} was not created by chaos, so it was left unchanged`, {
    hint: 'to get a dashboard, choose another directory with --out',
  });
}
