import { createBatchDirectory, removeIfEmpty } from '../../../runner/run-directory.ts';
import type { Io } from '../../io.ts';
import { ProcessSignals } from '../../process-signals.ts';
import { reportBatch } from '../output/report-batch.ts';
import { removeStaleJunit } from '../output/report-outcomes.ts';
import type { RunSettings } from '../run-settings.ts';
import { executeRuns, type OrderedRuns } from './execute-runs.ts';
import type { RejectedScenario } from './rejected-scenario.ts';

export interface CommandBatch extends OrderedRuns {
  readonly rejected: readonly RejectedScenario[];
  /** Called with the parent of the run directories before the first run starts, if there are several runs. */
  readonly onStart?: (batchDirectory: string) => void;
}

/** Executes the runs of a command, and prints and writes their combined results. Returns the exit code. */
export async function runBatch(batch: CommandBatch, settings: RunSettings, io: Io): Promise<number> {
  const { runs, rejected } = batch;
  const { out } = settings;
  using interrupts = new ProcessSignals();
  if (runs.length === 1 && out !== undefined) removeStaleJunit(out);
  const batchDirectory = runs.length > 1 ? createBatchDirectory(out) : undefined;
  try {
    if (batchDirectory !== undefined) batch.onStart?.(batchDirectory);
    const outcomes = await executeRuns(batch, { settings, io, interrupts, batchDirectory });
    return reportBatch({ outcomes, rejected, batchDirectory }, settings, io);
  } finally {
    if (batchDirectory !== undefined && out === undefined) removeIfEmpty(batchDirectory);
  }
}
