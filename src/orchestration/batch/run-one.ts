import assert from 'node:assert/strict';
import type { FinishedRun, RunRequest } from '../runner/run.ts';
import type { Batch, SubmitOptions } from './batch.ts';
import { createBatchRequest } from './request.ts';
import { distrustResult } from './decision/distrust.ts';

/**
 * Submits a run to a batch without a directory, and returns it with all its files. A distrusted pass is inconclusive.
 * @throws the reason why the run has no result
 */
export async function runOne(batch: Batch, run: RunRequest, options: SubmitOptions): Promise<FinishedRun> {
  const result = await batch.submit(createBatchRequest(run, run.name), options);
  if (result.type !== 'finished') throw result.error;
  const { directory, report, evaluation, internalErrorLog, writeError } = distrustResult(result);
  assert(directory !== undefined && evaluation !== undefined);
  return { directory, report, result: evaluation, internalErrorLog, writeError };
}
