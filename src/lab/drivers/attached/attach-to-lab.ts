import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { processesInNetns } from '../../../base/linux/process/processes.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import { createDockerClient } from '../../undo/docker.ts';
import { ContainerEvents } from '../containerlab/containers/container-events.ts';
import { ContainerNode } from '../containerlab/containers/container-node.ts';
import type { LabContext, StartedLab, StartedNode } from '../lab.ts';
import { AttachedService } from './attached-service.ts';
import { connectAttachedNodes } from './connect-attached-nodes.ts';

/** Attaches to an existing lab without deploying anything. Link faults act on the nodes' outgoing interfaces. */
export async function attachToLab(topology: Topology, context: LabContext): Promise<StartedLab> {
  const { attached } = topology;
  if (attached === undefined) {
    throw new ChaosError('usage', 'the attach driver needs an existing lab', {
      hint: 'name the lab in the scenario: lab: {attach: NAME}',
    });
  }
  const address = `unix://${attached.socket}`;
  const docker = await createDockerClient(address);
  const events = await ContainerEvents.watch(docker, attached.lab);
  const nodes = new Map<string, ContainerNode>();
  for (const { name, container } of attached.nodes) {
    const topologyNode = topology.nodes.find((each) => each.name === name);
    if (topologyNode === undefined) throw new ChaosError('bug', `attached to unknown node '${name}'`);
    const node = await ContainerNode.open(topologyNode, container, {
      docker,
      address,
      events,
      clockGuard: context.clockGuard,
      isExistingLab: true,
    });
    node.services = findRunningServices(node);
    nodes.set(name, node);
    context.onEvent({ type: 'node-up', node: name, level: 'pid' });
  }
  const connected = await connectAttachedNodes(topology, { nodes, docker, events }, context);
  return {
    // A bridge on the host is no node that the run could watch or enter.
    topology: { ...topology, nodes: topology.nodes.filter(({ name }) => nodes.has(name)) },
    node(name: string): StartedNode {
      const node = nodes.get(name);
      if (node === undefined) throw new ChaosError('lab-failed', `node '${name}' is not a container in the lab`);
      return node;
    },
    waitUntilConfigured: connected.waitUntilBooted,
    stop(): Promise<void> {
      // The lab keeps running. The node handles stay open, because the undo actions in the journal still need them.
      events.close();
      return connected.stop();
    },
  };
}

/** Returns a service for each program that runs in the node. If names repeat, the first process is used. */
function findRunningServices(node: ContainerNode): readonly AttachedService[] {
  const firstByName = new Map(
    processesInNetns(node.netnsFd)
      .filter(({ pid, state }) => pid !== node.initPid && state !== 'Z')
      .toReversed()
      .map((entry) => [entry.command, entry] as const),
  );
  return [...firstByName.values()].map((entry) => new AttachedService(node, entry));
}
