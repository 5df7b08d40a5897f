import { existsSync, readdirSync, realpathSync, statSync, type Dirent } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { unique } from '../../../base/collections/lists.ts';
import { matchesSchema } from '../../../base/collections/matches-schema.ts';
import { attempt } from '../../../base/errors/catch-error.ts';
import { hasSettings } from '../../../results/history/compare/changed-definitions.ts';
import { createDistrustFilter, type BatchRecord } from '../../../results/history/batch-records.ts';
import { entrySourceSchema } from '../../../results/history/history.schema.ts';
import { createHistoryJoiner } from '../../../results/history/renamed-scenarios.ts';
import type { LiveHistory } from '../../../results/history/latest-results.ts';
import { getLastTolerance } from '../../../results/history/regressions.ts';
import { inferMeasureDirection } from '../../../experiment/plan/checks/measure-direction.ts';
import { errorMessage } from '../../../base/errors/chaos-error.ts';
import type { HistoryData, ListedPage } from '../../../results/history/history-data.ts';
import { toRunEntry, toUnfinishedEntry, type RunEntry } from '../../../results/history/run-entry.ts';
import { exists, isFile, readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import { withFileErrors } from '../../../base/linux/fs/file-error.ts';
import { readTextFile } from '../../../base/linux/fs/text-file.ts';
import { GATE_PAGE_PATTERN } from '../../../results/report/batch/batch-files.ts';
import { getParamsChecksum } from '../../../results/report/build-report.ts';
import { listDefinitions } from '../../../results/report/sections/definitions.ts';
import { upgradeReport } from '../../../results/report/upgrade-report.ts';
import { REPORT_SCHEMA } from '../../../results/report/report.schema.ts';
import type { StoredReport } from '../../../results/report/report.ts';
import { holdsRun, RUN_SUMMARY_FILE } from '../bound/bound-entries.ts';
import { readHistoryLines, runIdentity, type HistoryLines, type HistoryRunLine } from './history-file.ts';
import { GENERATED_RESULTS_MARKERS, GENERATED_RESULTS_PAGES } from '../directory/output-names.ts';
import {
  findReportJson,
  findReportPath,
  isRunDirectoryLocked,
  readRunFile,
  shortenPath,
} from '../directory/run-directory.ts';
import { MAX_REPORT_BYTES } from '../directory/run-summary.ts';
import { isIndexValid, RECENT_RESULTS, updateIndex, type RecentResults } from './update-index.ts';
import { readUnrecordedCommands } from '../unfinished-command.ts';
import { readListedPages } from './listed-pages.ts';
import { createEntrySharer } from './share-fields.ts';
import { formatShellCommand } from '../../../base/text/shlex.ts';

/** Enough for reports/<batch>/previous/<run>, plus a level for users who group their runs. */
const MAX_DEPTH = 5;

/**
 * Reads the runs in a directory, oldest first. The directory may itself be a run. Includes the history entries of runs
 * that were replaced or removed by `--keep`.
 * @throws ChaosError 'not-found'
 */
export function readHistory(directory: string): readonly RunEntry[] {
  return findHistory(directory).data.runs;
}

export interface FoundHistory {
  readonly data: HistoryData;
  /** The same with the runs whose directories the user has deleted, which still count for a baseline. */
  readonly withDeleted: HistoryData;
  /** Reads the sweep, hunt and review pages, which only the dashboard needs. */
  readonly readPages: () => readonly ListedPage[];
  readonly readUnrecorded: () => LiveHistory['unrecorded'];
  /** The lines that the history file should contain, one per run. */
  readonly expectedLines: readonly HistoryRunLine[];
  /** The current content of the history file. */
  readonly storedLines: HistoryLines;
  /** The relative paths of run directories that have neither a readable report nor a readable run.json. */
  readonly unreadableDirectories: readonly string[];
}

export interface HistoryRequest {
  /** The tolerance of the gate that will use the history. Default: that of the last gate. */
  readonly tolerance?: number | undefined;
  /** The time of the first command that the caller compares, if it is not in the newest batch. '' reads everything. */
  readonly since?: string | undefined;
  /** The lines from an earlier call. Unchanged reports are not opened again. */
  readonly cachedLines?: readonly HistoryRunLine[];
  /** The content of the history file, if the caller has already read it. */
  readonly storedLines?: HistoryLines | undefined;
  /** The records that the caller is about to store. */
  readonly newRecords?: readonly BatchRecord[];
  readonly recent?: RecentResults;
}

/**
 * Scans a directory for runs, and merges them with its history file. In a long history, it leaves out the old runs that
 * have no directory and cannot affect the gate or the latest results. It may append an index to the file.
 */
export function findHistory(directory: string, request: HistoryRequest = {}): FoundHistory {
  const { since, recent = RECENT_RESULTS } = request;
  const read = (isWhole: boolean): FoundHistory =>
    mergeHistory(directory, readHistoryLines(directory, isWhole), request);
  if (since === '') return read(true);
  let found = request.storedLines ? mergeHistory(directory, request.storedLines, request) : read(false);
  const { index } = found.storedLines;
  const isExact = ({ storedLines }: FoundHistory): boolean =>
    since === undefined || since >= (storedLines.index?.exactSince ?? '');
  if (!isExact(found)) return read(true);
  const lastTolerance = getLastTolerance(found.withDeleted);
  const { tolerance = lastTolerance } = request;
  if (index !== undefined && !isIndexValid(index, found.withDeleted, tolerance)) found = read(true);
  if (!updateIndex(directory, found, [...(index?.tolerances ?? []), lastTolerance, tolerance], recent)) return found;
  const indexed = read(false);
  // Another command may have appended its own index since.
  return isExact(indexed) && indexed.storedLines.index?.tolerances.includes(tolerance) === true ? indexed : found;
}

function mergeHistory(
  directory: string,
  storedLines: HistoryLines,
  { cachedLines = [], newRecords = [] }: HistoryRequest,
): FoundHistory {
  const records = [...storedLines.records, ...newRecords];
  const cachedByDirectory = new Map<string, HistoryRunLine>();
  for (const line of [...storedLines.runs.values(), ...cachedLines])
    if (line.run.isGone !== true && line.isKept !== true) cachedByDirectory.set(line.run.directory, line);
  const unchanged = new Set(
    cachedByDirectory.values().flatMap((line) => (hasSameReport(directory, line) ? [line.run.directory] : [])),
  );
  const { runs, tables, gatePages, pages } = scanDirectory(directory, unchanged);
  const shareFields = createEntrySharer();
  const foundLines = runs.flatMap((relativePath) => {
    const cachedLine = cachedByDirectory.get(relativePath);
    const line = unchanged.has(relativePath) ? cachedLine : readRun(directory, relativePath, cachedLine);
    return line === undefined || line === cachedLine ? (line ?? []) : { ...line, run: shareFields(line.run) };
  });
  const applyDistrust = createDistrustFilter(records);
  const lines = [...foundLines, ...findRetainedLines(directory, storedLines, foundLines)]
    .map((line) => {
      const run = applyDistrust(line.run);
      return run === line.run ? line : { ...line, run };
    })
    .sort(byStart);
  const entries = lines.filter(({ isDeleted }) => isDeleted !== true).map(({ run }) => run);
  const { index } = storedLines;
  const data = {
    runs: entries,
    notRun: storedLines.notRun,
    records: selectRecords(records, entries),
    ...(index && { omitted: { runCount: index.omittedRunCount, before: index.recentSince } }),
    tables,
    gatePages,
  };
  const readDirectories = new Set(foundLines.map(({ run }) => run.directory));
  return {
    data,
    withDeleted: { ...data, runs: lines.map(({ run }) => run), records },
    readPages: () => readListedPages(directory, [...tables, ...pages]),
    readUnrecorded: () => readUnrecordedCommands(directory),
    expectedLines: lines,
    storedLines,
    unreadableDirectories: runs.filter((relativePath) => !readDirectories.has(relativePath)),
  };
}

/** Drops the records whose runs the user has deleted. A record about a scenario that did not run has no runs of its own. */
function selectRecords(records: readonly BatchRecord[], runs: readonly RunEntry[]): readonly BatchRecord[] {
  const keys = new Set(runs.flatMap(({ scenario, invokedAt }) => [scenario, invokedAt, `${scenario} ${invokedAt}`]));
  return records.filter(({ scenario, invokedAt, variants }) =>
    variants.length === 0 ? keys.has(scenario) || keys.has(invokedAt) : keys.has(`${scenario} ${invokedAt}`),
  );
}

function byStart({ run: a }: HistoryRunLine, { run: b }: HistoryRunLine): number {
  if (a.startedAt !== b.startedAt) return a.startedAt < b.startedAt ? -1 : 1;
  return a.id < b.id ? -1 : 1;
}

/**
 * Returns true if the history file is present but its run directories are not. CI jobs that start on an empty machine
 * may restore only that file. In that case, a missing run directory does not mean that the user deleted it.
 */
function isHistoryWithoutRuns(directory: string, { runs }: HistoryLines): boolean {
  return [...runs.values()].every(
    ({ run, isKept, isDeleted }) => isKept === true || isDeleted === true || isRunDeleted(directory, run),
  );
}

/** Returns the lines of runs that no longer exist. Those that a later run replaced, or `--keep` removed, stay in the trends. */
function findRetainedLines(
  directory: string,
  storedLines: HistoryLines,
  foundLines: readonly HistoryRunLine[],
): readonly HistoryRunLine[] {
  const hasOnlyHistory = isHistoryWithoutRuns(directory, storedLines);
  // A run that was moved may have several lines.
  const seenIds = new Set(foundLines.map(({ run }) => runIdentity(run)));
  return [...storedLines.runs.values()]
    .reverse()
    .filter(({ run }) => {
      const id = runIdentity(run);
      if (seenIds.has(id)) return false;
      seenIds.add(id);
      return true;
    })
    .map((line) => {
      if (line.run.isGone === true && line.isKept === true) return line;
      // A line that an index has left out is no longer updated, so it may lack the mark of a kept run.
      const isOutdated = storedLines.index === undefined && line.run.invokedAt < storedLines.indexedBefore;
      const isKept = line.isKept === true || hasOnlyHistory || (isOutdated && line.run.isGone !== true);
      const isDeleted = !isKept && isRunDeleted(directory, line.run);
      return {
        ...line,
        ...(isKept && { isKept }),
        ...(isDeleted && { isDeleted }),
        run: { ...line.run, report: null, isGone: true },
      };
    });
}

/** A run in another user's private directory counts as present. */
function isRunDeleted(root: string, { directory }: RunEntry): boolean {
  return readOrDefault(false, () => !exists(join(root, originalDirectory(directory))));
}

/**
 * Returns the path that a run had before it was moved to previous/. A batch moves the runs that it replaces there, and
 * removes them when it ends.
 */
function originalDirectory(directory: string): string {
  const parent = dirname(directory);
  return basename(parent) === 'previous' ? join(dirname(parent), basename(directory)) : directory;
}

/** Most directories have a finished run that was read before. One system call shows that. */
function hasSameReport(root: string, { run, stamp }: HistoryRunLine): boolean {
  const [name = ''] = stamp.split(' ', 1);
  const isFinal = name === RUN_SUMMARY_FILE || (name === 'report.json' && run.report === 'report.html');
  return isFinal && fileStamp(`${root}/${run.directory}/${name}`) === stamp;
}

function readRun(
  root: string,
  relativePath: string,
  cachedLine: HistoryRunLine | undefined,
): HistoryRunLine | undefined {
  const directory = join(root, relativePath);
  const report = findReportJson(directory);
  const stamp = fileStamp(report) ?? fileStamp(join(directory, 'run.json')) ?? '';
  // A run writes report.json before its page.
  const hasNewPage = cachedLine?.run.report === 'report.json' && isFile(join(directory, 'report.html'));
  if (cachedLine?.stamp === stamp && stamp !== '' && !hasNewPage) return cachedLine;
  let failure = 'the run was killed, or its reports could not be written';
  if (exists(report)) {
    try {
      return { run: readReport(report, relativePath), stamp };
    } catch (error) {
      failure = describeUnreadableReport(report, error);
    }
  }
  return readOrDefault(undefined, () => readUnevaluatedRun(directory, relativePath, stamp, failure));
}

function describeUnreadableReport(path: string, error: unknown): string {
  // The working directory may no longer exist.
  const shortPath = readOrDefault(path, () => shortenPath(path, '.'));
  const command = formatShellCommand(['chaos', 'report', dirname(shortPath)]);
  return `its report ${shortPath} cannot be read: ${errorMessage(error)}. Run "${command}" to write it again`;
}

function readUnevaluatedRun(
  directory: string,
  relativePath: string,
  stamp: string,
  failure: string,
): HistoryRunLine | undefined {
  const isInProgress = isRunDirectoryLocked(directory);
  const reason = isInProgress ? 'the run was still in progress when this page was written' : failure;
  // Without a report or a plan, the run cannot be identified.
  const run = attempt(() => toUnfinishedEntry(readRunFile(directory), relativePath, reason));
  return run && { run, stamp: isInProgress ? '' : stamp };
}

function readReport(path: string, relativePath: string): RunEntry {
  const report = JSON.parse(readTextFile(path, { maxBytes: MAX_REPORT_BYTES })) as StoredReport;
  const schema: unknown = report.schema;
  if (schema === undefined) throw new Error("it has no 'schema' field, so it is damaged or was not written by chaos");
  if (schema !== REPORT_SCHEMA) {
    throw new Error(`it was written by another version of chaos (schema ${report.schema})`);
  }
  const problem = describeMissingPart(report) ?? describeInvalidField(report);
  if (problem !== undefined) throw new Error(problem);
  const page = basename(findReportPath(dirname(path)));
  return toRunEntry(upgradeReport(completeOldReport(report, dirname(path))), relativePath, page);
}

const REQUIRED_PARTS = ['run', 'verdict', 'dose', 'host', 'clean', 'checks', 'measures'] as const;

/** Returns a message if a report lacks a part that every version of chaos has written. */
function describeMissingPart(report: Partial<StoredReport>): string | undefined {
  const part = REQUIRED_PARTS.find((name) => !report[name]);
  return part && `the report is incomplete: it has no '${part}'`;
}

function describeInvalidField(report: unknown): string | undefined {
  if (matchesSchema(entrySourceSchema, report)) return undefined;
  const path = entrySourceSchema.safeParse(report).error?.issues[0]?.path ?? [];
  return `it has no valid '${path.join('.')}', so it is damaged or was written by a newer version`;
}

/**
 * Adds the fields that a report from an older version lacks, from its plan: the checksum of the parameters, the
 * definitions, and each measure's direction (whether lower or higher is better).
 */
function completeOldReport(report: StoredReport, directory: string): StoredReport {
  const hasDefinitions = hasSettings(report) && report.measures.every(({ status }) => status !== undefined);
  if (hasDefinitions && report.run.paramsChecksum !== undefined) return report;
  // Only the owner of a run can read run.json. For other users, the fields stay unknown.
  const runFile = attempt(() => readRunFile(directory));
  if (runFile === undefined) return report;
  const { plan } = runFile;
  const run = { ...report.run, paramsChecksum: getParamsChecksum(runFile) };
  if (hasDefinitions) return { ...report, run };
  const directions = new Map(plan.measures.map((measure) => [measure.name, inferMeasureDirection(measure, plan)]));
  const measures = report.measures.map((measure) => ({
    ...measure,
    better: directions.get(measure.name),
  }));
  return { ...report, run, measures, definitions: listDefinitions(plan) };
}

/**
 * Part of every file fingerprint (`stamp`). Increase it when history entries get new fields, so that the reports of
 * existing runs are read again.
 */
const ENTRY_REVISION = 7;

function fileStamp(path: string): string | undefined {
  const stats = readOrDefault(undefined, () => statSync(path, { throwIfNoEntry: false }));
  return stats && [basename(path), stats.mtimeMs, stats.size, ENTRY_REVISION].join(' ');
}

/** Finds the run directories, the batch tables, and the possible pages of hunts and reviews below a directory. */
function scanDirectory(
  root: string,
  knownRuns: ReadonlySet<string>,
): { readonly runs: string[]; readonly tables: string[]; readonly gatePages: string[]; readonly pages: string[] } {
  const runs: string[] = [];
  const tables: string[] = [];
  const gatePages: string[] = [];
  const pages: string[] = [];
  const visit = (relativePath: string, depth: number): void => {
    const path = `${root}/${relativePath}`;
    if (knownRuns.has(relativePath) || holdsRun(path)) runs.push(relativePath);
    // The runs of a hunt or a review are no results of the user's scenarios.
    else if (depth > 0 && GENERATED_RESULTS_MARKERS.some((name) => isFile(join(path, name)))) {
      pages.push(...GENERATED_RESULTS_PAGES.map((name) => join(relativePath, name)));
    } else if (depth <= MAX_DEPTH) {
      for (const entry of readEntries(root, relativePath)) {
        const next = relativePath === '' ? entry.name : `${relativePath}/${entry.name}`;
        if (entry.isDirectory() && !isIgnoredDirectory(entry.name)) visit(next, depth + 1);
        else if (/^table-.*\.html$/su.test(entry.name)) tables.push(next);
        else if (GATE_PAGE_PATTERN.test(entry.name)) gatePages.push(next);
      }
    }
  };
  visit('', 0);
  return { runs, tables, gatePages, pages };
}

function isIgnoredDirectory(name: string): boolean {
  return name.startsWith('.') || name === 'node_modules';
}

function readEntries(root: string, relativePath: string): readonly Dirent[] {
  const path = join(root, relativePath);
  const read = (): Dirent[] => readdirSync(path, { withFileTypes: true });
  // An unreadable subdirectory belongs to another user, and is skipped.
  return relativePath === '' ? withFileErrors({ operation: 'read', path }, read) : readOrDefault([], read);
}

/**
 * Prepares a history for display: joins its trends, and adds the directories of the runs in progress. Such a run is
 * recognized by its empty `stamp`.
 */
export function toLiveHistory({
  data,
  withDeleted,
  expectedLines,
  readPages,
  readUnrecorded,
}: FoundHistory): LiveHistory {
  const running = expectedLines.filter(({ run, stamp }) => stamp === '' && run.isGone !== true);
  const files = unique([...data.runs, ...(data.notRun ?? [])].flatMap(({ file }) => file ?? []));
  const realPaths = new Map(files.filter(existsSync).map((file) => [file, realpathSync(file)]));
  const joined = createHistoryJoiner(data.runs)(data);
  const hasDeleted = withDeleted.runs.length > data.runs.length;
  return {
    ...joined,
    ...(hasDeleted && { withDeleted: createHistoryJoiner(withDeleted.runs)(withDeleted) }),
    pages: readPages(),
    unrecorded: readUnrecorded(),
    running: running.map(({ run }) => run.directory),
    realPaths,
  };
}
