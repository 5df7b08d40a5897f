import { createHash } from 'node:crypto';
import type { PromisedRecord, RunFile } from '../../../experiment/run-file/run-file.ts';
import type { ParsedLog } from './read-log.ts';
import type { HostEvent } from '../../../model/events/host-events.ts';

/** The integrity of a run's two log files: events.ndjson (lab events) and host.ndjson (events on the host). */
export interface LogState {
  /** The SHA-256 of events.ndjson, or null if only the parsed events are available. */
  readonly digest: string | null;
  /** The state of host.ndjson: 'whole' is intact, 'cut' is truncated, and 'changed' does not match its checksum. */
  readonly hostFile: 'whole' | 'missing' | 'empty' | 'cut' | 'changed';
  /** The error that prevented reading the compressed event log to its end. */
  readonly damage?: string | undefined;
  /** Whether the logs are still being written. */
  readonly isGoingOn: boolean;
}

/** Returns the log state for callers that have events but no files. */
export function inferLogState(host: readonly HostEvent[]): LogState {
  return { digest: null, hostFile: host.length === 0 ? 'missing' : 'whole', isGoingOn: false };
}

/**
 * Returns whether run.json declares that the logs contain this kind of record. Runs of older versions may not. 'seal'
 * is the checksum record.
 */
export function runDeclaresRecord(run: RunFile, record: PromisedRecord): boolean {
  return run.records?.includes(record) === true;
}

/**
 * Checks whether host.ndjson is complete and unchanged.
 * @param text The content of host.ndjson, or undefined if the file is missing.
 */
export function getHostFileState(
  run: RunFile,
  text: string | undefined,
  { records, cut }: ParsedLog<HostEvent>,
): LogState['hostFile'] {
  if (text === undefined) return 'missing';
  if (text.trim() === '') return 'empty';
  if (cut || !records.some(({ type }) => type === 'ended')) return 'cut';
  return runDeclaresRecord(run, 'seal') && !hasValidChecksum(text, records) ? 'changed' : 'whole';
}

/**
 * The runner's last record holds the checksum of all records before it. The cleanup of a killed run may append more
 * records later.
 */
function hasValidChecksum(text: string, records: readonly HostEvent[]): boolean {
  const checksums = records.flatMap((event) => (event.type === 'ended' ? [event.host] : []));
  const [checksum] = checksums;
  if (checksums.length !== 1 || checksum === undefined) return false;
  const recordStart = text.lastIndexOf('\n', text.indexOf(`"host":"${checksum}"`)) + 1;
  return computeLogChecksum(text.slice(0, recordStart)) === checksum;
}

export function computeLogChecksum(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
