import { z } from 'zod';
import { unique } from '../../../base/collections/lists.ts';
import {
  endpointName,
  isEndpoint,
  listEndpoints,
  type Topology,
  type TopologyEndpoint,
} from '../../../model/topology/topology.ts';
import { normalizeMac } from '../../../base/net/mac-address.ts';
import { suggestName } from '../../../base/text/suggest-name.ts';
import type { ParamRejection } from '../../../input/scenario/rejection.ts';
import { eventSignal } from '../signal-builder.ts';
import { getBridgeNames, getPortNames, isBridge, listNodeNames, validateNodeNames } from '../topology-queries.ts';
import type { ObserverKind, SignalSpec } from '../observer.ts';
import { nameListParam } from '../parameters.ts';
import { instancePath } from '../signal-path.ts';
import { arpChain } from './arp-chain.ts';
import { describeSignals } from '../describe-signals.ts';

const schema = z.strictObject({
  address: z
    .union([z.ipv4(), z.ipv6()])
    .optional()
    .describe('IP address, without a prefix length (default: observe only the switches)'),
  nodes: nameListParam.describe('hosts whose neighbor caches are observed (default: all nodes except bridges)'),
  mac: z
    .string()
    .optional()
    .describe('MAC address to track in the switches, or an endpoint such as `h1:eth1` to use its MAC address'),
  bridges: nameListParam.describe('switches to observe (default: all bridges)'),
});

export type ArpParams = Readonly<z.output<typeof schema>>;

/** Defines the `arp` observer, which tracks the neighbor caches of hosts and the MAC tables of switches. */
export const arp: ObserverKind<ArpParams> = {
  name: 'arp',
  about: 'tracks how each host resolves an IP address (ARP or IPv6 neighbor discovery), and the MAC tables of switches',
  schema,
  example: "gateway: { arp: { address: 10.0.10.1, mac: 'fw-a:eth1' } }",
  title: 'ARP',
  ...describeSignals({
    conflict: { text: 'address conflict', true: 'conflict', false: 'no conflict', better: 'lower' },
    misled: { text: 'hosts with a wrong entry', better: 'lower' },
    owner: { text: 'cached owner', better: { bad: ['none', 'several'] } },
    port: { text: 'switch port of the address', better: { bad: ['several'] } },
    moves: { text: 'MAC address changes', better: 'depends' },
    macs: { text: 'MAC table size', better: 'depends' },
    'mac-moves': { text: 'MAC moves between ports', better: 'depends' },
  }),
  signals: (id, params, topology) => [
    ...buildHostSignals(id, params, topology),
    ...buildSwitchSignals(id, params, topology),
  ],
  validate: (params, topology) =>
    validateNodeNames(params.nodes, topology, ['nodes']) ??
    validateNodeNames(params.bridges, topology, ['bridges']) ??
    validateMac(params, topology) ??
    validateHasTargets(params, topology),
  buildChain: arpChain,
  getKernelNodes: (params, topology) => ({
    // Any node may have the address, or own the MAC address to which it resolves.
    '': params.address === undefined ? [] : listNodeNames(topology),
    bridges: getArpSwitches(params, topology),
    mac: listEndpoints(topology).flatMap((end) => (isEndpoint(params.mac ?? '', end) ? end.node : [])),
  }),
  load: async () => (await import('./arp-runtime.ts')).startArp,
};

export function getArpHosts({ address, nodes }: ArpParams, topology: Topology): readonly string[] {
  if (address === undefined) return [];
  return unique(nodes ?? listNodeNames(topology, (node) => !isBridge(node)));
}

export function getArpSwitches({ bridges }: ArpParams, topology: Topology): readonly string[] {
  return unique(bridges ?? getBridgeNames(topology));
}

