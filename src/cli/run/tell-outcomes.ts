import { realpathSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { jsonText } from '../../errors.ts';
import { groupBy } from '../../group-by.ts';
import { commandText } from '../../report/figures.ts';
import { labeled } from '../../report/paint.ts';
import { tableHtml, tableMarkdown, tableOf, tableText, type RunTable } from '../../report/table.ts';
import type { Io } from '../io.ts';
import { pageAssets } from '../../runner/judge.ts';
import { shortPath } from '../../runner/run-directory.ts';
import type { FinishedRun } from '../../runner/run.ts';
import { junitOfAll } from './junit-of-all.ts';
import { openLines, restLine, type Told } from './outcome-lines.ts';
import type { RunSettings } from './run-settings.ts';
import { tableFiles } from './table-files.ts';
import { checkWritable } from './writable-file.ts';

/**
 * Whether `--junit FILE` can be written, asked before the first run and not after the last. What an earlier command has written
 * there goes: if this one is killed, nobody takes that for its results.
 */
export function prepareJunit(path: string): void {
  const found = checkWritable('--junit', path, 'junit.xml');
  // `/dev/stdout` is where the shell wants it, and may be a file
  if (found?.isFile() !== true || /^\/(?:dev|proc)\//u.test(path)) return;
  writeFileSync(path, '');
  try {
    rmSync(realpathSync(path));
  } catch {
    // its directory is another's, or it is mounted: empty, it is no result either
  }
}

/** What several runs (or one) come to: tables in the terminal, JSON, JUnit. `parent` is where several runs are. */
export function tellOutcomes(
  { outcomes, refused }: Told,
  settings: RunSettings,
  parent: string | undefined,
  io: Io,
): void {
  const finished = outcomes.flatMap((outcome) => outcome.finished ?? []);
  if (settings.json && (outcomes.length > 1 || finished.length > 0)) {
    const reports = finished.map((one) => one.report);
    io.out(jsonText(outcomes.length === 1 ? reports[0] : reports));
  }
  if (settings.junit !== undefined) {
    writeFileSync(settings.junit, junitOfAll(outcomes, refused, io.cwd));
  }
  const tables = parent === undefined ? [] : tablesOf(finished, parent);
  if (parent !== undefined) writeTables(parent, tables);
  if (settings.json) return;
  if (outcomes.length + refused.length < 2) {
    sayHowToOpen(finished[0], io);
    return;
  }
  const columns = io.outIsTty ? process.stdout.columns : undefined;
  const blocks = [
    openLines({ outcomes, refused }, io),
    ...tables.map((one) => tableText(one, columns).trimEnd()),
    restLine({ outcomes, refused }),
    parent === undefined ? '' : labeled('runs', parent),
  ];
  io.out(`${blocks.filter((block) => block !== '').join('\n\n')}\n`);
}

/** Only on a terminal: the command is of no use in a CI log. */
function sayHowToOpen(run: FinishedRun | undefined, io: Io): void {
  if (run === undefined || !io.outIsTty) return;
  const command = commandText(['chaos', 'open', shortPath(run.directory, io.cwd)]);
  io.out(`${labeled('open', command)}\n`);
}

/** Of each scenario that ran several times. */
function tablesOf(finished: readonly FinishedRun[], parent: string): readonly RunTable[] {
  return [...groupBy(finished, ({ report }) => report.run.scenario).values()]
    .filter((group) => group.length > 1)
    .map((group) => tableOfRuns(group, parent));
}

function tableOfRuns(runs: readonly FinishedRun[], parent: string): RunTable {
  const links = runs.map(({ directory }) => relative(parent, join(directory, 'report.html')));
  return tableOf(
    runs.map(({ report }) => report),
    links,
  );
}

/** The runs of a scenario side by side, beside their directories; a scenario that ran once has no table. */
function writeTables(parent: string, tables: readonly RunTable[]): void {
  const style = pageAssets()?.style ?? '';
  for (const one of tables) {
    const [json, md, html] = tableFiles(one.scenario);
    writeFileSync(join(parent, json), jsonText(one));
    writeFileSync(join(parent, md), tableMarkdown(one));
    writeFileSync(join(parent, html), tableHtml(one, style));
  }
}
