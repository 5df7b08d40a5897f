import { setTimeout as wait } from 'node:timers/promises';
import { errorMessage } from '../../../base/errors/chaos-error.ts';
import { parseSignal } from '../../../base/linux/process/parse-signal.ts';
import { sendSignal, type ProcessInfo } from '../../../base/linux/process/processes.ts';
import { formatNs } from '../../../base/text/format.ts';
import type { NodeService, StartedNode } from '../../../lab/drivers/lab.ts';
import { formatProcessName } from '../../../lab/undo/processes.ts';
import type { InjectNodeFault, NodeFaultContext } from '../inject.ts';
import { injectInEachNode } from '../node/for-each-node-runtime.ts';
import { watchProgramOutage } from '../node/outage-runtime.ts';
import {
  markExpectedExits,
  findMainProcesses,
  formatServicePid,
  getNodeService,
  buildServiceRestartAction,
  waitForProcessExit,
  waitForServiceExit,
} from '../node/process-runtime.ts';
import { FORCED_STOP_KEY, type RestartParams } from './restart.ts';

/** Stops a daemon with its stop signal (or SIGKILL after a timeout), and starts it again after its downtime. */
export const injectRestart: InjectNodeFault = injectInEachNode(async (node, context) => {
  const { service: name, downtime: downtimeNs = 0 } = context.fault.params as RestartParams;
  const service = getNodeService(node, name);
  const oldProcesses = findMainProcesses(node, { service: name });
  const canceled = new AbortController();
  let resumePolicy: (() => void) | undefined;
  let delayedStart: Promise<void> | undefined;
  let killNote = '';
  let result = '';
  let startError: string | undefined;
  let hasRestarted = false;
  const start = async (): Promise<void> => {
    startError = await tryStart(service);
    resumePolicy?.();
    hasRestarted = startError === undefined;
    result = hasRestarted ? `restarted ${formatServicePid(service)}` : 'failed to restart';
    if (!hasRestarted)
      context.reportNotRecovered(`${node.name}: ${name} is not running after the restart: ${startError}`);
  };
  await context.undo.step({
    about: `${node.name}: start ${name} if it is not running`,
    apply: async () => {
      resumePolicy = service.holdRestarts?.();
      const startOutage = watchProgramOutage(node, { service: name }, context);
      killNote = await stop(node, service, oldProcesses, context);
      const requestsArrived = startOutage().waitForRequests();
      if (downtimeNs > 0) {
        // Waiting here would hold up the node's other faults.
        delayedStart = startAfterDowntime(node, service, start, context, canceled.signal);
        return;
      }
      // Otherwise, a small program could be back before the first request reaches it.
      await requestsArrived;
      await start();
    },
    release: async () => {
      canceled.abort();
      await delayedStart;
      resumePolicy?.();
    },
    undo: buildServiceRestartAction(node, service),
    // A second start would hide a crash after the restart. An existing lab must be left as it was found.
    isReverted: () => hasRestarted && context.lab.topology.attached === undefined,
    describeUndo: () => (downtimeNs === 0 ? '' : `${node.name}: ${name} ${result || 'ended its downtime early'}`),
  });
  const label = `${node.name}: ${oldProcesses.map(formatProcessName).join(', ')}`;
  if (downtimeNs > 0) return `${label}${killNote || ' exited and'} stays down for ${formatNs(downtimeNs)}`;
  return `${label}${killNote || (startError === undefined ? '' : ' exited and')} ${result}`;
});

/** Returns a remark if the daemon had to be killed. */
async function stop(
  node: StartedNode,
  service: NodeService,
  processes: readonly ProcessInfo[],
  { signal, reportNotice }: NodeFaultContext,
): Promise<string> {
  const { stopSignal = 'SIGTERM', stopTimeoutS = 10 } = service;
  let killNote = '';
  markExpectedExits(node, processes, String(parseSignal(stopSignal)));
  for (const target of processes) {
    sendSignal(target, parseSignal(stopSignal));
    if (await waitForProcessExit(target, signal, stopTimeoutS * 1000)) continue;
    const problem = `did not exit within ${stopTimeoutS} s of ${stopSignal}`;
    killNote = ` ${problem}, was killed and`;
    reportNotice(FORCED_STOP_KEY, `${formatProcessName(target)} ${problem}, so chaos killed it`);
    sendSignal(target, 'SIGKILL');
    await waitForProcessExit(target, signal);
  }
  await waitForServiceExit(service, processes, signal);
  return killNote;
}

/** Calls `start` when the downtime is over, and verifies that nothing else has started the daemon before. */
async function startAfterDowntime(
  node: StartedNode,
  service: NodeService,
  start: () => Promise<void>,
  { fault, signal, verifyEffect }: NodeFaultContext,
  canceled: AbortSignal,
): Promise<void> {
  const { downtime: downtimeNs = 0 } = fault.params as RestartParams;
  let wasStartedEarly = false;
  const checkIfDown = (): void => {
    // A boot replaces the node's services.
    wasStartedEarly ||= node.services.some(({ name, pid }) => name === service.name && pid !== null);
  };
  const restarted = wait(Math.ceil(downtimeNs / 1e6), undefined, { signal: AbortSignal.any([signal, canceled]) }).then(
    async () => {
      checkIfDown();
      // A node that has lost its power starts the daemon when it boots.
      const hasLostPower =
        node.status === undefined && (node.power?.isOn === false || !node.services.includes(service));
      if (!hasLostPower) await start();
    },
    () => undefined,
  );
  verifyEffect(async (activeNs) => {
    // After a slow shutdown, the downtime outlasts the step. Only a guard or an end condition may shorten it.
    if (activeNs < downtimeNs) checkIfDown();
    else await restarted;
    if (!wasStartedEarly) return undefined;
    return {
      partial: `something else, such as a supervisor, started ${service.name} on ${node.name} during its downtime`,
    };
  });
  await restarted;
}

/** Starts a daemon. Returns an error message if it exited, and undefined if it is running, even if it is not ready. */
async function tryStart(service: NodeService): Promise<string | undefined> {
  try {
    await service.start();
  } catch (error) {
    if (service.pid === null) return errorMessage(error);
  }
  return undefined;
}
