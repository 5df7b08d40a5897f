import { errorMessage } from '../../../base/errors/chaos-error.ts';
import { isPoweredOff } from '../../../lab/drivers/lab.ts';
import { diagnoseStartFailure } from '../../../lab/drivers/diagnose-start-failure.ts';
import type { StartProbe } from '../probe.ts';
import { startRequestProbe } from '../requests/requests-runtime.ts';
import { evaluateCommand } from './command-result.ts';
import type { CommandParams } from './command.ts';

/** Starts a `command` probe. Each request runs the program once in the node `params.from`. */
export const startCommandProbe: StartProbe<CommandParams> = (params, ok, context) => {
  const node = context.lab.node(params.from);
  return startRequestProbe(params, ok, context, {
    pattern: params.expect,
    async sendRequest(signal) {
      if (isPoweredOff(node)) return { problem: 'not-started', detail: `node ${node.name} is stopped` };
      try {
        return evaluateCommand(await node.exec(params.run, { signal }), params);
      } catch (error) {
        const reason = diagnoseStartFailure(node.initPid, params.run[0] ?? '') ?? errorMessage(error);
        return { problem: 'not-started', detail: `node ${node.name}: ${reason}` };
      }
    },
  });
};
