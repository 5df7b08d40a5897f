import type { HostEvent, OutOfMemory, RunEndReason } from '../record/events.ts';
import { digestOf, type LogState } from './log-state.ts';
import { listText } from './words.ts';

/** How a run ended whose engine did not write how. */
export interface EndWithoutWord {
  readonly reason: RunEndReason | 'truncated';
  /** a sentence */
  readonly message: string;
}

/** Signals that come from outside of a process: the machine's OOM killer, a person, a service manager. */
const FROM_OUTSIDE: readonly string[] = ['SIGKILL', 'SIGTERM', 'SIGHUP', 'SIGINT'];

export function isFromOutside(signal: string | null): boolean {
  return signal !== null && FROM_OUTSIDE.includes(signal);
}

/** What was too small, and how it gets larger. */
export function outOfMemoryText({ guestMemoryMb, killed }: OutOfMemory): string {
  const ended =
    killed.length === 0
      ? ''
      : `, and ${listText(killed)} ${killed.length === 1 ? 'was' : 'were'} killed`;
  if (guestMemoryMb === null) return `out of memory: the host has no free memory${ended}`;
  const more = `needs: {memory: ${String(Math.round(guestMemoryMb / 512))}GB}`;
  return `out of memory: the lab needs more than the embedded kernel's ${String(guestMemoryMb)} MB${ended} (add '${more}' to the scenario)`;
}

/** Of a log without `run-ended`. */
export function whyTruncated(
  host: readonly HostEvent[],
  { isGoingOn, damage, digest }: Pick<LogState, 'isGoingOn' | 'damage' | 'digest'>,
): EndWithoutWord {
  if (damage !== undefined) return { reason: 'truncated', message: damage };
  const failed = host.find((event) => event.type === 'log-failed');
  if (failed !== undefined) return { reason: 'lab-failed', message: failed.message };
  const full = host.find((event) => event.type === 'out-of-memory');
  if (full !== undefined) return { reason: 'lab-failed', message: outOfMemoryText(full) };
  const killed = host.find((event) => event.type === 'killed');
  if (killed !== undefined)
    return { reason: 'truncated', message: `the run was killed: ${killed.reason}` };
  const ended = host.findLast((event) => event.type === 'engine-ended');
  if (ended === undefined) {
    const message = isGoingOn
      ? 'the run is still in progress'
      : 'the log is truncated: the run was killed';
    return { reason: 'truncated', message };
  }
  if (host.some((event) => event.type === 'stall')) {
    return { reason: 'stalled', message: 'lab time stalled' };
  }
  if (isFromOutside(ended.signal)) {
    return { reason: 'lab-failed', message: `the engine was killed (${ended.signal ?? ''})` };
  }
  const { events } = host.findLast((event) => event.type === 'ended') ?? {};
  if (typeof events === 'string' || (events === undefined && ended.code === 0)) {
    const message =
      digest === digestOf('')
        ? 'events.ndjson is missing or empty'
        : 'the log is truncated: the engine finished events.ndjson, but its end is missing';
    return { reason: 'truncated', message };
  }
  const how = ended.signal ?? `exit code ${String(ended.code)}`;
  return {
    reason: 'truncated',
    message: `the log is truncated: the engine exited unexpectedly (${how})`,
  };
}
