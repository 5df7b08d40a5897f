import { processesInNetns } from '../../linux/process/processes.ts';
import type { InjectNodeFault } from '../inject.ts';
import { injectInEachNode } from '../node/for-each-node-runtime.ts';
import { formatCount } from '../../scenario/format-count.ts';

/** Powers off each target node, and powers it on again when the fault ends. */
export const injectNodeStop: InjectNodeFault = injectInEachNode(async (node, { undo }) => {
  const { name, power, netnsFd } = node;
  if (power === null) throw new Error(`${name}: this driver cannot power off nodes`);
  const processCountBefore = processesInNetns(netnsFd).length;
  await undo.step({
    about: `${name}: power on`,
    apply: () => power.turnOff(),
    undo: { do: 'turn-on', node: name },
  });
  const before = formatCount(processCountBefore, 'process', 'processes');
  return `${name}: ${before} before the power-off, ${processesInNetns(node.netnsFd).length} after`;
});
