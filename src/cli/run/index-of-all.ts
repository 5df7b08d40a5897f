import { join, relative, resolve } from 'node:path';
import { messageOf } from '../../errors.ts';
import type { NotRun } from '../../history/page-data.ts';
import { exists } from '../../host/absent.ts';
import { fileError } from '../../host/file-error.ts';
import { makeDirectory } from '../../host/make-directory.ts';
import { HISTORY_FILE, readHistoryLines } from '../../runner/history-file.ts';
import { addDashboardLink } from '../../runner/link-dashboard.ts';
import { shortPath } from '../../runner/run-directory.ts';
import { writeIndex } from '../../runner/write-index.ts';
import type { Io } from '../io.ts';
import { variantOf } from './junit-of-all.ts';
import { reasonOf } from './not-run.ts';
import type { RunSettings } from './run-settings.ts';
import type { Told } from './outcome-lines.ts';

/** Where runs go that nobody has given another place. */
const REPORTS = 'reports';

/**
 * The page of all runs, as it is after these. What keeps it from being written is said, and says nothing about the runs.
 * @returns its path, as short as it can be said; undefined: there is none
 */
export function indexOfAll(told: Told, settings: RunSettings, io: Io): string | undefined {
  const isLoop = told.outcomes.length > 1;
  const hasRun = told.outcomes.some(({ finished }) => finished !== undefined);
  const wasStopped = !hasRun && told.outcomes.some(({ said = '' }) => said === '');
  // A typing error in a single new scenario is not recorded, nor is a command that was stopped at once. But if a scenario has
  // run before, its old result must not count as the latest.
  const isNight = told.outcomes.length + told.refused.length > 1 && !wasStopped;
  const requested = notRunOf(told);
  const notRun =
    isNight || hasRunBefore(requested, topOf(settings.out, true, io.cwd)) ? requested : [];
  if (!hasRun && notRun.length === 0) return undefined;
  const index = indexAt(
    { out: settings.out, isLoop: isLoop || (!hasRun && hasHistory(settings, io)) },
    notRun,
    io,
  );
  // The first reports in a directory are written before its dashboard exists.
  for (const { finished } of told.outcomes) {
    if (index !== undefined && finished !== undefined) addDashboardLink(finished.directory);
  }
  return index;
}

function hasRunBefore(notRun: readonly NotRun[], top: string | undefined): boolean {
  if (notRun.length === 0 || top === undefined) return false;
  return [...readHistoryLines(top).runs.values()].some(({ run }) =>
    notRun.some(({ scenario, file }) => run.scenario === scenario || run.file === file),
  );
}

/** Whether `--out` is a directory of runs from an earlier command. */
function hasHistory({ out }: RunSettings, io: Io): boolean {
  return out !== undefined && exists(resolve(io.cwd, out, HISTORY_FILE));
}

interface Place {
  /** `--out` */
  readonly out: string | undefined;
  /** several runs: they are in it, and it is none itself */
  readonly isLoop: boolean;
}

/** The same for runs of any command. */
export function indexAt(place: Place, notRun: readonly NotRun[], io: Io): string | undefined {
  const top = topOf(place.out, place.isLoop, io.cwd);
  if (top === undefined) return undefined;
  try {
    makeDirectory(top);
    const path = writeIndex(top, notRun);
    return path === undefined ? undefined : shortPath(path, io.cwd);
  } catch (error) {
    const why = messageOf(
      fileError(error, { does: 'write', path: join(top, 'index.html') }) ?? error,
    );
    io.err(`the dashboard was not updated: ${why}\n`);
    return undefined;
  }
}

/** One run that was given a place of its own is nobody's neighbour. */
export function topOf(out: string | undefined, isLoop: boolean, cwd: string): string | undefined {
  const reports = join(cwd, REPORTS);
  if (out === undefined) return reports;
  const place = resolve(cwd, out);
  const below = relative(reports, place);
  if (below !== '' && !below.startsWith('..')) return reports;
  return isLoop ? place : undefined;
}

function notRunOf({ outcomes, refused }: Told): readonly NotRun[] {
  const ran = outcomes.flatMap(({ finished }) => finished?.report.run.invokedAt ?? []);
  const invokedAt = ran[0] ?? new Date().toISOString();
  return [
    ...refused.map(({ scenario, file, said }) => {
      return { scenario, file, variant: [], seed: null, invokedAt, reason: reasonOf(said) };
    }),
    ...outcomes.flatMap(({ cell, finished, note, said = '' }) => {
      if (finished !== undefined) return [];
      const { name: scenario, file, seed } = cell.inputs.plan;
      const reason = said === '' ? note : reasonOf(said);
      return [{ scenario, file, variant: variantOf(cell), seed, invokedAt, reason }];
    }),
  ];
}
