import { join, relative, resolve } from 'node:path';
import { errorMessage } from '../../../errors/chaos-error.ts';
import type { NotRun } from '../../../history/history-data.ts';
import { exists } from '../../../linux/fs/read-or-default.ts';
import { toFileError } from '../../../linux/fs/file-error.ts';
import { makeDirectory } from '../../../linux/fs/make-directory.ts';
import { HISTORY_FILE, readHistoryLines } from '../../../runner/history-file.ts';
import { addDashboardLink } from '../../../runner/link-dashboard.ts';
import { shortenPath } from '../../../runner/run-directory.ts';
import { writeDashboard } from '../../../runner/write-dashboard.ts';
import type { Io } from '../../io.ts';
import { formatAssignments } from './batch-junit.ts';
import { firstErrorLine } from '../batch/rejected-scenario.ts';
import type { RunSettings } from '../run-settings.ts';
import type { BatchResults } from './format-outcomes.ts';

/** Where runs go that nobody has given another place. */
const DEFAULT_REPORTS_DIRECTORY = 'reports';

/**
 * The page of all runs, as it is after these. What keeps it from being written is said, and says nothing about the runs.
 * @returns its path, as short as it can be said; undefined: there is none
 */
export function updateDashboardAfterBatch(
  results: BatchResults,
  settings: RunSettings,
  io: Io,
): string | undefined {
  const isBatch = results.outcomes.length > 1;
  const hasRun = results.outcomes.some(({ finished }) => finished !== undefined);
  const wasStopped =
    !hasRun && results.outcomes.some(({ said: errorOutput = '' }) => errorOutput === '');
  // A typing error in a single new scenario is not recorded, nor is a command that was stopped at once. But if a scenario has
  // run before, its old result must not count as the latest.
  const hasSeveralEntries = results.outcomes.length + results.rejected.length > 1 && !wasStopped;
  const requested = listNotRun(results);
  const notRun =
    hasSeveralEntries || hasRunBefore(requested, findReportsRoot(settings.out, true, io.cwd))
      ? requested
      : [];
  if (!hasRun && notRun.length === 0) return undefined;
  const index = updateDashboard(
    { out: settings.out, isBatch: isBatch || (!hasRun && hasHistory(settings, io)) },
    notRun,
    io,
  );
  // The first reports in a directory are written before its dashboard exists.
  for (const { finished } of results.outcomes) {
    if (index !== undefined && finished !== undefined) addDashboardLink(finished.directory);
  }
  return index;
}

function hasRunBefore(notRun: readonly NotRun[], root: string | undefined): boolean {
  if (notRun.length === 0 || root === undefined) return false;
  return [...readHistoryLines(root).runs.values()].some(({ run }) =>
    notRun.some(({ scenario, file }) => run.scenario === scenario || run.file === file),
  );
}

/** Whether `--out` is a directory of runs from an earlier command. */
function hasHistory({ out }: RunSettings, io: Io): boolean {
  return out !== undefined && exists(resolve(io.cwd, out, HISTORY_FILE));
}

interface OutputLocation {
  /** `--out` */
  readonly out: string | undefined;
  /** several runs: they are in it, and it is none itself */
  readonly isBatch: boolean;
}

/** The same for runs of any command. */
export function updateDashboard(
  location: OutputLocation,
  notRun: readonly NotRun[],
  io: Io,
): string | undefined {
  const root = findReportsRoot(location.out, location.isBatch, io.cwd);
  if (root === undefined) return undefined;
  try {
    makeDirectory(root);
    const path = writeDashboard(root, notRun);
    return path === undefined ? undefined : shortenPath(path, io.cwd);
  } catch (error) {
    const reason = errorMessage(
      toFileError(error, { operation: 'write', path: join(root, 'index.html') }) ?? error,
    );
    io.err(`the dashboard was not updated: ${reason}\n`);
    return undefined;
  }
}

/** One run that was given a place of its own is nobody's neighbour. */
export function findReportsRoot(
  out: string | undefined,
  isBatch: boolean,
  cwd: string,
): string | undefined {
  const reports = join(cwd, DEFAULT_REPORTS_DIRECTORY);
  if (out === undefined) return reports;
  const outDirectory = resolve(cwd, out);
  const relativePath = relative(reports, outDirectory);
  if (relativePath !== '' && !relativePath.startsWith('..')) return reports;
  return isBatch ? outDirectory : undefined;
}

function listNotRun({ outcomes, rejected }: BatchResults): readonly NotRun[] {
  const invocationTimes = outcomes.flatMap(({ finished }) => finished?.report.run.invokedAt ?? []);
  const invokedAt = invocationTimes[0] ?? new Date().toISOString();
  return [
    ...rejected.map(({ scenario, file, said: errorOutput }) => {
      return {
        scenario,
        file,
        variant: [],
        seed: null,
        invokedAt,
        reason: firstErrorLine(errorOutput),
      };
    }),
    ...outcomes.flatMap(({ cell: plannedRun, finished, note, said: errorOutput = '' }) => {
      if (finished !== undefined) return [];
      const { name: scenario, file, seed } = plannedRun.inputs.plan;
      const reason = errorOutput === '' ? note : firstErrorLine(errorOutput);
      return [{ scenario, file, variant: formatAssignments(plannedRun), seed, invokedAt, reason }];
    }),
  ];
}
