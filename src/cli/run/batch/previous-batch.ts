import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { toSafeJson } from '../../../errors/chaos-error.ts';
import { exists, readOrDefault } from '../../../linux/fs/read-or-default.ts';
import { isDiskFull } from '../../../linux/fs/full-disk.ts';
import { removeTree } from '../../../linux/fs/remove-tree.ts';
import type { RunResult } from '../../../check/result.ts';
import type { RunFile } from '../../../events/run-file.ts';
import { isRunDirectory } from '../../../runner/bound/bound-entries.ts';
import { evaluateRunDirectory, writeReports } from '../../../runner/evaluate-run-directory.ts';
import {
  openUndoRegistry,
  isRunDirectoryLocked,
  readRunFile,
  removeIfEmpty,
  UNFINISHED_BATCH_MARKER,
} from '../../../runner/run-directory.ts';
import type { FinishedRun, RunSetup } from '../../../runner/run.ts';
import { matchesPlan } from '../../../runner/fill-run-directory.ts';
import { readTextFile } from '../../../linux/fs/text-file.ts';
import type { Io } from '../../io.ts';
import type { PlannedRun } from '../../../runner/read/planned-runs.ts';
import { createCaller } from '../../process-signals.ts';
import { toRunRequest, type PlannedRunContext } from './run-with-retries.ts';
import { tableFileNames } from '../output/table-files.ts';

/** Beside the runs of a loop: those of the one before, until this one is complete. */
const PREVIOUS_DIRECTORY = 'previous';

type ResumeContext = Pick<PlannedRunContext, 'settings' | 'runner' | 'io' | 'interrupts'>;

/** The run is done and its loop is not: what goes on with the loop may take it. */
export function markAsResumable({
  directory,
  result,
  bug,
  writeError: unwritten,
}: FinishedRun): void {
  if (!ranToCompletion(result) || bug !== null || unwritten !== undefined) return;
  try {
    writeFileSync(join(directory, UNFINISHED_BATCH_MARKER), '');
  } catch (error) {
    // without its mark it runs again
    if (!isDiskFull(error)) throw error;
  }
}

/** What came of it is the scenario's, and not that of somebody who ended it. */
function ranToCompletion({ endReason }: RunResult): boolean {
  return endReason === 'completed' || endReason === 'never-ready';
}

/**
 * The run that an interrupted loop has left for a cell. It stands for a new one only when that would be the same: made of the
 * same plan and files, by the same build, on the same kernel and images. What nobody can tell, as of a lab that runs
 * already or of images in the machine's Docker, is another.
 */
export async function findResumableRun(
  plannedRun: PlannedRun,
  directory: string,
  context: ResumeContext,
): Promise<FinishedRun | undefined> {
  if (!exists(join(directory, UNFINISHED_BATCH_MARKER)) || !isRunDirectory(directory))
    return undefined;
  const run = readRunFile(directory);
  const isSame =
    run.scenarioText === plannedRun.inputs.scenario.text &&
    run.labText === plannedRun.inputs.labText &&
    matchesPlan(directory, run, plannedRun.inputs.plan) &&
    run.noFaults === context.settings['no-faults'] &&
    (await usesSameComponents(run, plannedRun, context));
  if (!isSame) return undefined;
  const evaluated = evaluateRunDirectory(directory);
  const { report, result } = evaluated;
  if (!ranToCompletion(result)) return undefined;
  // what this build says of it is what its reports say
  const reportPath = join(directory, 'report.json');
  if (!exists(reportPath) || readTextFile(reportPath) !== toSafeJson(report)) {
    writeReports(directory, evaluated);
  }
  return { directory, report, result, bug: null };
}

async function usesSameComponents(
  run: RunFile,
  plannedRun: PlannedRun,
  context: ResumeContext,
): Promise<boolean> {
  const { settings, runner, io, interrupts } = context;
  const current = await runner.resolveSetup?.(
    toRunRequest(plannedRun, settings),
    createCaller(io, interrupts),
  );
  if (current === undefined || current.driver === 'attach' || current.docker?.place === 'host')
    return false;
  const parts = ({ driver, kernel, clock, docker, build, versions }: RunSetup): unknown =>
    Object.entries({ driver, kernel, clock, docker: docker?.place, build, versions });
  return isDeepStrictEqual(parts(current), parts(run));
}

/**
 * Runs of an earlier loop make place for those of `cells`, and are kept until these are complete. Where a new run does not come to
 * be, nothing of an old one is in its place. Gives where they are; undefined: there were none.
 */
export function movePreviousBatch(
  plannedRuns: readonly PlannedRun[],
  parent: string,
  io: Io,
): string | undefined {
  const activeDirectories = openUndoRegistry(io.env)
    .list()
    .map(({ run }) => run.runDirectory);
  let previousDirectory: string | undefined;
  for (const plannedRun of plannedRuns) {
    const directory = resolve(io.cwd, parent, plannedRun.name);
    // who is writing there, or has something to undo there, is told so when the cell's turn comes
    if (
      !isRunDirectory(directory) ||
      activeDirectories.includes(directory) ||
      isRunDirectoryLocked(directory)
    )
      continue;
    const to = previousPath(directory);
    if (exists(to)) {
      // one that was cut short: the whole one is there already
      const isIncomplete = !exists(join(directory, UNFINISHED_BATCH_MARKER));
      if (isIncomplete || !isRunDirectory(to)) continue;
    }
    if (tryMove(directory, to)) previousDirectory = dirname(to);
  }
  for (const plannedRun of plannedRuns) {
    for (const name of tableFileNames(plannedRun.inputs.plan.name)) {
      const to = join(parent, PREVIOUS_DIRECTORY, name);
      if (previousDirectory !== undefined && !exists(to))
        readOrDefault(false, () => renameSync(join(parent, name), to));
      else rmSync(join(parent, name), { force: true });
    }
  }
  return previousDirectory;
}

function previousPath(directory: string): string {
  return join(dirname(directory), PREVIOUS_DIRECTORY, basename(directory));
}

/** Directories of a read-only layer, those that are mounted and those of other users stay where they are. */
const UNMOVABLE_ERRORS: readonly unknown[] = ['EXDEV', 'EBUSY', 'EACCES', 'EPERM'];

function tryMove(directory: string, to: string): boolean {
  try {
    // who collects junit.xml of everything below would take it for one of now; `chaos report` makes it again
    rmSync(join(directory, 'junit.xml'), { force: true });
    mkdirSync(dirname(to), { recursive: true });
    removeTree(to);
    renameSync(directory, to);
    return true;
  } catch (error) {
    if (!UNMOVABLE_ERRORS.includes((error as NodeJS.ErrnoException).code)) throw error;
    return false;
  }
}

/** A loop has come to its end: the next one begins anew, and what its whole runs replace goes. */
export function finishBatch(runs: readonly FinishedRun[]): void {
  for (const { directory, result, report } of runs) {
    rmSync(join(directory, UNFINISHED_BATCH_MARKER), { force: true });
    const previous = previousPath(resolve(directory));
    if (!ranToCompletion(result) || !isRunDirectory(previous)) continue;
    removeTree(previous);
    for (const name of tableFileNames(report.run.scenario)) {
      rmSync(join(dirname(previous), name), { force: true });
    }
    removeIfEmpty(dirname(previous));
  }
}
