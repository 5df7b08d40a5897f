import { z } from 'zod';
import {
  endpointName,
  isEndpoint,
  type Topology,
  type TopologyEndpoint,
} from '../../lab/topology.ts';
import { readMac } from '../../mac-address.ts';
import { nearName } from '../../scenario/near-name.ts';
import type { Refusal } from '../../scenario/refusal.ts';
import { bridgeNames, endpointsOf, isBridge, refuseNodes } from '../lab-view.ts';
import { EVENT_RESOLUTION_NS } from '../lateness.ts';
import type { ObserverKind, SignalSpec } from '../observer.ts';
import { names } from '../parameters.ts';
import { instance } from '../signal-path.ts';
import { arpChain } from './arp-chain.ts';

const schema = z.strictObject({
  address: z
    .union([z.ipv4(), z.ipv6()])
    .optional()
    .describe('IP address, without a prefix length (default: observe only the switches)'),
  nodes: names.describe(
    'hosts whose neighbor caches are observed (default: all nodes except bridges)',
  ),
  mac: z
    .string()
    .optional()
    .describe(
      'MAC address to track in the switches, or an endpoint such as `h1:eth1` to use its MAC address',
    ),
  bridges: names.describe('switches to observe (default: all bridges)'),
});

export type ArpParams = Readonly<z.output<typeof schema>>;

export const arp: ObserverKind<ArpParams> = {
  name: 'arp',
  about:
    'tracks how each host resolves an IP address (ARP or IPv6 neighbor discovery), and the MAC tables of switches',
  schema,
  example: "gateway: { arp: { address: 10.0.10.1, mac: 'fw-a:eth1' } }",
  better: {
    conflict: 'lower',
    misled: 'lower',
    owner: { bad: ['none', 'several'] },
    port: { bad: ['several'] },
    moves: 'depends',
    macs: 'depends',
    'mac-moves': 'depends',
  },
  signals: (id, params, topology) => [
    ...hostSignals(id, params, topology),
    ...switchSignals(id, params, topology),
  ],
  refuse: (params, topology) =>
    refuseNodes(params.nodes, topology, ['nodes']) ??
    refuseNodes(params.bridges, topology, ['bridges']) ??
    refuseMac(params, topology) ??
    refuseIdle(params, topology),
  chain: arpChain,
  load: async () => (await import('./arp-run.ts')).startArp,
};

export function watchedHosts({ address, nodes }: ArpParams, topology: Topology): readonly string[] {
  if (address === undefined) return [];
  const all = topology.nodes.filter((node) => !isBridge(node)).map(({ name }) => name);
  return [...new Set(nodes ?? all)];
}

export function watchedSwitches({ bridges }: ArpParams, topology: Topology): readonly string[] {
  return [...new Set(bridges ?? bridgeNames(topology))];
}

/** What the parameter `mac` names: an address, or the endpoint that has it. */
export function followedMac(
  { mac }: ArpParams,
  topology: Topology,
): string | TopologyEndpoint | undefined {
  if (mac === undefined) return undefined;
  return readMac(mac) ?? endpoints(topology).find((end) => isEndpoint(mac, end));
}

function hostSignals(id: string, params: ArpParams, topology: Topology): readonly SignalSpec[] {
  const { address } = params;
  if (address === undefined) return [];
  const owners = statesOf(topology.nodes.map(({ name }) => name));
  return [
    {
      path: `${id}.conflict`,
      valueType: 'boolean',
      unit: '',
      resolutionNs: EVENT_RESOLUTION_NS,
      about: `more than one node has ${address} or appears as its owner in a neighbor cache`,
    },
    {
      ...count(
        `${id}.misled`,
        'hosts',
        `number of hosts that resolve ${address} to a node that does not have it`,
      ),
      range: { min: 0, max: watchedHosts(params, topology).length, isInteger: true },
    },
    count(
      `${id}.moves`,
      'moves',
      `number of times that any host learned a different MAC address for ${address}, since the start`,
    ),
    ...watchedHosts(params, topology).flatMap((host) => [
      state(
        instance(`${id}.owner`, host),
        owners,
        `the node that ${host} resolves ${address} to; 'other' if the MAC address belongs to no node`,
      ),
      count(
        instance(`${id}.moves`, host),
        'moves',
        `number of times that ${host} learned a different MAC address for ${address}, since the start`,
      ),
    ]),
  ];
}

function switchSignals(id: string, params: ArpParams, topology: Topology): readonly SignalSpec[] {
  return watchedSwitches(params, topology).flatMap((node) => {
    const table = [
      count(
        instance(`${id}.macs`, node),
        'addresses',
        `number of non-local addresses in the MAC table of ${node}`,
      ),
      count(
        instance(`${id}.mac-moves`, node),
        'moves',
        `number of times that a MAC address moved to another port of ${node}, since the start`,
      ),
    ];
    if (params.mac === undefined) return table;
    const ports = statesOf(endpointsOf(topology, node).map((end) => end.interface));
    const about = `the port where ${node} learned ${params.mac}; 'other' for a tunnel or a bond`;
    return [...table, state(instance(`${id}.port`, node), ports, about)];
  });
}

function statesOf(named: readonly string[]): readonly string[] {
  return [...new Set([...named, 'none', 'other', 'several'])];
}

function count(path: string, unit: string, about: string): SignalSpec {
  return { path, about, unit, valueType: 'count', resolutionNs: EVENT_RESOLUTION_NS };
}

function state(path: string, states: readonly string[], about: string): SignalSpec {
  return { path, about, states, unit: '', valueType: 'state', resolutionNs: EVENT_RESOLUTION_NS };
}

function refuseMac(params: ArpParams, topology: Topology): Refusal | undefined {
  const { mac } = params;
  if (mac === undefined || followedMac(params, topology) !== undefined) return undefined;
  return {
    path: ['mac'],
    message: `'${mac}' is neither a link endpoint nor a MAC address`,
    near: nearName(mac, endpoints(topology).map(endpointName)),
  };
}

/** Parameters that would watch nothing. */
function refuseIdle(params: ArpParams, topology: Topology): Refusal | undefined {
  const { address, nodes, mac } = params;
  if (address === undefined && nodes !== undefined) {
    return {
      path: ['nodes'],
      message: "'nodes' applies only when an address is observed",
      expected: "'address' next to 'nodes'",
    };
  }
  if (address !== undefined && watchedHosts(params, topology).length === 0) {
    return {
      path: ['address'],
      message: 'there are no hosts to observe, because every node in the lab is a bridge',
      expected: "'nodes' with a list of hosts",
    };
  }
  if (watchedSwitches(params, topology).length > 0) return undefined;
  const message = 'the lab has no bridge';
  if (mac !== undefined)
    return { path: ['mac'], message, expected: "'bridges' with a list of switches" };
  return address === undefined ? { message, expected: "'address' or 'bridges'" } : undefined;
}

function endpoints({ links }: Topology): readonly TopologyEndpoint[] {
  return links.flatMap(({ a, b }) => [a, b]);
}
