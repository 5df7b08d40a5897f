import { setTimeout as sleep } from 'node:timers/promises';
import type Docker from 'dockerode';
import { TC_ROOT, classId } from '../../../base/linux/rtnetlink/qdisc.ts';
import {
  endpointName,
  getDeviceName,
  listNodeInterfaces,
  type Topology,
  type TopologyEndpoint,
  type TopologyLink,
} from '../../../model/topology/topology.ts';
import { readFrrChecksum } from '../../undo/frr-boot.ts';
import { withNodeNetlink } from '../../undo/network.ts';
import { toNodeRef } from '../../undo/refs.ts';
import { requireInterface } from '../../wire/links/adopt-veth-pairs.ts';
import { TREE_HANDLE } from '../../wire/queue/qdisc-tree.ts';
import type { ContainerEvents } from '../containerlab/containers/container-events.ts';
import type { ContainerNode } from '../containerlab/containers/container-node.ts';
import { isPoweredOff, type LabContext } from '../lab.ts';
import { toWireSpecs } from '../network/wire-specs.ts';
import { AttachedPower } from './attached-power.ts';
import { forwardTaps, hasRedirectedTaps, TAPS_TABLE, type Taps } from './forward-taps.ts';
import { guardProbes, PROBE_GUARD_TABLE } from './guard-probes.ts';
import { guardStorms, STORM_GUARD_TABLE } from './guard-storms.ts';
import { prepareCarrierLoss } from './shutdown-ends.ts';
import { VmCarriers, type VmLinkEnd } from './vm-carriers.ts';
import { BOOT_TIMEOUT_MS, waitUntilHealthy } from './wait-until-healthy.ts';

/** The links of an existing lab have no rate limit, and a fault's qdisc must not add one. */
const UNLIMITED_BIT_PER_SEC = 100e9;
const TAP_POLL_MS = 50;

export interface AttachedNodes {
  readonly nodes: ReadonlyMap<string, ContainerNode>;
  readonly docker: Docker;
  readonly events: ContainerEvents;
}

export interface ConnectedNodes {
  /** Resolves when every node that has booted again is healthy. */
  readonly waitUntilBooted: () => Promise<unknown>;
  stop(): Promise<void>;
}

/** What the preparation of one node needs to know about the lab. */
interface WiredLab extends AttachedNodes {
  readonly topology: Topology;
  /** The links that allow faults, with the kernel's interface names. */
  readonly links: readonly TopologyLink[];
  readonly context: LabContext;
}

/** An nftables table that keeps the packets of a run in the lab. */
interface Guard {
  readonly table: string;
  readonly subject: string;
  readonly install: () => void;
}

/** Starts monitoring the nodes, and prepares the links and nodes for the run's faults. It journals every change first. */
export async function connectAttachedNodes(
  topology: Topology,
  attached: AttachedNodes,
  context: LabContext,
): Promise<ConnectedNodes> {
  const { nodes } = attached;
  const { carrierLinks = [], stoppedNodes = [] } = context.faultScope ?? {};
  const lab: WiredLab = { ...attached, topology, links: listWiredLinks(topology), context };
  const getNode = (name: string): ContainerNode => nodes.get(name)!;
  for (const node of nodes.values()) await watchNode(node, lab);
  const shutdownSides = new Map<string, 'a' | 'b'>();
  for (const link of lab.links.filter(({ id }) => carrierLinks.includes(id)))
    shutdownSides.set(link.id, await prepareCarrierLoss(link, getNode, topology, context));
  const vmEnds = listVmEnds(lab).filter(
    ({ link, peer }) => carrierLinks.includes(link) || stoppedNodes.includes(peer.name),
  );
  const vmCarriers = await VmCarriers.start(vmEnds, context);
  const switches: AttachedPower[] = [];
  for (const node of nodes.values()) {
    if (stoppedNodes.includes(node.name)) switches.push((node.power = await createPower(node, lab, vmCarriers)));
    await prepareNode(node, lab);
  }
  const netnsFds = new Map([...nodes.values()].map((node) => [node.name, node.netnsFd]));
  const wires = toWireSpecs({ ...topology, links: lab.links }, { netnsFds, isDirect: true });
  await context.linkNamespace.addWires(
    wires.map((wire) => ({ ...wire, shutdownSide: shutdownSides.get(wire.link) ?? 'a' })),
  );
  return {
    waitUntilBooted: () => Promise.all(switches.map((power) => power.waitUntilBooted())),
    stop: () => vmCarriers.stop(),
  };
}

function listWiredLinks(topology: Topology): readonly TopologyLink[] {
  const blocked = new Set(topology.attached?.limits.filter(({ bars }) => bars === 'all').map(({ end }) => end));
  const toDevice = (end: TopologyEndpoint): TopologyEndpoint => ({ ...end, interface: getDeviceName(topology, end) });
  return topology.links
    .filter(({ a, b }) => !blocked.has(endpointName(a)) && !blocked.has(endpointName(b)))
    .map((link) => ({ ...link, a: toDevice(link.a), b: toDevice(link.b), rateBitPerSec: UNLIMITED_BIT_PER_SEC }));
}

