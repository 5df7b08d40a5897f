import { readdirSync, statSync, type Dirent } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { measureDirection } from '../plan/measure-direction.ts';
import { messageOf } from '../errors.ts';
import type { HistoryData } from '../history/page-data.ts';
import { runEntry, unjudgedEntry, type RunEntry } from '../history/run-entry.ts';
import { exists, ifThere } from '../host/absent.ts';
import { fileError } from '../host/file-error.ts';
import { readTextFile } from '../host/text-file.ts';
import type { Plan } from '../plan/plan.ts';
import { REPORT_SCHEMA, type Report } from '../report/report.ts';
import { isRunDirectory } from './bound/bound-entries.ts';
import { readHistoryLines, type HistoryLines, type RunLine } from './history-file.ts';
import { isWrittenTo, readRunFile } from './run-directory.ts';

/** Reports hold figures, not logs. */
const MAX_REPORT_BYTES = 256 * 2 ** 20;
/** reports/<loop>/previous/<run>, and one more for who sorts them */
const DEEPEST = 5;

/**
 * Every run in a directory, or that directory itself; the oldest first. With it the figures of runs that were replaced by
 * later ones, or removed by `--keep`, as the history file has them.
 * @throws ChaosError 'not-found'
 */
export function readHistory(directory: string): readonly RunEntry[] {
  return findHistory(directory).data.runs;
}

export interface FoundHistory {
  readonly data: HistoryData;
  /** what the history file should say of runs: each has a line */
  readonly lines: readonly RunLine[];
  /** what it says */
  readonly written: HistoryLines;
  /** run directories, relative, that have neither a readable report nor a readable run.json */
  readonly unreadable: readonly string[];
}

/**
 * @param seen lines of runs with a report that were found before: those that are as they were are not opened again
 * @param written the history file, for who has read it already
 */
export function findHistory(
  directory: string,
  seen: readonly RunLine[] = [],
  written: HistoryLines = readHistoryLines(directory),
): FoundHistory {
  const known = new Map<string, RunLine>();
  for (const line of [...written.runs.values(), ...seen])
    if (line.run.isGone !== true && line.isKept !== true) known.set(line.run.directory, line);
  const { runs, tables } = entriesBelow(directory, known);
  const found = runs.flatMap((below) => readRun(directory, below, known.get(below)) ?? []);
  const lines = [...found, ...keptFigures(directory, written, found)].sort(byStart);
  const data = { runs: lines.map(({ run }) => run), notRun: written.notRun, tables };
  const read = new Set(found.map(({ run }) => run.directory));
  return { data, lines, written, unreadable: runs.filter((below) => !read.has(below)) };
}

function byStart({ run: a }: RunLine, { run: b }: RunLine): number {
  if (a.startedAt !== b.startedAt) return a.startedAt < b.startedAt ? -1 : 1;
  return a.id < b.id ? -1 : 1;
}

/**
 * CI jobs that begin on an empty machine keep the file from night to night, and not the runs: then it says nothing of what
 * somebody has deleted.
 */
function isCarriedOver(directory: string, { runs }: HistoryLines): boolean {
  return [...runs.values()].every(({ run, isKept }) => {
    return isKept === true || !exists(join(directory, placeOf(run.directory)));
  });
}

/**
 * Runs that are not there any more. Whoever deletes a directory wants to see no more of it; whoever lets a later run take its
 * place, or removes old ones by `--keep`, still wants to know how figures went.
 */
function keptFigures(
  directory: string,
  written: HistoryLines,
  found: readonly RunLine[],
): readonly RunLine[] {
  const isCarried = isCarriedOver(directory, written);
  // of a run that was moved there may be several lines
  const seen = new Set(found.map(({ run }) => identityOf(run)));
  return [...written.runs.values()]
    .reverse()
    .filter(({ run, isKept }) => {
      const id = identityOf(run);
      if (seen.has(id)) return false;
      seen.add(id);
      return isKept === true || isCarried || exists(join(directory, placeOf(run.directory)));
    })
    .map((line) => {
      return {
        ...line,
        ...(isCarried && { isKept: true }),
        run: { ...line.run, report: null, isGone: true },
      };
    });
}

function identityOf({ id, startedAt }: RunEntry): string {
  return `${id}\0${startedAt}`;
}

