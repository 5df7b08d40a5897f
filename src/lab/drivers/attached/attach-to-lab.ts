import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { processesInNetns } from '../../../base/linux/process/processes.ts';
import { TC_ROOT, classId } from '../../../base/linux/rtnetlink/qdisc.ts';
import { createDockerClient } from '../../undo/docker.ts';
import { toNodeRef } from '../../undo/refs.ts';
import { withNodeNetlink } from '../../undo/network.ts';
import { ContainerEvents } from '../containerlab/containers/container-events.ts';
import { ContainerNode } from '../containerlab/containers/container-node.ts';
import type { LabContext, StartedLab, StartedNode } from '../lab.ts';
import {
  endpointName,
  getDeviceName,
  listNodeInterfaces,
  type AttachedLab,
  type Topology,
  type TopologyEndpoint,
} from '../../../model/topology/topology.ts';
import { requireInterface } from '../../wire/links/adopt-veth-pairs.ts';
import { TREE_HANDLE } from '../../wire/queue/qdisc-tree.ts';
import { toWireSpecs } from '../network/wire-specs.ts';
import { AttachedService } from './attached-service.ts';
import { forwardTaps } from './forward-taps.ts';

/** The links of an existing lab have no rate limit, and a fault's qdisc must not add one. */
const UNLIMITED_BIT_PER_SEC = 100e9;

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
  await connectAttachedNodes(topology, attached.limits, nodes, events, context);
  return {
    // A bridge on the host is no node that the run could watch or enter.
    topology: { ...topology, nodes: topology.nodes.filter(({ name }) => nodes.has(name)) },
    node(name: string): StartedNode {
      const node = nodes.get(name);
      if (node === undefined) throw new ChaosError('lab-failed', `node '${name}' is not a container in the lab`);
      return node;
    },
    stop(): Promise<void> {
      // The lab keeps running. The node handles stay open, because the undo actions in the journal still need them.
      events.close();
      return Promise.resolve();
    },
  };
}

/**
 * Writes an undo action to the journal for each interface, before any fault runs. The action removes the qdisc that a
 * fault may add. nftables rules need no undo action, because the kernel removes them when the process that owns them
 * exits.
 */
async function journalQdiscRemoval(
  node: ContainerNode,
  interfaces: readonly string[],
  context: LabContext,
): Promise<void> {
  const interfaceInfos = withNodeNetlink(node, (socket) =>
    interfaces.map((name) => requireInterface(socket, name, node.name)),
  );
  for (const { name, queueLength } of interfaceInfos) {
    await context.journal?.(`${node.name}:${name}: remove the fault qdisc`, {
      do: 'remove-qdisc',
      node: toNodeRef(node),
      interface: name,
      handle: classId(TREE_HANDLE.RATE, 0),
      parent: TC_ROOT,
      queueLength,
    });
  }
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

/** Starts monitoring the nodes, and prepares fault injection on every link that allows it. */
async function connectAttachedNodes(
  topology: Topology,
  limits: AttachedLab['limits'],
  nodes: ReadonlyMap<string, ContainerNode>,
  events: ContainerEvents,
  context: LabContext,
): Promise<void> {
  for (const node of nodes.values()) {
    await context.linkNamespace.watchNode(node.name, node.netnsFd);
    events.onLifecycle(node.container.id, {
      died: (end) => {
        if (context.signal.aborted) return;
        node.detachFromContainer();
        context.linkNamespace.setNodeAlive(node.name, false);
        context.onEvent({ type: 'node-down', node: node.name, end });
      },
      // A restarted container has lost its containerlab links, so it counts as down for the rest of the run.
      onStart: () => undefined,
    });
  }
  const blockedEndpoints = new Set(limits.filter(({ bars }) => bars === 'all').map(({ end }) => end));
  const toDevice = (end: TopologyEndpoint): TopologyEndpoint => ({ ...end, interface: getDeviceName(topology, end) });
  const links = topology.links
    .filter(({ a, b }) => !blockedEndpoints.has(endpointName(a)) && !blockedEndpoints.has(endpointName(b)))
    .map((link) => ({ ...link, a: toDevice(link.a), b: toDevice(link.b), rateBitPerSec: UNLIMITED_BIT_PER_SEC }));
  for (const node of nodes.values()) {
    const devices = listNodeInterfaces(node.name, links);
    await journalQdiscRemoval(node, devices, context);
    const { taps = {} } = topology.attached?.nodes.find(({ name }) => name === node.name) ?? {};
    await forwardTaps(
      node,
      Object.entries(taps).filter(([device]) => devices.includes(device)),
      context,
    );
  }
  const netnsFds = new Map([...nodes.values()].map((node) => [node.name, node.netnsFd]));
  await context.linkNamespace.addWires(toWireSpecs({ ...topology, links }, { netnsFds, isDirect: true }));
}
