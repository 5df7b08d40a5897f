import type { RunEndReason } from '../../../model/events/events.ts';
import { computeLogChecksum, type LogState } from '../log/log-state.ts';
import { formatList, formatNs } from '../../../base/text/format.ts';
import type { HostEvent, OutOfMemory } from '../../../model/events/host-events.ts';

/** How a run ended if its engine did not log the end. */
export interface UnloggedEnd {
  readonly reason: RunEndReason | 'truncated' | 'wall-limit';
  readonly message: string;
}

/** Signals that are sent from outside a process: by the OOM killer, a user or a service manager. */
const EXTERNAL_SIGNALS: readonly string[] = ['SIGKILL', 'SIGTERM', 'SIGHUP', 'SIGINT'];

export function isExternalSignal(signal: string | null): boolean {
  return signal !== null && EXTERNAL_SIGNALS.includes(signal);
}

/** Describes which memory ran out, and how to increase it. */
export function formatOutOfMemory({ guestMemoryMb, killed, isMemoryFileSystemFull }: OutOfMemory): string {
  if (isMemoryFileSystemFull === true)
    return "out of memory: the host's file system for the embedded kernel's memory (usually /dev/shm) is full";
  const killedSuffix =
    killed.length === 0 ? '' : `, and ${formatList(killed)} ${killed.length === 1 ? 'was' : 'were'} killed`;
  if (guestMemoryMb === null) return `out of memory: the host has no free memory${killedSuffix}`;
  const suggestion = `needs: {memory: ${Math.round(guestMemoryMb / 512)}GB}`;
  return `out of memory: the lab needs more than the embedded kernel's ${guestMemoryMb} MB${killedSuffix} (add '${suggestion}' to the scenario)`;
}

/** Explains why an event log has no `run-ended` event, or why the runner stopped the engine by itself. */
export function explainUnloggedEnd(
  host: readonly HostEvent[],
  { isGoingOn, damage, digest }: Pick<LogState, 'isGoingOn' | 'damage' | 'digest'>,
): UnloggedEnd {
  if (damage !== undefined) return { reason: 'truncated', message: damage };
  const logFailure = host.find((event) => event.type === 'log-failed');
  if (logFailure !== undefined) return { reason: 'lab-failed', message: logFailure.message };
  const outOfMemory = host.find((event) => event.type === 'out-of-memory');
  if (outOfMemory !== undefined) return { reason: 'lab-failed', message: formatOutOfMemory(outOfMemory) };
  const killed = host.find((event) => event.type === 'killed');
  if (killed !== undefined) return { reason: 'truncated', message: `the run was killed: ${killed.reason}` };
  const stop = host.find(({ type }) => type === 'wall-limit' || type === 'interrupt');
  if (stop?.type === 'wall-limit') {
    const limit = formatNs(stop.limitMs * 1e6);
    const message = `the run reached its 'wall-limit' of ${limit} of real time. Raise the limit, or shorten the scenario`;
    return { reason: 'wall-limit', message };
  }
  const ended = host.findLast((event) => event.type === 'engine-ended');
  if (ended === undefined) {
    const message = isGoingOn ? 'the run is still in progress' : 'the log is truncated: the run was killed';
    return { reason: 'truncated', message };
  }
  if (host.some((event) => event.type === 'stall')) {
    return { reason: 'stalled', message: 'lab time stalled' };
  }
  if (isExternalSignal(ended.signal)) {
    return {
      reason: 'lab-failed',
      message: `the engine was killed (${ended.signal ?? ''}). Look for a CI timeout, or lower --jobs if memory ran out`,
    };
  }
  const { events } = host.findLast((event) => event.type === 'ended') ?? {};
  if (typeof events === 'string' || (events === undefined && ended.code === 0)) {
    const message =
      digest === computeLogChecksum('')
        ? 'events.ndjson is missing or empty'
        : 'the log is truncated: the engine finished events.ndjson, but its end is missing';
    return { reason: 'truncated', message };
  }
  const status = ended.signal ?? `exit code ${String(ended.code)}`;
  return {
    reason: 'truncated',
    message: `the log is truncated: the engine exited unexpectedly (${status})`,
  };
}
