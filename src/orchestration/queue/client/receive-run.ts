import { join } from 'node:path';
import type { ExecutedRun, Execution } from '../../batch/executor.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { receiveRunRecords } from '../../remote/client/follow-run.ts';
import {
  acquireRunDirectory,
  formatDirectoryTimestamp,
  prepareRunDirectory,
  readRunFile,
  writeRunFile,
} from '../../runner/directory/run-directory.ts';
import { evaluateRunDirectory } from '../../runner/evaluate-run-directory.ts';
import { finishWithReports } from '../../runner/run.ts';
import { QUEUE_LIMITS } from '../protocol.ts';
import type { Delivery } from './submitter.ts';

/**
 * Unpacks the run directory that a worker has sent. The run is evaluated and its reports are written here, so that no
 * page or script from the queue is ever opened in a browser.
 */
export async function receiveRun(
  name: string,
  { worker, report, isBug }: Delivery,
  archive: Buffer,
  { directory: out, caller }: Execution,
): Promise<ExecutedRun> {
  using reserved = acquireRunDirectory(out, `${formatDirectoryTimestamp(new Date())}-${name}`, caller.environment);
  const directory = prepareRunDirectory(reserved.path);
  try {
    await receiveRunRecords([archive], directory, { extraFiles: ['run.json'], maxBytes: QUEUE_LIMITS.directoryBytes });
    writeRunFile(directory, readRunFile(directory));
    const evaluated = evaluateRunDirectory(directory, { isFinished: true });
    const { digest, run } = evaluated.report;
    if (digest !== report.digest || run.scenario !== report.run.scenario || run.seed !== report.run.seed) {
      throw new ChaosError('cannot-run-here', `the run directory from worker ${worker.name} does not match its result`);
    }
    const { result, ...finished } = finishWithReports(directory, evaluated);
    return { ...finished, evaluation: result, internalErrorLog: isBug ? join(directory, 'engine-output.log') : null };
  } catch (error) {
    prepareRunDirectory(directory);
    throw error;
  }
}