function listTaps(node: string, { topology, links }: WiredLab): Taps {
  const { taps = {} } = topology.attached?.nodes.find(({ name }) => name === node) ?? {};
  return Object.entries(taps).filter(([device]) => listNodeInterfaces(node, links).includes(device));
}

function listVmEnds(lab: WiredLab): readonly VmLinkEnd[] {
  const toVmEnd = (link: string, end: TopologyEndpoint, peer: TopologyEndpoint): readonly VmLinkEnd[] =>
    listTaps(end.node, lab)
      .filter(([device]) => device === end.interface)
      .map(([, tap]) => ({ link, tap, node: lab.nodes.get(end.node)!, peer: lab.nodes.get(peer.node)! }));
  return lab.links.flatMap(({ id, a, b }) => [...toVmEnd(id, a, b), ...toVmEnd(id, b, a)]);
}

async function watchNode(node: ContainerNode, { events, context }: WiredLab): Promise<void> {
  await context.linkNamespace.watchNode(node.name, node.netnsFd);
  events.onLifecycle(node.container.id, {
    died: (end) => {
      if (context.signal.aborted || isPoweredOff(node)) return;
      node.detachFromContainer();
      context.linkNamespace.setNodeAlive(node.name, false);
      context.onEvent({ type: 'node-down', node: node.name, end });
    },
    // A container that chaos has not stopped loses its links, so it counts as down for the rest of the run.
    onStart: () => undefined,
  });
}

/** The fault rules need no undo action, because the kernel removes them when the process that owns them exits. */
async function prepareNode(node: ContainerNode, lab: WiredLab): Promise<void> {
  const { context } = lab;
  const ref = toNodeRef(node);
  const interfaces = withNodeNetlink(node, (socket) =>
    listNodeInterfaces(node.name, lab.links).map((name) => requireInterface(socket, name, node.name)),
  );
  for (const { name, queueLength } of interfaces) {
    await context.journal?.(`${node.name}:${name}: remove the fault qdisc`, {
      do: 'remove-qdisc',
      node: ref,
      interface: name,
      handle: classId(TREE_HANDLE.RATE, 0),
      parent: TC_ROOT,
      queueLength,
    });
  }
  const taps = listTaps(node.name, lab);
  if (taps.length > 0) {
    const undo = { do: 'restore-taps', node: ref, taps: taps.map(([, tap]) => tap), table: TAPS_TABLE } as const;
    await context.journal?.(`${node.name}: restore the tc redirects of the VM`, undo);
  }
  forwardTaps(node, taps);
  for (const { table, subject, install } of listGuards(node, lab)) {
    await context.journal?.(`${node.name}: remove the ${subject} filter`, { do: 'remove-table', node: ref, table });
    install();
  }
}

function listGuards(node: ContainerNode, { topology, links, context }: WiredLab): readonly Guard[] {
  const devices = listNodeInterfaces(node.name, links);
  if (devices.length === 0) return [];
  const probes = { table: PROBE_GUARD_TABLE, subject: 'probe', install: () => guardProbes(node, topology) };
  const storms = { table: STORM_GUARD_TABLE, subject: 'storm', install: () => guardStorms(node, topology, devices) };
  return context.faultScope?.hasStorm === true ? [probes, storms] : [probes];
}

async function createPower(node: ContainerNode, lab: WiredLab, vmCarriers: VmCarriers): Promise<AttachedPower> {
  const { docker, topology, context } = lab;
  const wasHealthy = (await node.dockerContainer.inspect()).State.Health?.Status === 'healthy';
  const checksum = node.topology.vendor === undefined ? await readFrrChecksum(node) : undefined;
  if (checksum !== undefined) {
    const undo = { do: 'complete-frr-boot', node: toNodeRef(node), checksum } as const;
    await context.journal?.(`${node.name}: check FRR's configuration after a boot`, undo);
  }
  const taps = listTaps(node.name, lab);
  const hooks = {
    prepareNetns(): void {
      vmCarriers.onBoot(node);
      for (const { install } of listGuards(node, lab)) install();
    },
    onLinksChanged: () => vmCarriers.update(),
    async finishBoot(signal: AbortSignal): Promise<void> {
      // Without its taps, the VM does not become healthy either.
      const deadlineMs = performance.now() + BOOT_TIMEOUT_MS;
      const connectVm = async (): Promise<void> => {
        while (!hasRedirectedTaps(node, taps) && performance.now() < deadlineMs)
          await sleep(TAP_POLL_MS, undefined, { signal });
        forwardTaps(node, taps);
        await vmCarriers.waitForVm(node, signal);
      };
      await Promise.all([
        connectVm(),
        waitUntilHealthy(docker, topology, { ...context, signal }, { node: node.name, wasHealthy }),
      ]);
    },
  };
  return AttachedPower.create(node, topology, hooks, context);
}
