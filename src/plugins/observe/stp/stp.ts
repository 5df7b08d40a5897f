import { z } from 'zod';
import type { Topology, TopologyNode } from '../../../model/topology/topology.ts';
import { createSignalBuilder } from '../signal-builder.ts';
import { getPortNames, isBridge, listNodeNames, validateNodeNames } from '../topology-queries.ts';
import { EVENT_RESOLUTION_NS } from '../time-resolution.ts';
import type { ObserverKind } from '../observer.ts';
import { nameListParam, vlanParam } from '../parameters.ts';
import type { DiagramSignal, DiagramSignalState } from '../diagram-signals.ts';
import { instancePath } from '../signal-path.ts';
import { stpChain } from './stp-chain.ts';
import { explainHiddenFrames, explainHiddenState, isVendor, markUnobservable } from '../vendor-nodes.ts';
import { describeSignals } from '../describe-signals.ts';

/** The values of IFLA_BRPORT_STATE, in numeric order (linux/if_bridge.h). */
export const PORT_STATES = ['disabled', 'listening', 'learning', 'forwarding', 'blocking'] as const;
export type PortState = (typeof PORT_STATES)[number];

export const PORT_ROLES = ['root', 'designated', 'alternate', 'backup', 'disabled'] as const;
export type PortRole = (typeof PORT_ROLES)[number];

/**
 * Open vSwitch writes its changes to its database one transaction at a time. A port state that lasts less than this may
 * never be written.
 */
export const OVS_RESOLUTION_NS = 40_000_000;

/** The root of a Linux bridge is read after each BPDU, and captured frames are reported in batches of 5 ms. */
export const LINUX_RESOLUTION_NS = 10_000_000;

const schema = z.strictObject({
  bridges: nameListParam.describe(
    'bridges to observe (default: all vendor nodes, and all bridges that the lab file shows). List the nodes whose bridge is created by a script',
  ),
  vlan: vlanParam.optional().describe('observe the tree whose BPDUs use this VLAN ID; 0 means untagged'),
});

export type StpParams = Readonly<z.output<typeof schema>>;

/**
 * Defines the `stp` observer (802.1D). For a Linux bridge, port states come from netlink events, and the root is read
 * from the kernel. Open vSwitch (RSTP or STP) reports its states, root and port roles in its database.
 */
export const stp: ObserverKind<StpParams> = {
  name: 'stp',
  about: 'tracks spanning tree (STP and RSTP): root bridges, port states, root ports and topology changes',
  schema,
  example: 'tree: { stp: {} }',
  title: 'STP',
  ...describeSignals({
    changing: { text: 'ports in transition', better: 'lower' },
    'topology-change': { text: 'topology change flag', true: 'set', false: 'clear', better: 'lower' },
    'topology-changes': { text: 'topology changes', better: 'lower' },
    tcns: { text: 'change notifications', better: 'lower' },
    roots: { text: 'root bridges', better: 'one' },
    root: { text: 'elected root bridge', better: { bad: ['none', 'several'] } },
    forwarding: { text: 'forwarding ports', better: 'depends' },
    'root-port': { text: 'root port', better: 'depends' },
    state: { text: 'port state', better: 'depends' },
    role: { text: 'port role', better: 'depends' },
  }),
  signals(id, params, topology) {
    const bridges = getStpBridges(params, topology);
    const ovsBridges = new Set(getOvsBridges(params, topology));
    const signal = createSignalBuilder(ovsBridges.size > 0 ? OVS_RESOLUTION_NS : EVENT_RESOLUTION_NS);
    const rootSignal = createSignalBuilder(ovsBridges.size > 0 ? OVS_RESOLUTION_NS : LINUX_RESOLUTION_NS);
    const explain = (names: readonly string[]): string | undefined =>
      explainHiddenState(names, topology, `use ${id}.root, ${id}.roots and ${id}.topology-changes`);
    const hiddenFrames = explainHiddenFrames(bridges, topology);
    const signals = [
      ...markUnobservable(hiddenFrames, [
        rootSignal.count(
          `${id}.roots`,
          'roots',
          'number of different root bridges that the running bridges of one tree report',
        ),
        rootSignal.state(
          `${id}.root`,
          [...bridges, 'none', 'several', 'other'],
          "the root bridge, if all running bridges agree; 'none' if it is powered off, and 'other' if it is not an observed bridge",
        ),
      ]),
      ...markUnobservable(explain(bridges), [
        signal.count(`${id}.forwarding`, 'ports', 'number of ports in the forwarding state'),
        signal.count(`${id}.changing`, 'ports', 'number of ports in the listening or learning state'),
      ]),
      ...markUnobservable(hiddenFrames, [
        rootSignal.boolean(
          `${id}.topology-change`,
          'a root bridge, or in RSTP any bridge, has the topology change flag set',
        ),
        rootSignal.counter(
          `${id}.topology-changes`,
          'changes',
          'number of times that the topology change flag was set',
        ),
        signal.counter(`${id}.tcns`, 'frames', 'number of topology change notifications sent'),
      ]),
    ];
    for (const bridge of bridges) {
      const ports = getPortNames(topology, bridge);
      const rootPortSignal = createSignalBuilder(ovsBridges.has(bridge) ? OVS_RESOLUTION_NS : LINUX_RESOLUTION_NS);
      const about = `the root port of ${bridge}; 'none' if it is the root or has no path to the root`;
      const bridgeSignals = [rootPortSignal.state(rootPortPath(id, bridge), [...ports, 'none'], about)];
      for (const port of ports) {
        const portPath = (name: string): string => instancePath(`${id}.${name}`, bridge, port);
        bridgeSignals.push(signal.state(portPath('state'), PORT_STATES, `STP state of port ${port} on ${bridge}`));
        if (!ovsBridges.has(bridge)) continue;
        bridgeSignals.push(signal.state(portPath('role'), PORT_ROLES, `STP role of port ${port} on ${bridge}`));
      }
      signals.push(...markUnobservable(explain([bridge]), bridgeSignals));
    }
    return signals;
  },
  getDiagramSignals,
  validate(params, topology) {
    const known = getStpBridges({}, topology);
    const runsScript = (node: TopologyNode): boolean =>
      topology.setup !== undefined || node.exec.length > 0 || node.provisioning !== undefined;
    if (known.length === 0 && (params.bridges === undefined || !topology.nodes.some(runsScript))) {
      return {
        message: 'the lab has no bridge',
        hint: "if a script creates the bridges, list their nodes in 'bridges'",
      };
    }
    return validateNodeNames(params.bridges, topology, ['bridges'], (node) =>
      known.includes(node.name) || runsScript(node)
        ? undefined
        : `'${node.name}' is not a bridge (bridges: ${known.join(', ') || 'none'})`,
    );
  },
  buildChain: stpChain,
  getKernelNodes: () => ({}),
  load: async () => (await import('./stp-runtime.ts')).startStp,
};

