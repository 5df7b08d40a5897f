import { z } from 'zod';
import type { Topology, TopologyNode } from '../../../model/topology/topology.ts';
import { count } from '../../../input/scenario/units.ts';
import { getIpFamily } from '../../../base/net/ip-address.ts';
import { createHolderSignal, createSignalBuilder, eventSignal } from '../signal-builder.ts';
import { isBridge, validateLinkNames, validateNodeNames, listNodeNames } from '../topology-queries.ts';
import type { ObserverKind } from '../observer.ts';
import { nameListParam, vlanParam } from '../parameters.ts';
import { toNodeDiagramSignals } from '../diagram-signals.ts';
import { instancePath } from '../signal-path.ts';
import { explainHiddenFrames, explainHiddenState, isVendor, markUnobservable } from '../vendor-nodes.ts';
import { describeSignals } from '../describe-signals.ts';

/**
 * The usual advertisement interval. It limits the time resolution, because the end of a router's advertisements shows
 * only when the next one is missing. A group with a longer interval gets a coarser resolution at run time.
 */
const ADVERT_RESOLUTION_NS = 1_000_000_000;

const schema = z.strictObject({
  group: count({ min: 1, max: 255 }).describe('virtual router ID (VRID)'),
  nodes: nameListParam.describe(
    'routers to observe (default: all vendor nodes and nodes that run keepalived; the totals are unknown if another node advertises the group)',
  ),
  address: z
    .union([z.ipv4(), z.ipv6()], 'expected an IP address such as 10.0.0.1 or 2001:db8::1')
    .optional()
    .describe('virtual address (default: all advertised addresses; the holder is unknown while it lacks one of them)'),
  family: z
    .enum(['ipv4', 'ipv6'])
    .optional()
    .describe('address family, if an IPv4 group and an IPv6 group share the VRID'),
  vlan: vlanParam.optional().describe('VLAN of the group, such as 10; 0 means untagged, and "100.10" is QinQ'),
  on: z.string().optional().describe('a link or endpoint in the LAN of the group, if several LANs use the VRID'),
});

export type VrrpParams = Readonly<z.output<typeof schema>>;

/**
 * Defines the `vrrp` observer (RFC 3768 and 9568). Address events show which routers really hold the virtual address,
 * even if a daemon was killed. Captured advertisements show which routers claim to be master.
 */
export const vrrp: ObserverKind<VrrpParams> = {
  name: 'vrrp',
  about: 'tracks which routers hold a VRRP virtual address, and which routers advertise as master',
  schema,
  example: 'gw: { vrrp: { group: 51 } }',
  title: 'VRRP',
  ...describeSignals({
    takeovers: { text: 'takeovers', better: 'lower' },
    transitions: { text: 'master transitions', better: 'lower' },
    masters: { text: 'masters', better: 'one' },
    claimants: { text: 'advertising routers', better: 'one' },
    master: { text: 'current master', better: { bad: ['none', 'several'] } },
    'newest-master': { text: 'newest master', better: { bad: ['none'] } },
    holds: { text: 'role', true: 'master', false: 'not master', better: 'depends' },
    advertising: { text: 'advertisements', true: 'advertising', false: 'silent', better: 'depends' },
  }),
  signals(id, params, topology) {
    const nodes = getVrrpNodes(params, topology);
    const advertSignal = createSignalBuilder(ADVERT_RESOLUTION_NS);
    const advice = `use ${id}.claimants and ${id}.advertising`;
    return [
      ...markUnobservable(explainHiddenState(nodes, topology, advice), [
        eventSignal.count(`${id}.masters`, 'masters', 'number of routers that hold the virtual address', nodes.length),
        createHolderSignal(`${id}.master`, nodes, 'the router that holds the virtual address'),
        eventSignal.state(
          `${id}.newest-master`,
          [...nodes, 'none'],
          'the holder of the virtual address that acquired it last, even if an old master still holds it too',
        ),
        eventSignal.counter(
          `${id}.takeovers`,
          'takeovers',
          'number of times that a router acquired the virtual address',
        ),
        eventSignal.counter(`${id}.transitions`, 'transitions', 'another name for `takeovers`'),
      ]),
      ...markUnobservable(explainHiddenFrames(nodes, topology), [
        advertSignal.count(`${id}.claimants`, 'routers', 'number of routers that advertise as master', nodes.length),
      ]),
      ...nodes.flatMap((node) => [
        ...markUnobservable(explainHiddenState([node], topology, advice), [
          eventSignal.boolean(instancePath(`${id}.holds`, node), `${node} holds the virtual address`),
        ]),
        ...markUnobservable(explainHiddenFrames([node], topology), [
          advertSignal.boolean(instancePath(`${id}.advertising`, node), `${node} advertises as master`),
        ]),
      ]),
    ];
  },
  getDiagramSignals: (id, params, topology) =>
    toNodeDiagramSignals(`${id}.holds`, getVrrpNodes(params, topology), { true: { say: 'master', look: 'lead' } }, id),
  validate(params, topology) {
    const { nodes, on, address, family } = params;
    const rejection =
      validateNodeNames(nodes, topology, ['nodes'], (node) =>
        isBridge(node) ? `'${node.name}' is a bridge and cannot be a VRRP router` : undefined,
      ) ?? validateLinkNames(on, topology, ['on']);
    if (rejection !== undefined) return rejection;
    if (address !== undefined && family !== undefined && getIpFamily(address) !== family) {
      return { message: `${address} is not an ${family} address`, path: ['address'] };
    }
    return getVrrpNodes(params, topology).length === 0
      ? { message: 'no node in the lab can be a VRRP router' }
      : undefined;
  },
  buildChain: (log, { group }) => [
    ...log.losses('vrrp', (summary) => {
      const [, vrid, source = ''] = /vrid (\d+) .* from (\S+)/u.exec(summary) ?? [];
      return Number(vrid) === group ? `VRRP advertisements from ${source} for VRID ${group}` : undefined;
    }),
    ...log.changes(
      'holds',
      ({ keys: [node], to }) =>
        `${node} ${to === true ? 'became master' : 'released the virtual address'} for VRID ${group}`,
    ),
  ],
  getKernelNodes: () => ({}),
  load: async () => (await import('./vrrp-runtime.ts')).startVrrp,
};

/**
 * Returns the observed nodes: those listed, or else the vendor nodes and those configured for keepalived, or else all
 * nodes except bridges.
 */
export function getVrrpNodes(params: VrrpParams, topology: Topology): readonly string[] {
  if (params.nodes !== undefined) return params.nodes;
  const routers = listNodeNames(topology, (node) => runsKeepalived(node) || isVendor(node));
  return routers.length > 0 ? routers : listNodeNames(topology, (node) => !isBridge(node));
}

export function runsKeepalived({ mappedImage, packages = [], binds }: TopologyNode): boolean {
  const isConfigured = binds.some(({ target }) => target.startsWith('/etc/keepalived'));
  return mappedImage === 'keepalived' || packages.includes('keepalived') || isConfigured;
}