/** A loop puts the runs that it replaces aside, and removes them in the end. */
function placeOf(directory: string): string {
  const parent = dirname(directory);
  return basename(parent) === 'previous' ? join(dirname(parent), basename(directory)) : directory;
}

function readRun(top: string, below: string, known: RunLine | undefined): RunLine | undefined {
  const directory = join(top, below);
  const report = join(directory, 'report.json');
  const stamp = stampOf(report) ?? stampOf(join(directory, 'run.json')) ?? '';
  if (known?.stamp === stamp && stamp !== '') return known;
  let why = 'the run was killed, or its reports could not be written';
  if (exists(report)) {
    try {
      return { run: readReport(report, below), stamp };
    } catch (error) {
      why = `its report cannot be read: ${messageOf(error)}`;
    }
  }
  return ifThere(undefined, () => unjudged(directory, below, { stamp, why }));
}

function unjudged(
  directory: string,
  below: string,
  { stamp, why }: { readonly stamp: string; readonly why: string },
): RunLine | undefined {
  const isGoingOn = isWrittenTo(directory);
  const reason = isGoingOn ? 'the run was still in progress when this page was written' : why;
  try {
    const run = unjudgedEntry(readRunFile(directory), below, reason);
    return { run, stamp: isGoingOn ? '' : stamp };
  } catch {
    // neither a report nor a plan: nobody can say what it was
    return undefined;
  }
}

function readReport(path: string, below: string): RunEntry {
  const report = JSON.parse(readTextFile(path, { maxBytes: MAX_REPORT_BYTES })) as Report;
  const schema: unknown = report.schema;
  if (schema !== REPORT_SCHEMA) {
    throw new Error(`it was written by another version of chaos (schema ${String(schema)})`);
  }
  // run from the sources there is no page
  const page = exists(join(dirname(path), 'report.html')) ? 'report.html' : 'report.json';
  return runEntry(withDirections(report, dirname(path)), below, page);
}

/** Reports of older versions have a direction only where the scenario states one. The others follow from the plan. */
function withDirections(report: Report, directory: string): Report {
  if (report.measures.every(({ status }) => status !== undefined)) return report;
  let plan: Plan;
  try {
    ({ plan } = readRunFile(directory));
  } catch {
    // Only the owner of a run may read run.json. For other users the directions stay unknown.
    return report;
  }
  const directions = new Map(plan.measures.map((one) => [one.name, measureDirection(one, plan)]));
  const measures = report.measures.map((one) => ({ ...one, better: directions.get(one.name) }));
  return { ...report, measures };
}

/** Part of every stamp. Raise it when entries get new fields, so that the reports of existing runs are read again. */
const ENTRY_REVISION = 3;

function stampOf(path: string): string | undefined {
  const found = ifThere(undefined, () => statSync(path, { throwIfNoEntry: false }));
  return found && [basename(path), found.mtimeMs, found.size, ENTRY_REVISION].join(' ');
}

/** Run directories, and the tables that loops have written beside theirs. */
function entriesBelow(
  top: string,
  known: ReadonlyMap<string, RunLine>,
): { readonly runs: string[]; readonly tables: string[] } {
  const runs: string[] = [];
  const tables: string[] = [];
  const look = (below: string, depth: number): void => {
    const path = join(top, below);
    const isRun = known.has(below) ? exists(join(path, 'run.json')) : isRunDirectory(path);
    if (isRun) runs.push(below);
    else if (depth <= DEEPEST) {
      for (const entry of entriesOf(top, below)) {
        const next = join(below, entry.name);
        if (entry.isDirectory() && !isOfOthers(entry.name)) look(next, depth + 1);
        else if (/^table-.*\.html$/su.test(entry.name)) tables.push(next);
      }
    }
  };
  look('', 0);
  return { runs, tables };
}

function isOfOthers(name: string): boolean {
  return name.startsWith('.') || name === 'node_modules';
}

function entriesOf(top: string, below: string): readonly Dirent[] {
  const path = join(top, below);
  const read = (): Dirent[] => readdirSync(path, { withFileTypes: true });
  // what is closed to us below it is somebody else's
  if (below !== '') return ifThere([], read);
  try {
    return read();
  } catch (cause) {
    throw fileError(cause, { does: 'read', path }) ?? cause;
  }
}
