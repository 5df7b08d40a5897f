import { ChaosError } from '../errors/chaos-error.ts';
import type { LabImages } from '../image/manifest.ts';
import type { RunFile } from '../events/run-file.ts';
import { readReplay } from '../runner/read/rerun-request.ts';
import { isRunDirectoryLocked } from '../runner/run-directory.ts';
import { readStoredHostEvents, findStoredRunChange } from '../runner/stored-run-changes.ts';

export interface ExportableRun {
  readonly run: RunFile;
  readonly images: LabImages;
  /** The SHA-256 of events.ndjson. */
  readonly digest: string;
}

/**
 * Reads a run, and verifies that a replay can repeat it. An archive of any other run would be misleading.
 * @throws ChaosError 'usage' with the reason
 */
export async function readExportableRun(directory: string): Promise<ExportableRun> {
  const run = readReplay(directory).repeats;
  const reject = (reason: string): ChaosError =>
    new ChaosError('usage', `cannot export ${directory}: ${reason}`, {
      hint: 'run the scenario again and export the new run. To share only the result, send report.html',
    });
  if (isRunDirectoryLocked(directory)) throw reject('the run is still in progress');
  const { images, sources } = run;
  if (images === undefined || sources === undefined) {
    throw reject('the run does not record its images and input files');
  }
  const records = readStoredHostEvents(directory);
  const digest = records.find((event) => event.type === 'ended')?.events;
  const wasStopped = records.some(({ type }) => ['interrupt', 'killed', 'stall'].includes(type));
  if (wasStopped || typeof digest !== 'string') {
    throw reject('the run was interrupted or killed, so it cannot be repeated');
  }
  const change = await findStoredRunChange(directory, run);
  if (change !== undefined) throw reject(change);
  return { run, images, digest };
}
