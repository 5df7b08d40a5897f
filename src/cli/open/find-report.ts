import { readdirSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ChaosError } from '../../errors.ts';
import type { RunEntry } from '../../history/run-entry.ts';
import { exists, ifThere } from '../../host/absent.ts';
import { commandText } from '../../report/figures.ts';
import { isRunDirectory } from '../../runner/bound/bound-entries.ts';
import { findHistory } from '../../runner/read-history.ts';
import { isWrittenTo } from '../../runner/run-directory.ts';

const REPORT_FILE = 'report.html';
const DEFAULT_DIRECTORY = 'reports';

/** How many levels below the working directory are searched for runs that were written with `--out`. */
const SEARCH_DEPTH = 2;

export interface FoundReport {
  readonly path: string;
  /** The run, if it was selected as the latest. */
  readonly latest?: RunEntry;
}

/**
 * Finds the page to open. If the latest run has no report, this fails: an older report could be mistaken for its result.
 * @param given an HTML file, a run directory or a file in it, or a directory of runs. Default: the runs in the working directory.
 * @throws ChaosError 'not-found'
 */
export function findReport(given: string | undefined): FoundReport {
  if (given === undefined) {
    const reports = exists(DEFAULT_DIRECTORY) ? [DEFAULT_DIRECTORY] : [];
    return latestReport([...reports, ...runsNear('.', SEARCH_DEPTH)], 'the working directory');
  }
  if (!exists(given)) {
    const inReports = join(DEFAULT_DIRECTORY, given);
    throw new ChaosError('not-found', `${given} does not exist`, {
      hint: exists(inReports)
        ? `did you mean ${inReports}?`
        : 'without an argument, chaos open shows the latest run',
    });
  }
  if (statSync(given).isDirectory()) {
    // `chaos report --out` writes a report into a directory that holds no run.
    const isOneRun = isRunDirectory(given) || exists(join(given, REPORT_FILE));
    return isOneRun ? { path: reportIn(given) } : latestReport([given], given);
  }
  if (/\.html$/iu.test(given) && statSync(given).isFile()) return { path: given };
  if (isRunDirectory(dirname(given))) return { path: reportIn(dirname(given)) };
  throw new ChaosError('not-found', `${given} is not a report or a run directory`, {
    hint: 'chaos open takes a run directory, a directory of runs, or an HTML report',
  });
}

/** The run directory that a user means by a report, a directory of runs (its latest run) or no argument. Any other path is returned. */
export function findRun(given: string | undefined): string {
  if (given === undefined) return dirname(findReport(given).path);
  if (!exists(given) || isRunDirectory(given)) return given;
  if (statSync(given).isDirectory()) return dirname(findReport(given).path);
  return basename(given) === REPORT_FILE ? dirname(given) : given;
}

function latestReport(directories: readonly string[], where: string): FoundReport {
  const histories = directories.map((top) => ({ top, ...findHistory(top) }));
  const [latest, ...older] = histories
    .flatMap(({ top, data }) =>
      data.runs.map((run) => ({ ...run, directory: join(top, run.directory) })),
    )
    .filter(({ isGone }) => isGone !== true)
    .reverse()
    .sort((a, b) => Date.parse(b.startedAt) - Date.parse(a.startedAt));
  // The start of an unreadable run is unknown, so the time of its directory decides whether it may be the latest.
  const unreadable = histories
    .flatMap(({ top, unreadable: runs }) => runs.map((run) => join(top, run)))
    .find((run) => latest === undefined || statSync(run).mtimeMs > Date.parse(latest.startedAt));
  const previous = (unreadable === undefined ? older : [latest, ...older]).find(
    (run) => run !== undefined && exists(join(run.directory, REPORT_FILE)),
  );
  if (unreadable !== undefined) return { path: reportIn(unreadable, previous?.directory) };
  if (latest !== undefined)
    return { path: reportIn(latest.directory, previous?.directory), latest };
  throw new ChaosError('not-found', `there are no runs in ${where}`, {
    hint: 'start one with chaos run flaky-wan.yml. For a run that was written with --out DIR, give DIR as the argument',
  });
}

/** @param previous an older run with a report, to offer instead */
function reportIn(run: string, previous?: string): string {
  const path = join(run, REPORT_FILE);
  if (exists(path)) return path;
  const instead =
    previous === undefined
      ? ''
      : `. To open an earlier run: ${commandText(['chaos', 'open', previous])}`;
  if (isWrittenTo(run)) {
    throw new ChaosError(
      'not-found',
      `the run in ${run} is still in progress and has no report yet`,
      {
        hint: `to watch it: ${commandText(['chaos', 'serve', run])}${instead}`,
      },
    );
  }
  const reason = exists(join(run, 'report.json')) ? '' : ' did not finish and';
  throw new ChaosError('not-found', `the run in ${run}${reason} has no ${REPORT_FILE}`, {
    hint: `to write the report from its logs: ${commandText(['chaos', 'report', run])}${instead}`,
  });
}

/** Run directories at most `depth` levels below a directory, except those in the default directory. */
function runsNear(directory: string, depth: number): string[] {
  if (isRunDirectory(directory)) return [directory];
  if (depth === 0) return [];
  return ifThere([], () => readdirSync(directory, { withFileTypes: true }))
    .filter((entry) => entry.isDirectory() && !entry.name.startsWith('.'))
    .map(({ name }) => join(directory, name))
    .filter((path) => path !== DEFAULT_DIRECTORY && path !== 'node_modules')
    .flatMap((path) => runsNear(path, depth - 1));
}
