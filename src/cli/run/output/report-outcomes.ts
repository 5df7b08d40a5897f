import { realpathSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { toSafeJson } from '../../../errors/chaos-error.ts';
import { groupBy } from '../../../collections/group-by.ts';
import { formatShellCommand } from '../../../report/format-values.ts';
import { formatLabeledLine } from '../../../report/paint.ts';
import {
  renderRunTableHtml,
  renderRunTableMarkdown,
  buildRunTable,
  renderRunTableText,
  type RunTable,
} from '../../../report/run-table.ts';
import type { Io } from '../../io.ts';
import { readPageAssets } from '../../../runner/evaluate-run-directory.ts';
import { shortenPath } from '../../../runner/run-directory.ts';
import type { FinishedRun } from '../../../runner/run.ts';
import { formatBatchJunit } from './batch-junit.ts';
import { formatProblemRuns, formatPassedSummary, type BatchResults } from './format-outcomes.ts';
import type { RunSettings } from '../run-settings.ts';
import { tableFileNames } from './table-files.ts';
import { checkWritable } from './check-writable.ts';

/**
 * Checks that `--junit FILE` is writable before the first run starts. Removes an old file, which could be mistaken for
 * the result if this command is killed.
 */
export function prepareJunit(path: string): void {
  const stats = checkWritable('--junit', path, 'junit.xml');
  // `/dev/stdout` may be redirected to a regular file, which must not be removed.
  if (stats?.isFile() !== true || /^\/(?:dev|proc)\//u.test(path)) return;
  writeFileSync(path, '');
  try {
    rmSync(realpathSync(path));
  } catch {
    // The file cannot be removed if the directory belongs to another user, or if the file is a mount point. It is empty
    // now, so it cannot be mistaken for a result.
  }
}

/**
 * Reports the results of one or more runs as terminal tables, JSON and JUnit. The batch directory is undefined for a
 * single run.
 */
export function reportOutcomes(
  { outcomes, rejected }: BatchResults,
  settings: RunSettings,
  batchDirectory: string | undefined,
  io: Io,
): void {
  const finished = outcomes.flatMap((outcome) => outcome.finished ?? []);
  const isEmptyBatch = outcomes.length + rejected.length === 0;
  if (settings.json && (outcomes.length > 1 || finished.length > 0 || isEmptyBatch)) {
    const reports = finished.map((item) => item.report);
    io.out(toSafeJson(outcomes.length === 1 ? reports[0] : reports));
  }
  if (settings.junit !== undefined) {
    writeFileSync(settings.junit, formatBatchJunit(outcomes, rejected, io.cwd));
  }
  const tables = batchDirectory === undefined ? [] : buildTables(finished, batchDirectory);
  if (batchDirectory !== undefined) writeTables(batchDirectory, tables);
  if (settings.json) return;
  if (outcomes.length + rejected.length < 2) {
    printOpenHint(finished[0], io);
    return;
  }
  const columns = io.outIsTty ? process.stdout.columns : undefined;
  const blocks = [
    formatProblemRuns({ outcomes, rejected }, io),
    ...tables.map((item) => renderRunTableText(item, columns).trimEnd()),
    formatPassedSummary({ outcomes, rejected }),
    batchDirectory === undefined ? '' : formatLabeledLine('runs', batchDirectory),
  ];
  io.out(`${blocks.filter((block) => block !== '').join('\n\n')}\n`);
}

/** Prints the `chaos open` command, but only in a terminal. It is useless in a CI log. */
function printOpenHint(run: FinishedRun | undefined, io: Io): void {
  if (run === undefined || !io.outIsTty) return;
  const command = formatShellCommand(['chaos', 'open', shortenPath(run.directory, io.cwd)]);
  io.out(`${formatLabeledLine('open', command)}\n`);
}

/** Builds a table for each scenario that ran more than once. */
function buildTables(finished: readonly FinishedRun[], batchDirectory: string): readonly RunTable[] {
  return [...groupBy(finished, ({ report }) => report.run.scenario).values()]
    .filter((group) => group.length > 1)
    .map((group) => buildTable(group, batchDirectory));
}

function buildTable(runs: readonly FinishedRun[], batchDirectory: string): RunTable {
  const reports = runs.map(({ report }) => report);
  const links = runs.map(({ directory }) => relative(batchDirectory, join(directory, 'report.html')));
  return buildRunTable(reports, links);
}

/** Writes the tables next to the run directories. */
function writeTables(batchDirectory: string, tables: readonly RunTable[]): void {
  const style = readPageAssets()?.style ?? '';
  for (const table of tables) {
    const [json, md, html] = tableFileNames(table.scenario);
    writeFileSync(join(batchDirectory, json), toSafeJson(table));
    writeFileSync(join(batchDirectory, md), renderRunTableMarkdown(table));
    writeFileSync(join(batchDirectory, html), renderRunTableHtml(table, style));
  }
}
