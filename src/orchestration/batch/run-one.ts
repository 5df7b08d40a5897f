import assert from 'node:assert/strict';
import type { FinishedRun, RunRequest } from '../runner/run.ts';
import type { Batch, SubmitOptions } from './batch.ts';
import { createBatchRequest } from './request.ts';

/**
 * Submits a run to a batch without a directory, and returns it with all its files.
 * @throws the reason why the run has no result
 */
export async function runOne(batch: Batch, run: RunRequest, options: SubmitOptions): Promise<FinishedRun> {
  const result = await batch.submit(createBatchRequest(run, run.name), options);
  if (result.type !== 'finished') throw result.error;
  const { directory, report, evaluation, internalErrorLog, writeError } = result;
  assert(directory !== undefined && evaluation !== undefined);
  return { directory, report, result: evaluation, internalErrorLog, writeError };
}
