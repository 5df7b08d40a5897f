import { createUnconnectedInterfaces } from '../network/loose-end.ts';
import { images } from '../../../model/service/registry.ts';
import type { WireSpec } from '../../wire/link-namespace.ts';
import type { LabContext } from '../lab.ts';
import { restartNodeServices } from '../start-node.ts';
import { mergeSysctls, toSysctlNode, hasSysctlValue, setSysctl } from '../network/set-sysctl.ts';
import { isNetworkSysctl } from '../../../base/net/sysctl-scope.ts';
import { listNodeInterfaces, type Topology } from '../../../model/topology/topology.ts';
import { toWireSpecs } from '../network/wire-specs.ts';
import { createCommonPowerHooks } from '../network/park-wires.ts';
import type { ContainerEvents } from './containers/container-events.ts';
import {
  copyBinds,
  getPersistentDirectories,
  containerLogPath,
  prepareContainerFiles,
} from './containers/container-files.ts';
import { streamContainerLog } from './containers/container-log.ts';
import type { ContainerNode } from './containers/container-node.ts';
import { ContainerPower } from './containers/container-power.ts';
import { hostDeviceName } from './deploy-document.ts';

/** A deployed lab whose links are not connected yet. */
export interface DeployedNodes {
  readonly nodes: readonly ContainerNode[];
  readonly events: ContainerEvents;
  /** The directory that holds this run's copies of the bind-mounted files. */
  readonly directory: string;
  /** The network namespace in which containerlab created the host side of each veth pair. */
  readonly hostNetnsFd: number;
}

/**
 * Moves the host side of all links into the link namespace, where faults are injected. It also starts monitoring the
 * nodes' interfaces, and gives each node a `ContainerPower` to turn it off and on.
 */
export async function connectNodes(topology: Topology, deployed: DeployedNodes, context: LabContext): Promise<void> {
  const { nodes, hostNetnsFd } = deployed;
  const { linkNamespace } = context;
  const netnsFds = new Map(nodes.map((node) => [node.name, node.netnsFd]));
  const wires = toWireSpecs(topology, {
    netnsFds,
    getHostEndpoint: (link, side) => ({ netnsFd: hostNetnsFd, device: hostDeviceName(link, side) }),
  });
  for (const node of nodes) {
    node.inNet(() => {
      correctSysctls(node, context);
    });
    createUnconnectedInterfaces(node.topology, node.netnsFd);
    await linkNamespace.watchNode(node.name, node.netnsFd);
  }
  await linkNamespace.addWires(wires);
  for (const node of nodes) {
    const nodeWires = wires.filter(({ a, b }) => a.node === node.name || b.node === node.name);
    node.power = createPowerControl(node, nodeWires, topology, deployed, context);
  }
}

function createPowerControl(
  node: ContainerNode,
  wires: readonly WireSpec[],
  topology: Topology,
  { events, directory }: DeployedNodes,
  context: LabContext,
): ContainerPower {
  const { name } = node;
  const { linkNamespace } = context;
  return new ContainerPower(node, events, {
    ...createCommonPowerHooks(node, listNodeInterfaces(name, wires), context),
    persistentDirectories: getPersistentDirectories(node.topology),
    restoreBinds: () => {
      copyBinds(node.topology, directory, context.runDirectory, node.imageConfig.volumes);
    },
    prepareNetns: () => {
      correctSysctls(node, context);
      createUnconnectedInterfaces(node.topology, node.netnsFd);
    },
    reconnectLinks: async () => {
      await streamContainerLog(node.dockerContainer, containerLogPath(node, context));
      // Watch the node's interfaces again, because link events from before the restart are lost. The new network
      // namespace gets the lowest free namespace ID, which is usually the ID of the old namespace.
      await linkNamespace.watchNode(name, node.netnsFd);
      linkNamespace.setNodeAlive(name, true);
      await linkNamespace.addWires(wires);
    },
    startServices: () => restartNodeServices(node, prepareContainerFiles(node, topology, context), context),
    onRestartFailure: (message) => {
      context.onEvent({ type: 'notice', node: name, message: `failed to restart: ${message}` });
    },
  });
}

/**
 * Reads each network sysctl back and corrects it. Call this inside the node's network namespace.
 * containerlab sets `disable_ipv6=0` in every container, regardless of the node's `sysctls`, so a switch would send MLD reports.
 * Docker has already set or rejected the other sysctls, such as those for IPC.
 */
function correctSysctls(node: ContainerNode, context: LabContext): void {
  const image = images[node.topology.mappedImage];
  const configured = toSysctlNode(node.topology, image);
  for (const [key, value] of Object.entries(mergeSysctls(node.topology, image))) {
    if (isNetworkSysctl(key) && !hasSysctlValue(key, value)) setSysctl(key, value, configured, context);
  }
}
