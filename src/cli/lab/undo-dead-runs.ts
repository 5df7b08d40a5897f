import { join } from 'node:path';
import { isActing, type ActingRun } from '../../undo/acting-runs.ts';
import { stepsLeftIn } from '../../undo/replay.ts';
import { JOURNAL, undoRun } from '../../undo/undo-run.ts';
import type { Io } from '../io.ts';
import { actingRuns } from '../../runner/run-directory.ts';

interface DeadRun {
  readonly file: string;
  readonly run: ActingRun;
}

/** Runs that acted outside a sandbox and of which nobody lives any more. */
export function deadRuns(io: Io): readonly DeadRun[] {
  return actingRuns(io.env)
    .list()
    .filter(({ run }) => !isActing(run));
}

/** What undoDeadRun would do, line by line. */
export function whatIsLeft({ run: { runDirectory } }: DeadRun): readonly string[] {
  const steps = stepsLeftIn(join(runDirectory, JOURNAL));
  if (steps.length === 0) return [`would unregister the run in ${runDirectory}: nothing to undo`];
  return steps.map(({ about, owner }) => `would undo for ${runDirectory} (${owner}): ${about}`);
}

/** Undo what its journal says, and tell it line by line. Gives what could not be undone. */
export async function undoDeadRun({ file, run }: DeadRun, io: Io): Promise<readonly string[]> {
  const { runDirectory } = run;
  const { undone, failures } = await undoRun(file, run, 'cleanup');
  for (const text of undone) io.out(`undone for ${runDirectory}: ${text}\n`);
  for (const text of failures) io.err(`could not undo for ${runDirectory}: ${text}\n`);
  if (undone.length + failures.length === 0) {
    io.out(`unregistered the run in ${runDirectory}: nothing to undo\n`);
  }
  return failures;
}
