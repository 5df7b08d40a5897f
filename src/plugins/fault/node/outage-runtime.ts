import { setTimeout as wait } from 'node:timers/promises';
import { isAlive } from '../../../base/linux/process/processes.ts';
import { listTcpListeners } from '../../../base/linux/socket/listening-sockets.ts';
import type { StartedNode } from '../../../lab/drivers/lab.ts';
import type { NodeFaultContext, SampledOutage } from '../inject.ts';
import { listMainProcesses } from './process-runtime.ts';
import type { ProcessTarget } from './process-target.ts';

/** The longest shutdown that `kill` waits for. */
const MAX_SHUTDOWN_MS = 100_000;
const MAX_SHUTDOWN_POLL_MS = 10;
/** The time between two checks grows to this fraction of the time that has passed. */
const POLL_RATIO = 0.02;
/** The regular requests of a probe are enough to find the end of a longer outage. */
const MAX_OUTAGE_MS = 10_000;
/** The start of Linux's ephemeral range. A program may get another such port at each start. */
const FIRST_EPHEMERAL_PORT = 32_768;

/**
 * Call it just before a fault stops a program. In the background, it lets the probes sample the start and the end of
 * the outage. A server is also down while it drains or starts, so the node must listen on all its TCP ports to count as
 * up. Returns a function that starts the outage at once, for a caller that has seen the program exit.
 */
export function watchProgramOutage(
  node: StartedNode,
  target: ProcessTarget,
  { signal, sampleOutage }: NodeFaultContext,
): () => SampledOutage {
  const originals = listMainProcesses(node, target);
  const isReplaced = (): boolean =>
    listMainProcesses(node, target).some(({ pid }) => originals.every((original) => original.pid !== pid));
  const listPorts = (): readonly number[] =>
    node.initPid === null ? [] : listTcpListeners(node.initPid).map(({ port }) => port);
  const ports = listPorts().filter((port) => port < FIRST_EPHEMERAL_PORT);
  const isListening = (): boolean => {
    const current = ports.length === 0 ? [] : listPorts();
    return ports.every((port) => current.includes(port));
  };
  /** Returns false on a timeout and when the run ends. */
  const pollUntil = async (isDone: () => boolean, limitMs: number, maxStepMs: number): Promise<boolean> => {
    for (let waitedMs = 0; waitedMs < limitMs;) {
      const stepMs = Math.min(maxStepMs, Math.max(1, Math.floor(waitedMs * POLL_RATIO)));
      await wait(stepMs, undefined, { ref: false });
      waitedMs += stepMs;
      if (signal.aborted) break;
      if (isDone()) return true;
    }
    return false;
  };
  let outage: SampledOutage | undefined;
  const start = (): SampledOutage => (outage ??= sampleOutage());
  const watch = async (): Promise<void> => {
    const isDown = (): boolean => !originals.some(isAlive) || !isListening();
    if (!(await pollUntil(isDown, MAX_SHUTDOWN_MS, MAX_SHUTDOWN_POLL_MS))) return;
    start();
    if (await pollUntil(() => isReplaced() && isListening(), MAX_OUTAGE_MS, Infinity)) outage?.end();
  };
  void watch();
  return start;
}
