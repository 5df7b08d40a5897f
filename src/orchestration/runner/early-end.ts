import { formatNs } from '../../base/text/format.ts';
import { isExternalSignal } from '../../results/check/validity/unlogged-end.ts';
import type { RunEvent } from '../../model/events/events.ts';
import { findEventsFile, readEventsFile } from './directory/read-log-file.ts';
import { hasChangedLog, readStoredHostEvents } from './replay/stored-run-changes.ts';
import type { HostEvent } from '../../model/events/host-events.ts';

/** The engine may record an event up to this long after the time at which it happened. */
export const MAX_EVENT_DELAY_NS = 500e6;

/** The end of a run that was stopped from outside. A replay does not repeat it. */
export interface EarlyEnd {
  readonly cause: 'interrupted' | 'killed';
  /** The time since ready at which the event log ends. Null if the lab was not ready yet. */
  readonly atNs: number | null;
  /**
   * Events before this time cannot be an effect of the stop. Later events can, because an interrupted run undoes its
   * faults before it logs its end.
   */
  readonly unaffectedUntilNs: number;
}

/**
 * Returns undefined if the run was neither interrupted nor killed, or if its event log was changed afterwards. The run
 * must not be in progress, because its logs would look like those of a killed run.
 */
export async function readEarlyEnd(directory: string): Promise<EarlyEnd | undefined> {
  const path = findEventsFile(directory);
  const host = readStoredHostEvents(directory);
  const hasChecksum = host.some((event) => event.type === 'ended' && typeof event.events === 'string');
  // This avoids parsing the event log of a run that ended by itself.
  if (hasChecksum && !host.some(isStopRequest)) return undefined;
  if (path === undefined || (await hasChangedLog(directory))) return undefined;
  const { records, damage } = readEventsFile(path);
  return damage === undefined ? findEarlyEnd(records, host) : undefined;
}

function isStopRequest({ type }: HostEvent): boolean {
  return type === 'interrupt' || type === 'wall-limit';
}

function findEarlyEnd(events: readonly RunEvent[], host: readonly HostEvent[]): EarlyEnd | undefined {
  const ended = events.findLast((event) => event.type === 'run-ended');
  const atNs = events.some(({ type }) => type === 'ready') ? (events.at(-1)?.t ?? 0) : null;
  if (ended === undefined) return wasKilled(host) ? { cause: 'killed', atNs, unaffectedUntilNs: Infinity } : undefined;
  if (ended.reason !== 'interrupted') return undefined;
  // The lab time of the interrupt is not recorded. The last progress record before it is a lower bound.
  const interruptIndex = host.findIndex(isStopRequest);
  const progress = host.slice(0, Math.max(0, interruptIndex)).findLast((event) => event.type === 'progress');
  // During the set-up, progress records count from the start of the run, so a small time proves nothing.
  const setUpNs = -(events[0]?.t ?? 0) + MAX_EVENT_DELAY_NS;
  const reachedNs = progress !== undefined && progress.t > setUpNs ? progress.t : 0;
  return { cause: 'interrupted', atNs, unaffectedUntilNs: reachedNs - MAX_EVENT_DELAY_NS };
}

/** Tells a kill from the other reasons why an event log has no end, such as a full disk or a crash of the engine. */
function wasKilled(host: readonly HostEvent[]): boolean {
  if (host.some(({ type }) => ['log-failed', 'out-of-memory', 'stall'].includes(type))) return false;
  if (host.some(({ type }) => type === 'killed')) return true;
  const engineEnd = host.findLast((event) => event.type === 'engine-ended');
  return engineEnd === undefined || isExternalSignal(engineEnd.signal);
}

/** For example, 'the original run was interrupted at 134.2 s'. */
export function formatEarlyEnd({ cause, atNs }: EarlyEnd): string {
  if (atNs === null) return `the original run was ${cause} before its lab became ready`;
  // A killed run loses its most recent events, so the time of the kill is not known.
  if (cause === 'killed') return `the original run was killed, and its log ends at ${formatNs(atNs)}`;
  return `the original run was interrupted at ${formatNs(atNs)}`;
}
