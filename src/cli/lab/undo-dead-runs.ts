import { join } from 'node:path';
import { isRunActive, type ActiveRun } from '../../lab/undo/active-runs.ts';
import { readRemainingSteps } from '../../lab/undo/replay-journal.ts';
import { UNDO_JOURNAL_FILE, cleanUpAbandonedRun } from '../../lab/undo/clean-up-abandoned.ts';
import type { Io } from '../io.ts';
import { openUndoRegistry } from '../../orchestration/runner/directory/run-directory.ts';

/** A run whose process has died, with the path of its entry in the undo registry. */
interface DeadRun {
  readonly file: string;
  readonly run: ActiveRun;
}

/**
 * Returns the runs that changed the host outside a sandbox and whose process has died, so their changes may still need
 * undoing.
 */
export function findDeadRuns(io: Io): readonly DeadRun[] {
  return openUndoRegistry(io.env)
    .list()
    .filter(({ run }) => !isRunActive(run));
}

/** Describes the actions that `undoDeadRun` would perform, one per line. */
export function describePendingUndo({ run: { runDirectory } }: DeadRun): readonly string[] {
  const steps = readRemainingSteps(join(runDirectory, UNDO_JOURNAL_FILE));
  if (steps.length === 0) return [`would unregister the run in ${runDirectory}: nothing to undo`];
  return steps.map(({ about, owner }) => `would undo for ${runDirectory} (${owner}): ${about}`);
}

/** Executes the undo actions in a run's journal and prints each one. Returns the failures. */
export async function undoDeadRun({ file, run }: DeadRun, io: Io): Promise<readonly string[]> {
  const { runDirectory } = run;
  const { undone, failures } = await cleanUpAbandonedRun(file, run, 'cleanup');
  for (const text of undone) io.out(`undone for ${runDirectory}: ${text}\n`);
  for (const text of failures) io.err(`could not undo for ${runDirectory}: ${text}\n`);
  if (undone.length + failures.length === 0) {
    io.out(`unregistered the run in ${runDirectory}: nothing to undo\n`);
  }
  return failures;
}
