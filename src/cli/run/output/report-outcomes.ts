import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { toSafeJson } from '../../../base/errors/chaos-error.ts';
import { formatLabeledLine } from '../../../results/report/paint.ts';
import { buildRunTable, type RunTable } from '../../../results/report/batch/run-table.ts';
import type { Io } from '../../io.ts';
import { readStaticPageAssets } from '../../../orchestration/runner/evaluate-run-directory.ts';
import { findReportPath, shortenPath } from '../../../orchestration/runner/directory/run-directory.ts';
import { readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import type { BatchPages } from '../../../results/report/batch/batch-pages.ts';
import type { BatchProblem } from '../../../results/report/batch/batch-problems.ts';
import { tableFileNames } from '../../../results/report/batch/batch-files.ts';
import { isRunDirectory } from '../../../orchestration/runner/bound/bound-entries.ts';
import { formatBatchJunit } from './batch-junit.ts';
import type { DecidedBatch } from '../../../orchestration/batch/decision/decide-batch.ts';
import { formatBatchChecks, formatProblemRuns, formatPassedSummary, formatPassNotes } from './format-outcomes.ts';
import {
  listFinished,
  listMissing,
  readListedReports,
  type BatchResults,
  type FinishedOutcome,
  type RunOutcome,
} from '../../../orchestration/batch/decision/outcomes.ts';
import type { OutputSettings } from '../run-settings.ts';
import type { OutputFiles } from './output-files.ts';
import { renderHtml, type PageDocument } from '../../../results/report/document/html.ts';
import { renderMarkdown } from '../../../results/report/document/markdown.ts';
import { renderTerminal } from '../../../results/report/document/terminal.ts';
import { renderRunTableCsv } from '../../../results/report/batch/run-table-csv.ts';
import { describeRunTable } from '../../../results/report/batch/run-table-document.ts';
import { openFile } from '../../../base/linux/fs/with-file.ts';
import { formatShellCommand } from '../../../base/text/shlex.ts';

/** The limit of GitLab for one file. */
const MAX_JUNIT_BYTES = 30e6;

/** Removes the junit.xml of an old run. If the new run is rejected, a CI job would treat the old file as its result. */
export function removeStaleJunit(directory: string): void {
  if (!isRunDirectory(directory)) return;
  readOrDefault(undefined, () => rmSync(join(directory, 'junit.xml'), { force: true }));
}

/** Reports the results of one or more runs as terminal tables, JSON and JUnit. */
export function reportOutcomes(
  results: DecidedBatch & { readonly problems: readonly BatchProblem[] },
  settings: OutputSettings,
  pages: BatchPages,
  files: OutputFiles,
  io: Io,
): void {
  const { outcomes, rejected, batchDirectory } = results;
  const finished = listFinished(outcomes);
  if (settings.json) printJson(results, io);
  const tables = batchDirectory === undefined ? [] : buildTables(results, batchDirectory);
  if (batchDirectory !== undefined) writeTables(batchDirectory, tables, files);
  const { junit } = settings;
  if (junit !== undefined) files.write(junit, () => writeJunit(junit, formatBatchJunit(results, io.cwd, pages), io));
  const checkLines = formatBatchChecks(results);
  if (settings.json) {
    if (checkLines !== '') io.err(`${checkLines}\n`);
    return;
  }
  if (batchDirectory === undefined && outcomes.length + rejected.length < 2) {
    printOpenHint(finished[0], io);
    if (checkLines !== '') io.out(`\n${checkLines}\n`);
    if (checkLines !== '' && results.verdict !== 'pass') io.out(`\n${formatPassedSummary(results)}\n`);
    return;
  }
  const columns = io.outIsTty ? process.stdout.columns : undefined;
  // The directory is empty if no run could start, or if all runs were merged before. The command then removes it.
  const hasFiles = batchDirectory !== undefined && readOrDefault([], () => readdirSync(batchDirectory)).length > 0;
  const blocks = [
    formatProblemRuns(results.problems, pages),
    ...tables.flatMap(({ table, document, pagePath }) => [
      renderTerminal(document, { width: columns }).trimEnd(),
      formatLabeledLine(table.curves === undefined ? 'table' : 'charts', pagePath),
    ]),
    checkLines,
    formatPassNotes(results),
    formatPassedSummary(results),
    hasFiles ? formatLabeledLine('runs', batchDirectory) : '',
  ];
  io.out(`${blocks.filter((block) => block !== '').join('\n\n')}\n`);
}

/** Prints the report of a single run, or an array for a batch. */
function printJson({ outcomes, rejected, batchDirectory }: BatchResults, io: Io): void {
  const finished = listFinished(outcomes);
  if (batchDirectory === undefined && outcomes.length + rejected.length > 0) {
    for (const { readReport } of finished) io.out(toSafeJson(readReport()));
    return;
  }
  let separator = '[';
  for (const { readReport } of finished) {
    io.out(`${separator}${toSafeJson([readReport()]).slice('['.length, -'\n]\n'.length)}`);
    separator = ',';
  }
  io.out(finished.length === 0 ? '[]\n' : '\n]\n');
}

export function writeJunit(path: string, parts: Iterable<string>, io: Pick<Io, 'err'>): void {
  using file = openFile(path, 'w');
  let bytes = 0;
  for (const part of parts) {
    writeFileSync(file.fd, part);
    bytes += Buffer.byteLength(part);
  }
  if (bytes < MAX_JUNIT_BYTES) return;
  const size = `${Math.floor(bytes / 1e6)} MB`;
  io.err(
    `warning: ${path} has ${size}, but GitLab reads only JUnit files below 30 MB; use --shard, and give each shard its own --junit\n`,
  );
}

/** Prints the `chaos open` command, but only in a terminal. It is useless in a CI log. */
function printOpenHint(run: FinishedOutcome | undefined, io: Io): void {
  if (run === undefined || !io.outIsTty) return;
  const command = formatShellCommand(['chaos', 'open', shortenPath(run.directory, io.cwd)]);
  io.out(`${formatLabeledLine('open', command)}\n`);
}

interface DescribedTable {
  readonly table: RunTable;
  readonly document: PageDocument;
  readonly pagePath: string;
}

/** Builds a table for each scenario that ran more than once. */
function buildTables({ outcomes, checks }: DecidedBatch, batchDirectory: string): readonly DescribedTable[] {
  return [...Map.groupBy(outcomes, ({ run }) => run.scenario)]
    .filter(([, group]) => listFinished(group).length > 1)
    .map(([scenario, group]) => {
      const table = buildTable(group, batchDirectory);
      const ownChecks = checks.filter((check) => check.scenario === scenario || check.kind === 'command');
      const missingCount = group.length - table.rows.length;
      const [, , pageName] = tableFileNames(table.scenario);
      const document = describeRunTable(table, { checks: ownChecks, missingCount });
      return { table, document, pagePath: join(batchDirectory, pageName) };
    });
}

function buildTable(outcomes: readonly RunOutcome[], batchDirectory: string): RunTable {
  const runs = listFinished(outcomes);
  const links = runs.map(({ directory }) => relative(batchDirectory, findReportPath(directory)));
  const missingRuns = listMissing(outcomes).map(({ run }) => run);
  return buildRunTable(readListedReports(runs), links, missingRuns);
}

/** Writes the tables next to the run directories. */
function writeTables(batchDirectory: string, tables: readonly DescribedTable[], files: OutputFiles): void {
  const assets = readStaticPageAssets();
  const write = (name: string, text: string): void => {
    const path = join(batchDirectory, name);
    files.write(path, () => writeFileSync(path, text));
  };
  for (const { table, document } of tables) {
    const [json, md, html, csv] = tableFileNames(table.scenario);
    write(json, toSafeJson(table));
    write(md, renderMarkdown(document));
    write(html, renderHtml(document, assets));
    write(csv, renderRunTableCsv(table));
  }
}
