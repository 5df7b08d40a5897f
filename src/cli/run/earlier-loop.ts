import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { jsonText } from '../../errors.ts';
import { exists, ifThere } from '../../host/absent.ts';
import { isFull } from '../../host/full-disk.ts';
import { removeTree } from '../../host/remove-tree.ts';
import type { RunResult } from '../../check/result.ts';
import type { RunFile } from '../../record/run-file.ts';
import { isRunDirectory } from '../../runner/bound/bound-entries.ts';
import { judge, writeReports } from '../../runner/judge.ts';
import {
  actingRuns,
  isWrittenTo,
  readRunFile,
  removeIfEmpty,
  UNFINISHED_LOOP,
} from '../../runner/run-directory.ts';
import type { FinishedRun, RunParts } from '../../runner/run.ts';
import { isRunOf } from '../../runner/fill-run-directory.ts';
import { readTextFile } from '../../host/text-file.ts';
import type { Io } from '../io.ts';
import type { Cell } from '../../runner/read/cells.ts';
import { callerOf } from '../process-signals.ts';
import { askedOf, type CellContext } from './run-cell.ts';
import { tableFiles } from './table-files.ts';

/** Beside the runs of a loop: those of the one before, until this one is complete. */
const PREVIOUS = 'previous';

type Context = Pick<CellContext, 'settings' | 'runner' | 'io' | 'interrupts'>;

/** The run is done and its loop is not: what goes on with the loop may take it. */
export function markOfUnfinishedLoop({ directory, result, bug, unwritten }: FinishedRun): void {
  if (!isWhole(result) || bug !== null || unwritten !== undefined) return;
  try {
    writeFileSync(join(directory, UNFINISHED_LOOP), '');
  } catch (error) {
    // without its mark it runs again
    if (!isFull(error)) throw error;
  }
}

/** What came of it is the scenario's, and not that of somebody who ended it. */
function isWhole({ endReason }: RunResult): boolean {
  return endReason === 'completed' || endReason === 'never-ready';
}

/**
 * The run that an interrupted loop has left for a cell. It stands for a new one only when that would be the same: made of the
 * same plan and files, by the same build, on the same kernel and images. What nobody can tell, as of a lab that runs
 * already or of images in the machine's Docker, is another.
 */
export async function finishedEarlier(
  cell: Cell,
  directory: string,
  context: Context,
): Promise<FinishedRun | undefined> {
  if (!exists(join(directory, UNFINISHED_LOOP)) || !isRunDirectory(directory)) return undefined;
  const run = readRunFile(directory);
  const isSame =
    run.scenarioText === cell.inputs.scenario.text &&
    run.labText === cell.inputs.labText &&
    isRunOf(directory, run, cell.inputs.plan) &&
    run.noFaults === context.settings['no-faults'] &&
    (await isMadeOfTheSame(run, cell, context));
  if (!isSame) return undefined;
  const judged = judge(directory);
  const { report, result } = judged;
  if (!isWhole(result)) return undefined;
  // what this build says of it is what its reports say
  const written = join(directory, 'report.json');
  if (!exists(written) || readTextFile(written) !== jsonText(report)) {
    writeReports(directory, judged);
  }
  return { directory, report, result, bug: null };
}

async function isMadeOfTheSame(run: RunFile, cell: Cell, context: Context): Promise<boolean> {
  const { settings, runner, io, interrupts } = context;
  const now = await runner.chooseParts?.(askedOf(cell, settings), callerOf(io, interrupts));
  if (now === undefined || now.driver === 'attach' || now.docker?.place === 'host') return false;
  const parts = ({ driver, kernel, clock, docker, build, versions }: RunParts): unknown =>
    Object.entries({ driver, kernel, clock, docker: docker?.place, build, versions });
  return isDeepStrictEqual(parts(now), parts(run));
}

/**
 * Runs of an earlier loop make place for those of `cells`, and are kept until these are complete. Where a new run does not come to
 * be, nothing of an old one is in its place. Gives where they are; undefined: there were none.
 */
export function setAside(cells: readonly Cell[], parent: string, io: Io): string | undefined {
  const acting = actingRuns(io.env)
    .list()
    .map(({ run }) => run.runDirectory);
  let aside: string | undefined;
  for (const cell of cells) {
    const directory = resolve(io.cwd, parent, cell.name);
    // who is writing there, or has something to undo there, is told so when the cell's turn comes
    if (!isRunDirectory(directory) || acting.includes(directory) || isWrittenTo(directory))
      continue;
    const to = previousOf(directory);
    if (exists(to)) {
      // one that was cut short: the whole one is there already
      const isCutShort = !exists(join(directory, UNFINISHED_LOOP));
      if (isCutShort || !isRunDirectory(to)) continue;
    }
    if (move(directory, to)) aside = dirname(to);
  }
  for (const cell of cells) {
    for (const name of tableFiles(cell.inputs.plan.name)) {
      const to = join(parent, PREVIOUS, name);
      if (aside !== undefined && !exists(to))
        ifThere(false, () => renameSync(join(parent, name), to));
      else rmSync(join(parent, name), { force: true });
    }
  }
  return aside;
}

function previousOf(directory: string): string {
  return join(dirname(directory), PREVIOUS, basename(directory));
}

/** Directories of a read-only layer, those that are mounted and those of other users stay where they are. */
const UNMOVABLE: readonly unknown[] = ['EXDEV', 'EBUSY', 'EACCES', 'EPERM'];

function move(directory: string, to: string): boolean {
  try {
    // who collects junit.xml of everything below would take it for one of now; `chaos report` makes it again
    rmSync(join(directory, 'junit.xml'), { force: true });
    mkdirSync(dirname(to), { recursive: true });
    removeTree(to);
    renameSync(directory, to);
    return true;
  } catch (error) {
    if (!UNMOVABLE.includes((error as NodeJS.ErrnoException).code)) throw error;
    return false;
  }
}

/** A loop has come to its end: the next one begins anew, and what its whole runs replace goes. */
export function finishLoop(runs: readonly FinishedRun[]): void {
  for (const { directory, result, report } of runs) {
    rmSync(join(directory, UNFINISHED_LOOP), { force: true });
    const previous = previousOf(resolve(directory));
    if (!isWhole(result) || !isRunDirectory(previous)) continue;
    removeTree(previous);
    for (const name of tableFiles(report.run.scenario)) {
      rmSync(join(dirname(previous), name), { force: true });
    }
    removeIfEmpty(dirname(previous));
  }
}
