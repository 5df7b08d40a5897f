import { join } from 'node:path';
import type { BatchRecord } from '../../../results/history/batch-records.ts';
import { renderDashboardHtml } from '../../../results/history/dashboard-html.ts';
import type { HistoryData, NotRun } from '../../../results/history/history-data.ts';
import { selectLatestResults } from '../../../results/history/latest-results.ts';
import { renderOpenMetrics } from '../../../results/history/open-metrics.ts';
import { makeDirectory } from '../../../base/linux/fs/make-directory.ts';
import { checkCreatedByChaos, DASHBOARD_FILE } from './dashboard-file.ts';
import { removeTemporaryFiles } from './leftovers.ts';
import {
  appendHistoryLines,
  historyKey,
  serializeBatchRecord,
  serializeNotRun,
  serializeRun,
  lockHistory,
  readHistoryLines,
  replaceHistoryLines,
  type HistoryLines,
  type HistoryRunLine,
} from './history-file.ts';
import { readPageAssets } from '../evaluate-run-directory.ts';
import { linkListedPages } from './link-dashboard.ts';
import { findHistory, toLiveHistory, type FoundHistory } from './read-history.ts';
import { writeMetrics } from './write-metrics.ts';
import { replaceFile } from '../../../base/linux/fs/replace-file.ts';

/**
 * Writes the dashboard of a directory of runs.
 * @param notRun the runs that the current command could not start. They have no directory.
 * @param records the results of the current command that are in no report
 * @returns its path, or undefined if there is no page because chaos runs from source
 * @throws ChaosError 'usage' if an index.html exists that chaos did not create
 */
export function writeDashboard(
  directory: string,
  notRun: readonly NotRun[] = [],
  records: readonly BatchRecord[] = [],
): string | undefined {
  using _lock = lockHistory(directory);
  return writeLockedDashboard(directory, readHistoryLines(directory), { notRun, records });
}

/**
 * Like `writeDashboard`, for a caller that holds the lock of the history and has read it.
 * @param onRecorded called once the history file has the new results, before the pages are rendered
 */
export function writeLockedDashboard(
  directory: string,
  storedLines: HistoryLines,
  { notRun, records }: Required<Pick<HistoryData, 'notRun' | 'records'>>,
  onRecorded?: () => void,
): string | undefined {
  const path = join(directory, DASHBOARD_FILE);
  checkCreatedByChaos(path);
  removeTemporaryFiles(directory);
  const found = findHistory(directory, { storedLines, newRecords: records });
  updateHistoryFile(directory, found, notRun, records);
  onRecorded?.();
  const data = toLiveHistory({ ...found, data: { ...found.data, notRun: [...(found.data.notRun ?? []), ...notRun] } });
  const latest = selectLatestResults(data);
  writeMetrics(directory, renderOpenMetrics(data, latest));
  const assets = readPageAssets('results/history');
  if (assets === undefined) return undefined;
  replaceFile(path, renderDashboardHtml(data, assets, latest));
  linkListedPages(directory, data.pages ?? []);
  return path;
}

/**
 * Marks runs in the history file before their directories are removed. Their values stay in the dashboard's trend
 * charts, without a link to a report.
 * @param runs the directories, in the form that `readHistory(directory)` returns
 */
export function retainInHistory(directory: string, runs: readonly string[]): void {
  using _lock = lockHistory(directory);
  const { expectedLines, storedLines } = findHistory(directory);
  const sharedRecordIds = new Set(storedLines.sharedRecordIds);
  const directories = new Set(runs);
  const removed = expectedLines.filter(({ run }) => run.isGone !== true && directories.has(run.directory));
  appendHistoryLines(
    directory,
    removed.flatMap(({ run, stamp }) =>
      serializeRun({ run: { ...run, report: null, isGone: true }, stamp, isKept: true }, sharedRecordIds),
    ),
  );
}