/** Resolves the `mac` parameter to a MAC address, or to the endpoint whose address is tracked. */
export function resolveTrackedMac({ mac }: ArpParams, topology: Topology): string | TopologyEndpoint | undefined {
  if (mac === undefined) return undefined;
  return normalizeMac(mac) ?? listEndpoints(topology).find((end) => isEndpoint(mac, end));
}

function buildHostSignals(id: string, params: ArpParams, topology: Topology): readonly SignalSpec[] {
  const { address } = params;
  if (address === undefined) return [];
  const hosts = getArpHosts(params, topology);
  const owners = withSpecialStates(listNodeNames(topology));
  const describeMoves = (host: string): string =>
    `number of times that ${host} learned a different MAC address for ${address}`;
  return [
    eventSignal.boolean(
      `${id}.conflict`,
      `more than one node has ${address} or appears as its owner in a neighbor cache`,
    ),
    eventSignal.count(
      `${id}.misled`,
      'hosts',
      `number of hosts that resolve ${address} to a node that does not have it`,
      hosts.length,
    ),
    eventSignal.counter(`${id}.moves`, 'moves', describeMoves('any host')),
    ...hosts.flatMap((host) => [
      eventSignal.state(
        instancePath(`${id}.owner`, host),
        owners,
        `the node that ${host} resolves ${address} to; 'other' if the MAC address belongs to no node`,
      ),
      eventSignal.counter(instancePath(`${id}.moves`, host), 'moves', describeMoves(host)),
    ]),
  ];
}

function buildSwitchSignals(id: string, params: ArpParams, topology: Topology): readonly SignalSpec[] {
  return getArpSwitches(params, topology).flatMap((node) => {
    const macTableSignals = [
      eventSignal.count(
        instancePath(`${id}.macs`, node),
        'addresses',
        `number of non-local addresses in the MAC table of ${node}`,
      ),
      eventSignal.counter(
        instancePath(`${id}.mac-moves`, node),
        'moves',
        `number of times that a MAC address moved to another port of ${node}`,
      ),
    ];
    if (params.mac === undefined) return macTableSignals;
    const ports = withSpecialStates(getPortNames(topology, node));
    const about = `the port where ${node} learned ${params.mac}; 'other' for a tunnel or a bond`;
    return [...macTableSignals, eventSignal.state(instancePath(`${id}.port`, node), ports, about)];
  });
}

function withSpecialStates(stateNames: readonly string[]): readonly string[] {
  return unique([...stateNames, 'none', 'other', 'several']);
}

function validateMac(params: ArpParams, topology: Topology): ParamRejection | undefined {
  const { mac } = params;
  if (mac === undefined || resolveTrackedMac(params, topology) !== undefined) return undefined;
  return {
    path: ['mac'],
    message: `'${mac}' is neither a link endpoint nor a MAC address`,
    near: suggestName(mac, listEndpoints(topology).map(endpointName)),
  };
}

/** Rejects parameters that would leave nothing to observe. */
function validateHasTargets(params: ArpParams, topology: Topology): ParamRejection | undefined {
  const { address, nodes, mac } = params;
  if (address === undefined && nodes !== undefined) {
    return {
      path: ['nodes'],
      message: "'nodes' applies only when an address is observed",
      expected: "'address' next to 'nodes'",
    };
  }
  if (address !== undefined && getArpHosts(params, topology).length === 0) {
    return {
      path: ['address'],
      message: 'there are no hosts to observe, because every node in the lab is a bridge',
      expected: "'nodes' with a list of hosts",
    };
  }
  if (getArpSwitches(params, topology).length > 0) return undefined;
  if (mac !== undefined) {
    return {
      path: ['mac'],
      message: "'mac' tracks an address in the MAC tables of switches, but the lab has no switch",
      hint: "remove 'mac', or list the nodes that contain a Linux bridge in 'bridges'",
    };
  }
  if (address !== undefined) return undefined;
  return {
    message: "there is nothing to observe: 'address' is not set, and the lab has no switch",
    expected: "'address' or 'bridges'",
  };
}
