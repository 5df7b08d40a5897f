import { processesInNetns, processesInNode } from '../../../base/linux/process/processes.ts';
import type { StartedNode } from '../../../lab/drivers/lab.ts';
import { createDockerClient } from '../../../lab/undo/docker.ts';
import type { ContainerRef } from '../../../lab/undo/undo-action.ts';
import type { InjectNodeFault, NodeFaultContext } from '../inject.ts';
import { injectInEachNode } from '../node/for-each-node-runtime.ts';
import { freezeProcesses } from '../node/freezer-runtime.ts';
import { holdRestarts } from '../node/hold-restarts-runtime.ts';
import { formatCount } from '../../../base/text/format.ts';

/**
 * Freezes all processes of each target node. The engine separately drops all frames on the node's links (see
 * node-pause.ts).
 */
export const injectNodePause: InjectNodeFault = injectInEachNode(async (node, context) => {
  await holdRestarts(node, node.services, context);
  if (node.container !== undefined) return pauseContainer(node, node.container, context);
  if (processesInNode(node).length === 0) return `${node.name}: no processes to pause; its links drop all packets`;
  return freezeProcesses(node, () => processesInNode(node), context);
});

/**
 * Pauses a container through Docker, so that Docker knows its state. This freezes all processes at once, including new
 * forks.
 */
async function pauseContainer(
  node: StartedNode,
  containerRef: ContainerRef,
  { undo, reportPause }: NodeFaultContext,
): Promise<string> {
  const { name, netnsFd } = node;
  const container = (await createDockerClient(containerRef.docker)).getContainer(containerRef.id);
  await undo.step({
    about: `${name}: unpause the container`,
    apply: async () => {
      await node.pauseContainer?.();
      reportPause();
    },
    undo: { do: 'container', node: name, container: containerRef, want: 'unpaused' },
  });
  const { State } = await container.inspect();
  const count = processesInNetns(netnsFd).length;
  return `${name}: container is ${State.Status}, ${formatCount(count, 'process', 'processes')} frozen`;
}
