import { setTimeout as wait } from 'node:timers/promises';
import { isAlive, listProcesses, sendSignal, type ProcessInfo } from '../../base/linux/process/processes.ts';
import { formatProcessName } from './processes.ts';
import type { ProcessRef } from './undo-action.ts';

/**
 * How long to wait for the engine to exit before killing it. An engine normally exits as soon as its runner is gone.
 */
const GRACE_MS = 5000;
const EXIT_TIMEOUT_MS = 5000;
const POLL_INTERVAL_MS = 10;

/**
 * Ends all processes in the engine's session (see setsid(2)): the engine and the commands that it started in nodes.
 * Otherwise a running command could still make its change after the undo.
 * @throws if a process does not exit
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

/** A session ID is the PID of its leader. The start time distinguishes a later session with the same ID. */
function listSessionProcesses(leader: ProcessRef): readonly ProcessInfo[] {
  const all = listProcesses().filter(({ state }) => state !== 'Z' && state !== 'X');
  const members = all.filter(({ sessionId }) => sessionId === leader.pid);
  const currentLeader = members.find(({ pid }) => pid === leader.pid);
  if (currentLeader !== undefined && currentLeader.startTicks !== leader.startTicks) return [];
  return members.filter(({ startTicks }) => BigInt(startTicks) >= BigInt(leader.startTicks));
}