/** The diagram labels for ports that do not forward. */
const PORT_DIAGRAM_STATES: Partial<Readonly<Record<PortState, DiagramSignalState>>> = {
  blocking: { say: 'blocking', look: 'off' },
  listening: { say: 'listening', look: 'wait' },
  learning: { say: 'learning', look: 'wait' },
  disabled: { say: 'disabled', look: 'bad' },
};

function getDiagramSignals(id: string, params: StpParams, topology: Topology): readonly DiagramSignal[] {
  return getStpBridges(params, topology).flatMap((node): readonly DiagramSignal[] => [
    {
      signal: `${id}.root`,
      at: { type: 'node', node },
      as: { [node]: { say: 'root', look: 'lead' } },
    },
    ...getPortNames(topology, node).map((port): DiagramSignal => ({
      signal: instancePath(`${id}.state`, node, port),
      at: { type: 'port', node, interface: port },
      as: PORT_DIAGRAM_STATES,
    })),
  ]);
}

export function getStpBridges(params: StpParams, topology: Topology): readonly string[] {
  return params.bridges ?? listNodeNames(withOvsAsBridges(topology), (node) => isBridge(node) || isVendor(node));
}

/** Returns the observed nodes whose kernel may have bridges. */
export function getLinuxBridges(params: StpParams, topology: Topology): readonly string[] {
  const others = new Set(listNodeNames(topology, (node) => runsOvs(node) || isVendor(node)));
  return getStpBridges(params, topology).filter((name) => !others.has(name));
}

/** Returns the observed bridges that run Open vSwitch. */
export function getOvsBridges(params: StpParams, topology: Topology): readonly string[] {
  const ovsNodes = new Set(listNodeNames(topology, runsOvs));
  return getStpBridges(params, topology).filter((name) => ovsNodes.has(name));
}

/**
 * Returns a copy of the topology in which each node that runs Open vSwitch is a bridge. Other observers may treat such
 * a node as a host.
 */
export function withOvsAsBridges(topology: Topology): Topology {
  const nodes = topology.nodes.map((node) => (runsOvs(node) ? { ...node, kind: 'bridge' } : node));
  return { ...topology, nodes };
}

function runsOvs(node: TopologyNode): boolean {
  if (isVendor(node)) return false;
  if (node.mappedImage === 'openvswitch') return true;
  if (isBridge(node)) return false;
  const words = [node.image, ...(node.packages ?? []), ...[...node.exec, ...(node.scriptedCommands ?? [])].flat()];
  return words.some((word) => /\b(?:openvswitch|ovs-vsctl)\b/.test(word));
}

/**
 * Returns a path such as `tree.sw3.root-port`. A name with dots cannot be a path segment, so it gives
 * `tree.root-port["sw.3"]`.
 */
export function rootPortPath(id: string, bridge: string): string {
  const isPlainName = /^[A-Za-z][\w-]*$/.test(bridge);
  return isPlainName ? `${id}.${bridge}.root-port` : instancePath(`${id}.root-port`, bridge);
}
