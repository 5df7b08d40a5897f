import { errorMessage } from '../../../base/errors/chaos-error.ts';
import { parseSignal } from '../../../base/linux/process/parse-signal.ts';
import { sendSignal } from '../../../base/linux/process/processes.ts';
import type { NodeService } from '../../../lab/drivers/lab.ts';
import { formatProcessName } from '../../../lab/undo/processes.ts';
import type { InjectNodeFault } from '../inject.ts';
import { injectInEachNode } from '../node/for-each-node-runtime.ts';
import {
  markExpectedExits,
  findMainProcesses,
  formatServicePid,
  getNodeService,
  buildServiceRestartAction,
  waitForProcessExit,
  waitForServiceExit,
} from '../node/process-runtime.ts';
import type { RestartParams } from './restart.ts';

/** Stops a daemon with its stop signal (or SIGKILL after a timeout) and starts it again immediately. */
export const injectRestart: InjectNodeFault = injectInEachNode(async (node, context) => {
  const { service: name } = context.fault.params as RestartParams;
  const service = getNodeService(node, name);
  const oldProcesses = findMainProcesses(node, { service: name });
  const stopSignal = parseSignal(service.stopSignal ?? 'SIGTERM');
  const { stopTimeoutS = 10 } = service;
  let killNote = '';
  let startError: string | undefined;
  let hasRestarted = false;
  await context.undo.step({
    about: `${node.name}: start ${name} if it is not running`,
    apply: async () => {
      const release = service.holdRestarts?.();
      try {
        markExpectedExits(node, oldProcesses, String(stopSignal));
        for (const target of oldProcesses) {
          sendSignal(target, stopSignal);
          if (await waitForProcessExit(target, context.signal, stopTimeoutS * 1000)) continue;
          killNote = ` did not exit within ${stopTimeoutS} s of ${service.stopSignal ?? 'SIGTERM'}, was killed and`;
          sendSignal(target, 'SIGKILL');
          await waitForProcessExit(target, context.signal);
        }
        await waitForServiceExit(service, oldProcesses, context.signal);
        startError = await tryStart(service);
        hasRestarted = startError === undefined;
      } finally {
        release?.();
      }
    },
    undo: buildServiceRestartAction(node, service),
    // A second start would hide a crash after the restart. An existing lab must be left as it was found.
    isReverted: () => hasRestarted && context.lab.topology.attached === undefined,
    // The undo has no message, because the daemon was already restarted during injection.
    describeUndo: () => '',
  });
  const label = `${node.name}: ${oldProcesses.map(formatProcessName).join(', ')}`;
  if (startError === undefined) return `${label}${killNote} restarted ${formatServicePid(service)}`;
  context.reportNotRecovered(`${node.name}: ${name} is not running after the restart: ${startError}`);
  return `${label}${killNote || ' exited and'} failed to restart`;
});

/** Starts a daemon. Returns an error message if it exited, and undefined if it is running, even if it is not ready. */
async function tryStart(service: NodeService): Promise<string | undefined> {
  try {
    await service.start();
  } catch (error) {
    if (service.pid === null) return errorMessage(error);
  }
  return undefined;
}
