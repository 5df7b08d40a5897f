import { setTimeout as wait } from 'node:timers/promises';
import type { NodeService, StartedNode } from '../../../lab/drivers/lab.ts';
import { isAlive, sendSignal, type ProcessInfo } from '../../../base/linux/process/processes.ts';
import type { NodeFaultContext } from '../inject.ts';
import {
  listStartedProcesses,
  markExpectedExits,
  waitForProcessExit,
  waitForServiceExit,
} from '../node/process-runtime.ts';
import type { KillParams } from './kill.ts';

/** How long the end of the fault waits for the exit. systemd gives a service the same time by default. */
const EXIT_TIMEOUT_S = 90;
const POLL_INTERVAL_MS = 100;
const MARK_INTERVAL_MS = 5000;

/** Follows processes that are still shutting down, so that the end of the fault restarts them only after their exit. */
export async function followSlowExit(
  node: StartedNode,
  processes: readonly ProcessInfo[],
  services: readonly NodeService[],
  { fault, undo, verifyEffect, signal }: NodeFaultContext,
): Promise<void> {
  const params = fault.params as KillParams;
  // The marks of wrapper processes expire.
  const renewMarks = (): void => {
    if (processes.some(isAlive)) markExpectedExits(node, processes.filter(isAlive), `SIG${params.signal}`);
  };
  let timer: NodeJS.Timeout | undefined;
  await undo.step({
    about: `${node.name}: wait for the shutdown`,
    apply: () => {
      renewMarks();
      timer = setInterval(renewMarks, MARK_INTERVAL_MS).unref();
    },
    release: async () => {
      clearInterval(timer);
      if (!params.restart) return;
      // A process that exited after the fault would stay down.
      renewMarks();
      const remaining = listStartedProcesses(node, processes.filter(isAlive));
      for (const each of remaining) sendSignal(each, 'SIGKILL');
      const { signal: neverAborted } = new AbortController();
      for (const each of remaining) await waitForProcessExit(each, neverAborted);
      for (const service of services) await waitForServiceExit(service, processes, neverAborted);
    },
    undo: { do: 'nothing' },
    describeUndo: () => '',
  });
  verifyEffect(async () => {
    for (let waitedMs = 0; waitedMs < EXIT_TIMEOUT_S * 1000 && processes.some(isAlive); waitedMs += POLL_INTERVAL_MS) {
      await wait(POLL_INTERVAL_MS, undefined, { signal });
    }
    const running = processes.find(isAlive);
    const outcome = params.restart ? ', so it was killed and restarted' : '';
    return (
      running && { partial: `${running.command} on ${node.name} did not exit after SIG${params.signal}${outcome}` }
    );
  });
}
