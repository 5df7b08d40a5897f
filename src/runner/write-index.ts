import { closeSync, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../errors.ts';
import { indexHtml } from '../history/index-html.ts';
import type { NotRun } from '../history/page-data.ts';
import { ifThere } from '../host/absent.ts';
import {
  appendLines,
  keyOf,
  lineOfNotRun,
  linesOfRun,
  lockHistory,
  replaceFile,
  replaceLines,
  type RunLine,
} from './history-file.ts';
import { pageAssets } from './judge.ts';
import { liveHistory } from './live-history.ts';
import { findHistory, type FoundHistory } from './read-history.ts';
import { writeMetrics } from './write-metrics.ts';

export const INDEX_FILE = 'index.html';

/**
 * The page of all runs in a directory, as they are now.
 * @param notRun what the command that asks for it could not run: no directory says so
 * @returns its path; undefined: run from the sources there is no page
 * @throws ChaosError 'usage' where somebody else's page is in its place
 */
export function writeIndex(directory: string, notRun: readonly NotRun[] = []): string | undefined {
  const path = join(directory, INDEX_FILE);
  refuseOthers(path);
  using _lock = lockHistory(directory);
  const found = findHistory(directory);
  updateLines(directory, found, notRun);
  const data = { ...liveHistory(found), notRun: [...(found.data.notRun ?? []), ...notRun] };
  writeMetrics(directory, data);
  const assets = pageAssets('history');
  if (assets === undefined) return undefined;
  replaceFile(path, indexHtml(data, assets));
  return path;
}

/**
 * Before runs are removed to make room: their figures stay in the trends, without a link.
 * @param runs directories as entries of `readHistory(directory)` have them
 */
export function keepFigures(directory: string, runs: readonly string[]): void {
  using _lock = lockHistory(directory);
  const { lines, written } = findHistory(directory);
  const kinds = new Set(written.kinds);
  const removed = lines.filter(({ run }) => run.isGone !== true && runs.includes(run.directory));
  appendLines(
    directory,
    removed.flatMap((line) => linesOfRun({ ...line, isKept: true }, kinds)),
  );
}

/** New runs are added; the file is written anew where much of it is out of date. */
function updateLines(
  directory: string,
  { lines, written }: FoundHistory,
  notRun: readonly NotRun[],
): void {
  const added = lines.filter((line) => !isWritten(line, written.runs.get(keyOf(line.run))));
  const more = notRun.map(lineOfNotRun);
  const live = lines.length + written.notRun.length + written.others.length;
  const isMostlyOld = written.count + added.length > 3 * live + 20;
  const keys = new Set(lines.map(({ run }) => keyOf(run)));
  const hasGone = [...written.runs.keys()].some((key) => !keys.has(key));
  if (!isMostlyOld && !hasGone) {
    const kinds = new Set(written.kinds);
    appendLines(directory, [...added.flatMap((line) => linesOfRun(line, kinds)), ...more]);
    return;
  }
  const kept = written.notRun.map(lineOfNotRun);
  const kinds = new Set<string>();
  const others = written.others.map((line) => `${line}\n`);
  replaceLines(directory, [
    ...others,
    ...kept,
    ...lines.flatMap((line) => linesOfRun(line, kinds)),
    ...more,
  ]);
}

function isWritten(line: RunLine, before: RunLine | undefined): boolean {
  if (before === undefined || before.stamp !== line.stamp) return false;
  return before.isKept === line.isKept && before.run.isGone === line.run.isGone;
}

/** Where the user has said `--out .`, there may be a site. */
function refuseOthers(path: string): void {
  const start = ifThere(undefined, () => startOf(path));
  if (start === undefined || start === '' || start.includes('content="chaos"')) return;
  throw new ChaosError('usage', `${path} was not created by chaos, so it was left unchanged`, {
    hint: 'to get a dashboard, choose another directory with --out',
  });
}

function startOf(path: string): string {
  const file = openSync(path, 'r');
  try {
    const start = Buffer.alloc(2048);
    return start.toString('utf8', 0, readSync(file, start));
  } finally {
    closeSync(file);
  }
}
