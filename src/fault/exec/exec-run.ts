import { markOf } from '../../undo/mark.ts';
import { mustRun, shownOutput } from '../../undo/in-node.ts';
import type { ExecParams } from './exec.ts';
import type { InjectNodeFault } from '../inject.ts';
import { inEachNode } from '../node/in-each-node-run.ts';

export const injectExec: InjectNodeFault = inEachNode(async (node, context) => {
  const { argv, undo, rc } = context.fault.params as ExecParams;
  let said = '';
  await context.undo.step({
    about: `${node.name}: ${undo.length === 0 ? 'nothing to undo' : undo.join(' ')}`,
    act: async () => {
      said = shownOutput(await mustRun(node, argv, rc, context.signal));
    },
    undo: undo.length === 0 ? { do: 'nothing' } : { do: 'run', node: markOf(node), argv: undo, rc },
  });
  return `${node.name}: ${argv.join(' ')}${said === '' ? '' : `: ${said}`}`;
});
