import { closeSync, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { exists } from '../../../base/linux/fs/read-or-default.ts';
import { readTextFile } from '../../../base/linux/fs/text-file.ts';
import type { RunEvent } from '../../../model/events/events.ts';
import { LOG_TIMES_FILE, type LogTime } from '../../../model/events/log-times.ts';
import type { Masker } from '../../../experiment/secrets/masker.ts';
import {
  selectLogChunks,
  toDaemonPageLines,
  toLogChunks,
  type DaemonLogChunk,
} from '../../../results/report/sections/daemon-logs.ts';
import type { PageLine } from '../../../results/report/html/page-data.ts';
import type { Report } from '../../../results/report/report.ts';

const MAX_TIMES_FILE_BYTES = 256 * 2 ** 20;

/**
 * Reads a run's daemon log lines with their lab times, and masks the known secrets. Returns no lines for a run from a
 * version that did not record the times.
 */
export function readDaemonLines(
  directory: string,
  mask: Masker,
  events: readonly RunEvent[],
  report: Pick<Report, 'faults' | 'checks'>,
): readonly PageLine[] {
  const chunks = selectLogChunks(readLogChunks(directory, events), report);
  if (chunks.length === 0) return [];
  const descriptorsByLog = new Map<string, number | undefined>();
  const readChunk = ({ log, fromByte, toByte }: DaemonLogChunk): string => {
    const file = descriptorsByLog.getOrInsertComputed(log, () => openIfExists(join(directory, 'logs', log)));
    if (file === undefined) return '';
    const bytes = Buffer.alloc(toByte - fromByte);
    return bytes.toString('latin1', 0, readSync(file, bytes, 0, bytes.length, fromByte));
  };
  try {
    return toDaemonPageLines(chunks, readChunk, mask);
  } finally {
    for (const file of descriptorsByLog.values()) if (file !== undefined) closeSync(file);
  }
}

/** Reads when each part of a run's daemon logs was written. */
function readLogChunks(directory: string, events: readonly RunEvent[]): readonly DaemonLogChunk[] {
  const timesPath = join(directory, LOG_TIMES_FILE);
  const startEvent = events.find(({ type }) => type === 'run-started');
  return startEvent === undefined || !exists(timesPath) ? [] : toLogChunks(readLogTimes(timesPath), startEvent.t);
}

function openIfExists(path: string): number | undefined {
  return exists(path) ? openSync(path, 'r') : undefined;
}

function* readLogTimes(path: string): Generator<LogTime> {
  for (const line of readTextFile(path, { maxBytes: MAX_TIMES_FILE_BYTES }).split('\n')) {
    // The last line of a killed run may be incomplete.
    if (!line.endsWith('}')) continue;
    yield JSON.parse(line) as LogTime;
  }
}

/** Returns the time of the `run-started` event on the engine's clock, or undefined if the run did not record it. */
export function readStartedNs(directory: string): number | undefined {
  const timesPath = join(directory, LOG_TIMES_FILE);
  const [first] = exists(timesPath) ? readLogTimes(timesPath) : [];
  return first !== undefined && 'startedNs' in first ? first.startedNs : undefined;
}
