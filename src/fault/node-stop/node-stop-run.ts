import { processesIn } from '../../host/processes.ts';
import type { InjectNodeFault } from '../inject.ts';
import { inEachNode } from '../node/in-each-node-run.ts';

export const injectNodeStop: InjectNodeFault = inEachNode(async (node, { undo }) => {
  const { name, power, netnsFd } = node;
  if (power === null) throw new Error(`${name}: this driver cannot power off nodes`);
  const before = processesIn(netnsFd).length;
  await undo.step({
    about: `${name}: power on`,
    act: () => power.turnOff(),
    undo: { do: 'turn-on', node: name },
  });
  return `${name}: powered off (${before} processes before, ${processesIn(node.netnsFd).length} now)`;
});
