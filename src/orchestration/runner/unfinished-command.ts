// A command that fails before its first run, or that is killed, leaves no result. The previous batch would then look
// like its result, so each command leaves a marker file until it has recorded its own batch.
import { appendFileSync, closeSync, openSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { attempt, catchError } from '../../base/errors/catch-error.ts';
import { isLocked, trySharedLock } from '../../base/linux/fs/file-lock.ts';
import { readOrDefault } from '../../base/linux/fs/read-or-default.ts';
import { toFileError } from '../../base/linux/fs/file-error.ts';
import { writeFileWithPathInError } from '../../base/linux/fs/full-disk.ts';
import { withdrawDashboard } from './history/dashboard-file.ts';
import { withUnrecordedCommand } from '../../results/history/dashboard-html.ts';
import type { UnrecordedCommands } from '../../results/history/latest-results.ts';
import { setUnfinishedMetric } from './history/write-metrics.ts';
import { replaceFile } from '../../base/linux/fs/replace-file.ts';

/** It has a line with the start time of each command. A command locks it while it runs. */
const MARKER_FILE = '.unfinished-command';
const OTHER_OUTPUT_FILE = '.last-output';

/** The open markers of this command, by their directories. */
const markerFds = new Map<string, number>();

/** Does nothing if this command has already left a marker in this directory. */
export function markCommandUnfinished(root: string): void {
  if (markerFds.has(resolve(root))) return;
  const startedAt = new Date().toISOString();
  const path = join(root, MARKER_FILE);
  try {
    readOrDefault(undefined, () => {
      const fd = openSync(path, 'a');
      markerFds.set(resolve(root), fd);
      trySharedLock(fd);
      appendFileSync(fd, `\n${startedAt}`);
    });
  } catch (cause) {
    const error = toFileError(cause, { operation: 'write', path }) ?? cause;
    withdrawDashboard(root, error);
    throw error;
  }
  showUnrecordedCommand(root, startedAt);
}

/** Ends the locks of this command on its markers. */
export function releaseMarker(): void {
  for (const fd of markerFds.values()) closeSync(fd);
  markerFds.clear();
}

/** Leaves the marks in the dashboard and the metrics, for a caller that writes both again. */
export function removeMarker(root: string): void {
  releaseMarker();
  rmSync(join(root, MARKER_FILE), { force: true });
}

export function markCommandFinished(root: string): void {
  removeMarker(root);
  showUnrecordedCommand(root, undefined);
}

/** Updates the metrics and the dashboard in place, so that they are right even if the command is killed. */
function showUnrecordedCommand(root: string, startedAt: string | undefined): void {
  setUnfinishedMetric(root, startedAt !== undefined);
  // The command reports a failure to write the dashboard when it ends.
  attempt(() => {
    const path = join(root, 'index.html');
    const html = readFileSync(path, 'utf8');
    const updated = withUnrecordedCommand(html, startedAt);
    if (updated !== html) replaceFile(path, updated);
  });
}

export function readUnrecordedCommands(root: string): UnrecordedCommands | undefined {
  const path = join(root, MARKER_FILE);
  return readOrDefault(undefined, () => {
    const times = readFileSync(path, 'utf8').match(/^\d{4}-[\d:.T-]+Z$/gmu) ?? [];
    // On a full disk, the file stays empty.
    const since = times[0] ?? statSync(path).mtime.toISOString();
    return { since, lastStartedAt: times.at(-1) ?? since, isRunning: isLocked(path) };
  });
}

/**
 * Records in reports/ that the last command writes to another directory, or with `undefined`, that it writes to reports/.
 * A retry would otherwise read the results of an earlier command.
 */
export function markOtherOutput(reports: string, out: string | undefined): void {
  const path = join(reports, OTHER_OUTPUT_FILE);
  const update = (): void => (out === undefined ? rmSync(path, { force: true }) : writeFileWithPathInError(path, out));
  // A read-only working directory is a common reason to use `--out`.
  catchError('EROFS', () => readOrDefault(undefined, update));
}

export function findOtherOutput(reports: string): string | undefined {
  return readOrDefault(undefined, () => readFileSync(join(reports, OTHER_OUTPUT_FILE), 'utf8'));
}

/** Returns a message if the last command that was to write to this directory of runs has recorded no results. */
export function describeUnfinishedCommand(root: string): string | undefined {
  const startedAt = readUnrecordedCommands(root)?.lastStartedAt;
  if (startedAt === undefined) return undefined;
  return `the last chaos run or merge (${startedAt}) has recorded no results: it could not start, was killed, or is still running. Repeat it, or wait for it`;
}
