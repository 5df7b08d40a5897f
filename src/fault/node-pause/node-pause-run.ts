import { processesIn } from '../../host/processes.ts';
import type { StartedNode } from '../../lab/lab.ts';
import { dockerAt } from '../../undo/docker.ts';
import type { ContainerMark } from '../../undo/undo-act.ts';
import type { InjectNodeFault, NodeFaultContext } from '../inject.ts';
import { inEachNode } from '../node/in-each-node-run.ts';
import { freezeIn } from '../node/freezer-run.ts';

/** The processes; that nothing passes its wires is wanted of the room. */
export const injectNodePause: InjectNodeFault = inEachNode(async (node, context) => {
  if (node.container !== undefined) return pauseContainer(node, node.container, context);
  const processes = processesIn(node.netnsFd);
  if (processes.length === 0)
    return `${node.name}: no processes to pause; its links drop all packets`;
  return freezeIn(node, processes, context);
});

/** By Docker, which knows it then: all processes at once, and those that they are about to make. */
async function pauseContainer(
  { name, netnsFd }: StartedNode,
  mark: ContainerMark,
  { undo }: NodeFaultContext,
): Promise<string> {
  const container = (await dockerAt(mark.docker)).getContainer(mark.id);
  await undo.step({
    about: `${name}: unpause the container`,
    act: async () => {
      await container.pause();
    },
    undo: { do: 'container', node: name, container: mark, want: 'unpaused' },
  });
  const { State } = await container.inspect();
  const n = processesIn(netnsFd).length;
  return `${name}: container is ${State.Status}, ${n} processes frozen`;
}
