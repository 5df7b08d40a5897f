import { messageOf } from '../../errors.ts';
import { sendSignal } from '../../host/processes.ts';
import type { NodeService } from '../../lab/lab.ts';
import { processName } from '../../undo/processes.ts';
import type { InjectNodeFault } from '../inject.ts';
import { inEachNode } from '../node/in-each-node-run.ts';
import {
  expectEnd,
  mainProcesses,
  pidText,
  serviceOf,
  startAgain,
  untilEnded,
  untilKnownDead,
} from '../node/process-run.ts';
import type { RestartParams } from './restart.ts';

export const injectRestart: InjectNodeFault = inEachNode(async (node, context) => {
  const { service: name } = context.fault.params as RestartParams;
  const service = serviceOf(node, name);
  const before = mainProcesses(node, { service: name });
  const ends: string[] = [];
  await context.undo.step({
    about: `${node.name}: start ${name} if it is not running`,
    act: async () => {
      expectEnd(node, before, 'SIGTERM');
      for (const one of before) {
        sendSignal(one, 'SIGTERM');
        if (await untilEnded(one, context.signal)) continue;
        sendSignal(one, 'SIGKILL');
        await untilEnded(one, context.signal);
      }
      await untilKnownDead(service, before, context.signal);
      ends.push(...(await endOf(service)));
    },
    undo: startAgain(node, service),
    // it was started by the fault itself
    tell: () => '',
  });
  const shown = `${node.name}: ${before.map(processName).join(', ')}`;
  const [end] = ends;
  if (end === undefined) return `${shown} restarted ${pidText(service)}`;
  context.notBack(`${node.name}: ${name} is not running after the restart: ${end}`);
  return `${shown} exited and failed to restart`;
});

/** Start a daemon. Gives how it ended; nothing: it runs, be it ready or not yet. */
async function endOf(service: NodeService): Promise<readonly string[]> {
  try {
    await service.start();
  } catch (error) {
    if (service.pid === null) return [messageOf(error)];
  }
  return [];
}
