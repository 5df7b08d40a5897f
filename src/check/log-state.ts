import { createHash } from 'node:crypto';
import type { HostEvent } from '../events/events.ts';
import type { PromisedRecord, RunFile } from '../events/run-file.ts';
import type { ParsedLog } from './read-log.ts';

/** What is known of the two logs of a run beside what stands in them. */
export interface LogState {
  /** SHA-256 of events.ndjson; null: there are only its events */
  readonly digest: string | null;
  readonly hostFile: 'whole' | 'missing' | 'empty' | 'cut' | 'changed';
  /** why the events end early, whose compressed log could not be read to its end */
  readonly damage?: string | undefined;
  /** somebody still writes to them */
  readonly isGoingOn: boolean;
}

/** For who has events and no files. */
export function inferLogState(host: readonly HostEvent[]): LogState {
  return { digest: null, hostFile: host.length === 0 ? 'missing' : 'whole', isGoingOn: false };
}

export function guaranteesRecord(run: RunFile, record: PromisedRecord): boolean {
  return run.records?.includes(record) === true;
}

/** @param text undefined: there is no host.ndjson */
export function getHostFileState(
  run: RunFile,
  text: string | undefined,
  { records, cut }: ParsedLog<HostEvent>,
): LogState['hostFile'] {
  if (text === undefined) return 'missing';
  if (text.trim() === '') return 'empty';
  if (cut || !records.some(({ type }) => type === 'ended')) return 'cut';
  return guaranteesRecord(run, 'seal') && !isSealed(text, records) ? 'changed' : 'whole';
}

/** The last record of the runner has the digest of all before it; what undoes a dead run may add to it later. */
function isSealed(text: string, records: readonly HostEvent[]): boolean {
  const seals = records.flatMap((event) => (event.type === 'ended' ? [event.host] : []));
  const [seal] = seals;
  if (seals.length !== 1 || seal === undefined) return false;
  const at = text.lastIndexOf('\n', text.indexOf(`"host":"${seal}"`)) + 1;
  return computeLogChecksum(text.slice(0, at)) === seal;
}

/** SHA-256 */
export function computeLogChecksum(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
