import { setTimeout as wait } from 'node:timers/promises';
import {
  isAlive,
  listProcesses,
  sendSignal,
  type ProcessInfo,
} from '../linux/process/processes.ts';
import { formatProcessName } from './processes.ts';
import type { ProcessRef } from './undo-action.ts';

/** An engine whose runner is gone ends by itself, and at once. */
const GRACE_MS = 5000;
const EXIT_TIMEOUT_MS = 5000;
const POLL_INTERVAL_MS = 10;

/**
 * Nothing of an engine runs any more: it, and the commands that it has started in nodes, are of one session. A command
 * that is still at it would otherwise do its part after that was undone.
 * @throws when some of it cannot be ended
 */
export async function endEngineSession(leader: ProcessRef): Promise<void> {
  for (let waitedMs = 0; isAlive(leader) && waitedMs < GRACE_MS; waitedMs += POLL_INTERVAL_MS) {
    await wait(POLL_INTERVAL_MS);
  }
  for (let waitedMs = 0; ; waitedMs += POLL_INTERVAL_MS) {
    const remaining = listSessionProcesses(leader);
    if (remaining.length === 0) return;
    if (waitedMs > EXIT_TIMEOUT_MS) {
      const names = remaining.map(formatProcessName).join(', ');
      throw new Error(`these engine processes did not exit: ${names}`);
    }
    for (const member of remaining) sendSignal(member, 'SIGKILL');
    await wait(POLL_INTERVAL_MS);
  }
}

/** A session is named by the pid of its leader; a later one with the same name has another leader. */
function listSessionProcesses(leader: ProcessRef): readonly ProcessInfo[] {
  const all = listProcesses().filter(({ state }) => state !== 'Z' && state !== 'X');
  const members = all.filter(({ session }) => session === leader.pid);
  const currentLeader = members.find(({ pid }) => pid === leader.pid);
  if (currentLeader !== undefined && currentLeader.startTicks !== leader.startTicks) return [];
  return members.filter(({ startTicks }) => BigInt(startTicks) >= BigInt(leader.startTicks));
}
