import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { errorCode } from '../../../base/errors/chaos-error.ts';
import { readHostEvents } from '../../../results/check/log/read-log.ts';
import { readTextOrEmpty } from '../../../base/linux/fs/read-or-default.ts';
import type { RunFile } from '../../../experiment/run-file/run-file.ts';
import { findEventsFile, isCompressed } from '../directory/read-log-file.ts';
import { hashRunSources } from '../directory/run-sources.ts';
import type { HostEvent } from '../../../model/events/host-events.ts';

/**
 * Checks whether a stored run was modified after it ended. Describes the first part that differs from its recorded
 * checksum, or returns undefined.
 */
export async function findStoredRunChange(directory: string, run: RunFile): Promise<string | undefined> {
  if (await hasChangedLog(directory)) return 'its event log has changed';
  if (run.sources === undefined) return undefined;
  const current = hashRunSources(run, join(directory, 'lab'));
  if (current.files !== run.sources.files) return 'the files in its directory lab/ have changed';
  if (run.sources.executables !== undefined && current.executables !== run.sources.executables) {
    return 'the execute permissions in its directory lab/ have changed (zip files and CI artifacts drop them)';
  }
  if (current.plan !== run.sources.plan) return 'its run.json has changed, or another version of chaos wrote it';
  return undefined;
}

/** Reads host.ndjson. A missing file has no events. */
export function readStoredHostEvents(directory: string): readonly HostEvent[] {
  const text = readTextOrEmpty(join(directory, 'host.ndjson'));
  return readHostEvents(text).records;
}

/** Returns true if the event log differs from its recorded checksum, and false if the run recorded none. */
export async function hasChangedLog(directory: string): Promise<boolean> {
  const recordedChecksum = readStoredHostEvents(directory).find((event) => event.type === 'ended')?.events;
  return typeof recordedChecksum === 'string' && (await computeEventsChecksum(directory)) !== recordedChecksum;
}

/** Returns undefined for a missing log, and for a compressed log that is damaged. */
async function computeEventsChecksum(directory: string): Promise<string | undefined> {
  const path = findEventsFile(directory);
  if (path === undefined) return undefined;
  const hash = createHash('sha256');
  const file = createReadStream(path);
  try {
    await (isCompressed(path) ? pipeline(file, createGunzip(), hash) : pipeline(file, hash));
  } catch (error) {
    if (errorCode(error)?.startsWith('Z_') === true) return undefined;
    throw error;
  }
  return hash.digest('hex');
}
