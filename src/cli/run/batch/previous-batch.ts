import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { errorCode, toSafeJson } from '../../../errors/chaos-error.ts';
import { exists, readOrDefault } from '../../../linux/fs/read-or-default.ts';
import { isDiskFull } from '../../../linux/fs/full-disk.ts';
import { removeTree } from '../../../linux/fs/remove-tree.ts';
import type { RunResult } from '../../../check/result.ts';
import type { RunFile } from '../../../events/run-file.ts';
import { isRunDirectory } from '../../../runner/bound/bound-entries.ts';
import { evaluateRunDirectory, writeReports } from '../../../runner/evaluate-run-directory.ts';
import {
  isRunDirectoryLocked,
  readRunFile,
  removeIfEmpty,
  UNFINISHED_BATCH_MARKER,
  listPendingUndoDirectories,
} from '../../../runner/run-directory.ts';
import type { FinishedRun, RunSetup } from '../../../runner/run.ts';
import { matchesPlan } from '../../../runner/fill-run-directory.ts';
import { readTextFile } from '../../../linux/fs/text-file.ts';
import type { Io } from '../../io.ts';
import type { PlannedRun } from '../../../runner/read/planned-runs.ts';
import { createCaller } from '../../process-signals.ts';
import { toRunRequest, type PlannedRunContext } from './run-with-retries.ts';
import { tableFileNames } from '../output/table-files.ts';

/** The subdirectory that keeps the runs of the previous batch until the new batch is complete. */
const PREVIOUS_DIRECTORY = 'previous';

type ResumeContext = Pick<PlannedRunContext, 'settings' | 'runner' | 'io' | 'interrupts'>;

/** Marks a finished run in an unfinished batch, so that a resumed batch can reuse it. */
export function markAsResumable({ directory, result, internalErrorLog, writeError }: FinishedRun): void {
  if (!ranToCompletion(result) || internalErrorLog !== null || writeError !== undefined) return;
  try {
    writeFileSync(join(directory, UNFINISHED_BATCH_MARKER), '');
  } catch (error) {
    // Without the marker, the run is simply repeated.
    if (!isDiskFull(error)) throw error;
  }
}

/** Returns true if the run ended without an interrupt or a lab failure. */
function ranToCompletion({ endReason }: RunResult): boolean {
  return endReason === 'completed' || endReason === 'never-ready';
}

/**
 * Returns the finished run from an interrupted batch that can be reused for a planned run. The plan, files, build,
 * kernel and images must be the same. Runs on an existing lab or on the host's Docker daemon are never reused, because
 * their setup cannot be verified.
 */
export async function findResumableRun(
  plannedRun: PlannedRun,
  directory: string,
  context: ResumeContext,
): Promise<FinishedRun | undefined> {
  if (!exists(join(directory, UNFINISHED_BATCH_MARKER)) || !isRunDirectory(directory)) return undefined;
  const run = readRunFile(directory);
  const hasSameInputs =
    run.scenarioText === plannedRun.inputs.scenario.text &&
    run.labText === plannedRun.inputs.labText &&
    matchesPlan(directory, run, plannedRun.inputs.plan) &&
    run.noFaults === context.settings['no-faults'] &&
    (await usesSameComponents(run, plannedRun, context));
  if (!hasSameInputs) return undefined;
  const evaluated = evaluateRunDirectory(directory);
  const { report, result } = evaluated;
  if (!ranToCompletion(result)) return undefined;
  // Update the reports if this build evaluates the run differently.
  const reportPath = join(directory, 'report.json');
  if (!exists(reportPath) || readTextFile(reportPath) !== toSafeJson(report)) {
    writeReports(directory, evaluated);
  }
  return { directory, report, result, internalErrorLog: null };
}

async function usesSameComponents(run: RunFile, plannedRun: PlannedRun, context: ResumeContext): Promise<boolean> {
  const { settings, runner, io, interrupts } = context;
  const current = await runner.resolveSetup?.(toRunRequest(plannedRun, settings), createCaller(io, interrupts));
  if (current === undefined || current.driver === 'attach' || current.docker?.place === 'host') return false;
  const pickComponents = ({ driver, kernel, clock, docker, build, versions }: RunSetup): unknown =>
    Object.entries({ driver, kernel, clock, docker: docker?.place, build, versions });
  return isDeepStrictEqual(pickComponents(current), pickComponents(run));
}

/**
 * Moves the runs of an earlier batch into the `previous` subdirectory, where they stay until the new runs are complete.
 * This way, an old result cannot be mistaken for a new run that never started. Returns that subdirectory, or undefined
 * if nothing was moved.
 */
export function movePreviousBatch(
  plannedRuns: readonly PlannedRun[],
  batchDirectory: string,
  io: Io,
): string | undefined {
  const activeDirectories = listPendingUndoDirectories(io.env);
  let previousDirectory: string | undefined;
  for (const plannedRun of plannedRuns) {
    const directory = resolve(io.cwd, batchDirectory, plannedRun.name);
    // A directory that is in use or has pending undo actions causes an error later, when its run starts.
    if (!isRunDirectory(directory) || activeDirectories.includes(directory) || isRunDirectoryLocked(directory))
      continue;
    const destination = previousPath(directory);
    if (exists(destination)) {
      // Do not replace a complete previous run with an incomplete one.
      const isIncomplete = !exists(join(directory, UNFINISHED_BATCH_MARKER));
      if (isIncomplete || !isRunDirectory(destination)) continue;
    }
    if (tryMove(directory, destination)) previousDirectory = dirname(destination);
  }
  for (const name of plannedRuns.flatMap(({ inputs }) => tableFileNames(inputs.plan.name))) {
    const tableFile = join(batchDirectory, name);
    const destination = join(batchDirectory, PREVIOUS_DIRECTORY, name);
    if (previousDirectory === undefined || exists(destination)) rmSync(tableFile, { force: true });
    else readOrDefault(false, () => renameSync(tableFile, destination));
  }
  return previousDirectory;
}

function previousPath(directory: string): string {
  return join(dirname(directory), PREVIOUS_DIRECTORY, basename(directory));
}

/**
 * The error codes for a directory that cannot be moved: it is on a read-only overlay layer, is a mount point, or
 * belongs to another user. Such a directory stays in place.
 */
const UNMOVABLE_ERRORS: readonly unknown[] = ['EXDEV', 'EBUSY', 'EACCES', 'EPERM'];

function tryMove(directory: string, destination: string): boolean {
  try {
    // A CI job that collects all junit.xml files would treat this one as current. `chaos report` can regenerate it.
    rmSync(join(directory, 'junit.xml'), { force: true });
    mkdirSync(dirname(destination), { recursive: true });
    removeTree(destination);
    renameSync(directory, destination);
    return true;
  } catch (error) {
    if (!UNMOVABLE_ERRORS.includes(errorCode(error))) throw error;
    return false;
  }
}

/** Completes a batch. Removes the resume markers, and removes each previous run whose replacement has completed. */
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
