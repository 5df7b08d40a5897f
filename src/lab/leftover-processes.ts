import { setTimeout as sleep } from 'node:timers/promises';
import { groupBy } from '../collections/group-by.ts';
import { markKilled } from '../linux/process/kill-tree.ts';
import { readProcFile } from '../linux/process/process-details.ts';
import { processesInNetns, readProcess, sendSignal } from '../linux/process/processes.ts';
import type { ProcessInfo } from '../linux/process/processes.ts';

/** A service with a restart policy has its name in this variable. Its children inherit it, even if they detach. */
export const SERVICE_VARIABLE = 'CHAOS_SERVICE';

const POLL_MS = 10;
const EXIT_TIMEOUT_MS = 10_000;

/** A service whose main process has exited. */
export interface ExitedService {
  readonly name: string;
  readonly netnsFd: number;
  /** The PID that the main process had. It was the leader of its session. */
  readonly pid: number | null;
}

/**
 * Kills the processes that a service has left behind, as Docker does when a container's command exits. They would
 * otherwise run twice after a restart. Returns them.
 */
export function killLeftovers({ name, netnsFd, pid }: ExitedService): readonly ProcessInfo[] {
  const all = processesInNetns(netnsFd).filter(({ state }) => state !== 'Z');
  // The kernel reuses a PID only when its session is empty.
  const session = pid !== null && readProcess(pid) === undefined ? pid : undefined;
  const isMember = (each: ProcessInfo): boolean =>
    each.sessionId === session || readProcFile(each.pid, 'environ').split('\0').includes(`${SERVICE_VARIABLE}=${name}`);
  const children = groupBy(all, ({ parent }) => parent);
  const found = new Set(all.filter(isMember));
  // The loop also visits the processes that it adds.
  for (const each of found) for (const child of children.get(each.pid) ?? []) found.add(child);
  const leftovers = [...found];
  markKilled(leftovers, 'SIGKILL');
  for (const leftover of leftovers) sendSignal(leftover, 'SIGKILL');
  return leftovers;
}

/**
 * Kills the leftover processes and waits until they are gone. Stops early when `isWanted` returns false.
 * @throws if a process does not exit
 */
export async function removeLeftovers(service: ExitedService, isWanted: () => boolean): Promise<void> {
  for (let waitedMs = 0; isWanted(); waitedMs += POLL_MS) {
    const [leftover] = killLeftovers(service);
    if (leftover === undefined) return;
    if (waitedMs >= EXIT_TIMEOUT_MS) throw new Error(`its old process ${leftover.command} did not exit`);
    await sleep(POLL_MS);
  }
}