/** Adds the results in one directory to the history of another. The runs count there like runs that `--keep` removed. */
export function copyHistory(from: string, to: string): void {
  makeDirectory(to);
  const source = findHistory(from);
  using _lock = lockHistory(to);
  const stored = readHistoryLines(to);
  const lastCopied = source.expectedLines.findLast(({ run }) => stored.runs.has(historyKey(run)))?.run.invokedAt;
  const isFirstCopy = lastCopied === undefined && source.storedLines.index !== undefined;
  const { expectedLines, data } = isFirstCopy ? findHistory(from, { since: '' }) : source;
  // Each copy is complete, so an earlier result is stored even if the index leaves it out.
  const isNew = ({ invokedAt }: { readonly invokedAt: string }): boolean =>
    invokedAt >= (stored.index?.recentSince ?? '') || invokedAt >= (lastCopied ?? '');
  const sharedRecordIds = new Set(stored.sharedRecordIds);
  const serializeOthers = ({ notRun = [], records = [] }: Pick<HistoryData, 'notRun' | 'records'>): string[] => [
    ...notRun.filter(isNew).map(serializeNotRun),
    ...records.filter(isNew).map(serializeBatchRecord),
  ];
  const storedOthers = new Set(serializeOthers(stored));
  appendHistoryLines(to, [
    ...expectedLines
      .filter(({ run, stamp }) => isNew(run) && stored.runs.get(historyKey(run))?.stamp !== stamp)
      .flatMap((line) => serializeRun({ ...line, isKept: true }, sharedRecordIds)),
    ...serializeOthers(data).filter((line) => !storedOthers.has(line)),
  ]);
}

const MAX_REWRITTEN_RUNS = 20_000;

/**
 * Appends the new results together, so that a full disk cannot leave a record without its runs. Rewrites the file if
 * runs were moved or most of its lines are outdated.
 */
function updateHistoryFile(
  directory: string,
  { withDeleted: { records = [] }, expectedLines, storedLines }: FoundHistory,
  notRun: readonly NotRun[],
  newRecords: readonly BatchRecord[],
): void {
  // Most lines are the very objects that were read.
  const added = expectedLines.filter(
    (line) => !storedLines.places.has(line) && !isAlreadyStored(line, storedLines.runs.get(historyKey(line.run))),
  );
  // A batch that is resumed and interrupted again reports the same runs as not started.
  const storedNotRunLines = new Set(storedLines.notRun.map(serializeNotRun));
  const notRunLines = notRun.map(serializeNotRun).filter((line) => !storedNotRunLines.has(line));
  const currentLineCount =
    expectedLines.length + records.length + storedLines.notRun.length + storedLines.otherVersionLines.length;
  const isMostlyOutdated = storedLines.lineCount + added.length > 3 * currentLineCount + 20;
  const hasRemovedRuns = (): boolean =>
    !new Set(expectedLines.map(({ run }) => historyKey(run))).isSupersetOf(storedLines.runs);
  // A file with an index was not read completely, and a long one would not fit into a string.
  const mayRewrite = storedLines.index === undefined && expectedLines.length <= MAX_REWRITTEN_RUNS;
  if (!mayRewrite || (!isMostlyOutdated && !hasRemovedRuns())) {
    const sharedRecordIds = new Set(storedLines.sharedRecordIds);
    appendHistoryLines(directory, [
      ...newRecords.map(serializeBatchRecord),
      ...added.flatMap((line) => serializeRun(line, sharedRecordIds)),
      ...notRunLines,
    ]);
    return;
  }
  const sharedRecordIds = new Set<string>();
  const otherVersionLines = storedLines.otherVersionLines.map((line) => `${line}\n`);
  replaceHistoryLines(directory, [
    ...otherVersionLines,
    ...storedNotRunLines,
    ...records.map(serializeBatchRecord),
    ...expectedLines.flatMap((line) => serializeRun(line, sharedRecordIds)),
    ...notRunLines,
  ]);
}

function isAlreadyStored(line: HistoryRunLine, storedLine: HistoryRunLine | undefined): boolean {
  if (storedLine === undefined || storedLine.stamp !== line.stamp) return false;
  return (
    storedLine.run.report === line.run.report &&
    storedLine.isKept === line.isKept &&
    storedLine.isDeleted === line.isDeleted &&
    storedLine.run.isGone === line.run.isGone
  );
}
