import { z } from 'zod';
import { endpointName, isEndpoint, type Topology, type TopologyEndpoint } from '../../lab/topology.ts';
import { normalizeMac } from '../../net/mac-address.ts';
import { suggestName } from '../../scenario/suggest-name.ts';
import type { ParamRejection } from '../../scenario/rejection.ts';
import { getBridgeNames, getNodeEndpoints, isBridge, validateNodeNames } from '../topology-queries.ts';
import { EVENT_RESOLUTION_NS } from '../time-resolution.ts';
import { createCountSignal, type ObserverKind, type SignalSpec } from '../observer.ts';
import { nameListParam } from '../parameters.ts';
import { instancePath } from '../signal-path.ts';
import { arpChain } from './arp-chain.ts';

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
  preferences: {
    conflict: 'lower',
    misled: 'lower',
    owner: { bad: ['none', 'several'] },
    port: { bad: ['several'] },
    moves: 'depends',
    macs: 'depends',
    'mac-moves': 'depends',
  },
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
  load: async () => (await import('./arp-runtime.ts')).startArp,
};

export function getArpHosts({ address, nodes }: ArpParams, topology: Topology): readonly string[] {
  if (address === undefined) return [];
  const all = topology.nodes.filter((node) => !isBridge(node)).map(({ name }) => name);
  return [...new Set(nodes ?? all)];
}

export function getArpSwitches({ bridges }: ArpParams, topology: Topology): readonly string[] {
  return [...new Set(bridges ?? getBridgeNames(topology))];
}

/** Resolves the `mac` parameter to a MAC address, or to the endpoint whose address is tracked. */
export function resolveTrackedMac({ mac }: ArpParams, topology: Topology): string | TopologyEndpoint | undefined {
  if (mac === undefined) return undefined;
  return normalizeMac(mac) ?? listEndpoints(topology).find((end) => isEndpoint(mac, end));
}

function buildHostSignals(id: string, params: ArpParams, topology: Topology): readonly SignalSpec[] {
  const { address } = params;
  if (address === undefined) return [];
  const owners = withSpecialStates(topology.nodes.map(({ name }) => name));
  return [
    {
      path: `${id}.conflict`,
      valueType: 'boolean',
      unit: '',
      resolutionNs: EVENT_RESOLUTION_NS,
      about: `more than one node has ${address} or appears as its owner in a neighbor cache`,
    },
    {
      ...createCountSignal(
        `${id}.misled`,
        'hosts',
        `number of hosts that resolve ${address} to a node that does not have it`,
      ),
      range: { min: 0, max: getArpHosts(params, topology).length, isInteger: true },
    },
    createCountSignal(
      `${id}.moves`,
      'moves',
      `number of times that any host learned a different MAC address for ${address}, since the start`,
    ),
    ...getArpHosts(params, topology).flatMap((host) => [
      buildStateSignal(
        instancePath(`${id}.owner`, host),
        owners,
        `the node that ${host} resolves ${address} to; 'other' if the MAC address belongs to no node`,
      ),
      createCountSignal(
        instancePath(`${id}.moves`, host),
        'moves',
        `number of times that ${host} learned a different MAC address for ${address}, since the start`,
      ),
    ]),
  ];
}

function buildSwitchSignals(id: string, params: ArpParams, topology: Topology): readonly SignalSpec[] {
  return getArpSwitches(params, topology).flatMap((node) => {
    const macTableSignals = [
      createCountSignal(
        instancePath(`${id}.macs`, node),
        'addresses',
        `number of non-local addresses in the MAC table of ${node}`,
      ),
      createCountSignal(
        instancePath(`${id}.mac-moves`, node),
        'moves',
        `number of times that a MAC address moved to another port of ${node}, since the start`,
      ),
    ];
    if (params.mac === undefined) return macTableSignals;
    const ports = withSpecialStates(getNodeEndpoints(topology, node).map((end) => end.interface));
    const about = `the port where ${node} learned ${params.mac}; 'other' for a tunnel or a bond`;
    return [...macTableSignals, buildStateSignal(instancePath(`${id}.port`, node), ports, about)];
  });
}

function withSpecialStates(stateNames: readonly string[]): readonly string[] {
  return [...new Set([...stateNames, 'none', 'other', 'several'])];
}

function buildStateSignal(path: string, states: readonly string[], about: string): SignalSpec {
  return { path, about, states, unit: '', valueType: 'state', resolutionNs: EVENT_RESOLUTION_NS };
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
  const message = 'the lab has no bridge';
  if (mac !== undefined) return { path: ['mac'], message, expected: "'bridges' with a list of switches" };
  return address === undefined ? { message, expected: "'address' or 'bridges'" } : undefined;
}

function listEndpoints({ links }: Topology): readonly TopologyEndpoint[] {
  return links.flatMap(({ a, b }) => [a, b]);
}
