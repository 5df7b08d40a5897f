import { readdirSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import type { RunEntry } from '../../results/history/run-entry.ts';
import { HUNT_PAGE_FILE } from '../../search/hunt/report/hunt-report.ts';
import { exists, readOrDefault } from '../../base/linux/fs/read-or-default.ts';
import { tableFileNames } from '../../results/report/batch/batch-files.ts';
import { REVIEW_PAGE_FILE } from '../../search/review/report/review-report.ts';
import { holdsRun, isRunDirectory, isSummaryDirectory } from '../../orchestration/runner/bound/bound-entries.ts';
import { findHistory } from '../../orchestration/runner/history/read-history.ts';
import { DEFAULT_REPORTS_DIRECTORY } from '../../orchestration/runner/directory/output-names.ts';
import {
  isRunDirectoryLocked,
  shortenPath,
  summaryOnlyError,
} from '../../orchestration/runner/directory/run-directory.ts';
import { findDashboardAbove } from '../../orchestration/runner/history/link-dashboard.ts';
import { toPrintableLine } from '../../results/report/paint.ts';
import type { Io } from '../io.ts';
import { formatShellCommand } from '../../base/text/shlex.ts';

const REPORT_FILE = 'report.html';

/** How many levels below the working directory are searched for runs that were written with `--out`. */
const SEARCH_DEPTH = 2;

export interface FoundReport {
  readonly path: string;
  /** The run that the report belongs to. Set only if chaos selected it as the latest run. */
  readonly latestRun?: RunEntry;
}

/**
 * Finds the page to open. Fails if the latest run has no report, because an older report could be mistaken for its
 * result.
 * @param target an HTML file, a run directory or a file in it, or a directory of runs. Default: the runs in the working
 * directory.
 * @throws ChaosError 'not-found'
 */
function findReport(target: string | undefined): FoundReport {
  if (target === undefined) {
    const reports = exists(DEFAULT_REPORTS_DIRECTORY) ? [DEFAULT_REPORTS_DIRECTORY] : [];
    return findLatestReport([...reports, ...findRunDirectories('.', SEARCH_DEPTH)], 'the working directory');
  }
  if (!exists(target)) {
    const inReports = join(DEFAULT_REPORTS_DIRECTORY, target);
    throw new ChaosError('not-found', `${target} does not exist`, {
      hint: exists(inReports) ? `did you mean ${inReports}?` : 'without an argument, chaos open shows the latest run',
    });
  }
  if (statSync(target).isDirectory()) {
    const page = [HUNT_PAGE_FILE, REVIEW_PAGE_FILE].map((name) => join(target, name)).find((path) => exists(path));
    if (page !== undefined) return { path: page };
    // `chaos report --out` writes a report into a directory that holds no run.
    const isOneRun = holdsRun(target) || exists(join(target, REPORT_FILE));
    return isOneRun ? { path: requireReport(target) } : findLatestReport([target], target);
  }
  if (/\.html$/iu.test(target) && statSync(target).isFile()) return { path: target };
  if (holdsRun(dirname(target))) return { path: requireReport(dirname(target)) };
  throw new ChaosError('not-found', `${target} is not a report or a run directory`, {
    hint: 'chaos open takes a run directory, a directory of runs, or an HTML report',
  });
}

/** Like `findReport`, but the directory of a sweep selects its table. With several scenarios, the latest run decides. */
export function findPage(target: string | undefined): FoundReport {
  const found = findReport(target);
  if (target === undefined || found.latestRun === undefined) return found;
  const table = join(target, tableFileNames(found.latestRun.scenario)[2]);
  return exists(table) && resolve(found.path, '../..') === resolve(target) ? { path: table } : found;
}

/** Returns the latest run in the working directory, and tells the user which run that is. */
export function selectLatestRun(io: Pick<Io, 'err'>): string {
  const { path, latestRun } = findReport(undefined);
  const directory = dirname(path);
  const summary = latestRun === undefined ? '' : ` (${describeRun(latestRun)})`;
  io.err(`${toPrintableLine(`Latest run: ${directory}${summary}`)}\n`);
  return directory;
}

export function describeRun({ scenario, seed, startedAt, outcome }: RunEntry): string {
  return `${scenario}, seed ${seed}, started ${startedAt}: ${outcome}`;
}

/**
 * Returns the run directory for a command argument. A report selects its run. A directory of runs, or no argument,
 * selects the latest run. Any other path is returned unchanged.
 */
export function findRun(target: string | undefined): string {
  if (target !== undefined && (!exists(target) || holdsRun(target))) return target;
  if (target === undefined || statSync(target).isDirectory()) return dirname(findReport(target).path);
  return basename(target) === REPORT_FILE ? dirname(target) : target;
}

function findLatestReport(directories: readonly string[], location: string): FoundReport {
  const histories = directories.map((root) => ({ root, ...findHistory(root) }));
  const [latest, ...older] = histories
    .flatMap(({ root, data }) => data.runs.map((run) => ({ ...run, directory: join(root, run.directory) })))
    .filter(({ isGone }) => isGone !== true)
    .reverse()
    .sort((a, b) => Date.parse(b.startedAt) - Date.parse(a.startedAt));
  // The start time of an unreadable run is unknown. The modification time of its directory decides whether it may be
  // the latest run.
  const unreadable = histories
    .flatMap(({ root, unreadableDirectories }) => unreadableDirectories.map((run) => join(root, run)))
    .find((run) => latest === undefined || statSync(run).mtimeMs > Date.parse(latest.startedAt));
  const previous = (unreadable === undefined ? older : [latest, ...older]).find(
    (run) => run !== undefined && exists(join(run.directory, REPORT_FILE)),
  );
  if (unreadable !== undefined) return { path: requireReport(unreadable, previous?.directory) };
  if (latest !== undefined) return { path: requireReport(latest.directory, previous?.directory), latestRun: latest };
  throw new ChaosError('not-found', `there are no runs in ${location}`, {
    hint: 'start one with chaos run flaky-wan.yml. For a run that was written with --out DIR, give DIR as the argument',
  });
}

/**
 * Returns the path of a run's HTML report, or throws an error that explains why there is none.
 * @param previous an older run with a report, which the error suggests instead
 */
function requireReport(run: string, previous?: string): string {
  const path = join(run, REPORT_FILE);
  if (exists(path)) return path;
  const alternative =
    previous === undefined ? '' : `. To open an earlier run: ${formatShellCommand(['chaos', 'open', previous])}`;
  if (isSummaryDirectory(run)) {
    const { message, hint = '' } = summaryOnlyError(run);
    const root = findDashboardAbove(run);
    const page = root && formatShellCommand(['chaos', 'open', shortenPath(join(root, 'index.html'), process.cwd())]);
    const dashboard = page === undefined ? '' : `. To open the dashboard: ${page}`;
    throw new ChaosError('not-found', message, { hint: `${hint}${dashboard}${alternative}` });
  }
  if (isRunDirectoryLocked(run)) {
    throw new ChaosError('not-found', `the run in ${run} is still in progress and has no report yet`, {
      hint: `to watch it: ${formatShellCommand(['chaos', 'serve', run])}${alternative}`,
    });
  }
  const reason = exists(join(run, 'report.json')) ? '' : ' did not finish and';
  throw new ChaosError('not-found', `the run in ${run}${reason} has no ${REPORT_FILE}`, {
    hint: `to write the report from its logs: ${formatShellCommand(['chaos', 'report', run])}${alternative}`,
  });
}

/** Finds run directories at most `depth` levels below a directory. Skips the default directory. */
function findRunDirectories(directory: string, depth: number): string[] {
  if (isRunDirectory(directory)) return [directory];
  if (depth === 0) return [];
  return readOrDefault([], () => readdirSync(directory, { withFileTypes: true }))
    .filter((entry) => entry.isDirectory() && !entry.name.startsWith('.'))
    .map(({ name }) => join(directory, name))
    .filter((path) => path !== DEFAULT_REPORTS_DIRECTORY && path !== 'node_modules')
    .flatMap((path) => findRunDirectories(path, depth - 1));
}
