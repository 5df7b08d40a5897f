import { z } from 'zod';
import type { Topology } from '../../../model/topology/topology.ts';
import { suggestName } from '../../../base/text/suggest-name.ts';
import type { ParamRejection } from '../../../input/scenario/rejection.ts';
import { getRouterKernelNodes, getRouterNodes, validateRouterNodes } from '../clients/router-nodes.ts';
import type { ObserverKind, SignalSpec } from '../observer.ts';
import { nameListParam, pollParam, validateNoHostBits } from '../parameters.ts';
import { getSessionPairs } from '../peer-resolver.ts';
import { buildSessionPairSignals } from '../session-signals.ts';
import { toNeighborDiagramSignals } from '../diagram-signals.ts';
import { routingSignal, createSignalBuilder } from '../signal-builder.ts';
import { instancePath } from '../signal-path.ts';
import { listNodeNames, type RouterPair } from '../topology-queries.ts';
import { bgpChain } from './bgp-chain.ts';
import { describeSignals } from '../describe-signals.ts';

/**
 * The states of RFC 4271 8.2.2, in order. 'none' means that the session does not exist or the daemon is not running.
 */
export const BGP_STATES = ['none', 'idle', 'connect', 'active', 'opensent', 'openconfirm', 'established'] as const;
export type BgpState = (typeof BGP_STATES)[number];

/** The RFC states, by the name that both FRR and BIRD print. */
export const BGP_STATES_BY_NAME: Readonly<Record<string, BgpState>> = {
  Idle: 'idle',
  Connect: 'connect',
  Active: 'active',
  OpenSent: 'opensent',
  OpenConfirm: 'openconfirm',
  Established: 'established',
};

const DOWN_REASONS = [
  'none',
  'hold-timer',
  'bfd',
  'unreachable',
  'prefix-limit',
  'administrative',
  'closed',
  'daemon-down',
  'other',
] as const;
export type BgpDownReason = (typeof DOWN_REASONS)[number];

/** The name is inserted into a daemon command, so it must be a single word. */
const vrfNameSchema = z.string().regex(/^(?!all$)[\w.-]+$/, 'expected the name of one VRF, such as red');

const schema = z.strictObject({
  nodes: nameListParam.describe(
    'routers to observe (default: all nodes that run FRR or BIRD, with `state` signals for the pairs that share a network)',
  ),
  prefix: z
    .union([z.cidrv4(), z.cidrv6()], 'expected a prefix such as 10.0.0.0/24 or 2001:db8::/48')
    .optional()
    .describe('unicast prefix whose best path is tracked on each router'),
  vrf: z
    .union(
      [vrfNameSchema, z.record(z.string(), vrfNameSchema)],
      'expected a VRF name, or a name for each router: { pe1: red }',
    )
    .optional()
    .describe('VRF of `prefix`: one name, or a name per router such as `{ pe1: red }` (default: the default VRF)'),
  poll: pollParam('daemon'),
});

export type BgpParams = Readonly<z.output<typeof schema>>;

/** Defines the `bgp` observer, which tracks the BGP sessions and best paths of FRR and BIRD routers. */
export const bgp: ObserverKind<BgpParams> = {
  name: 'bgp',
  about: 'tracks BGP sessions as the daemons at both ends report them',
  schema,
  example: 'core: { bgp: { prefix: 10.0.10.0/24 } }',
  title: 'BGP',
  ...describeSignals({
    sessions: { text: 'established sessions', better: 'higher' },
    established: { text: 'all sessions', true: 'all established', false: 'not all established', better: 'higher' },
    paths: { text: 'paths to the prefix', better: 'higher' },
    flaps: { text: 'session losses', better: 'lower' },
    'stale-paths': { text: 'stale paths', better: 'lower' },
    state: { text: 'session state', better: { good: ['established'] } },
    reason: { text: 'last down reason', better: { good: ['none'] } },
    via: { text: 'source of the best path', better: { bad: ['none'] } },
    received: { text: 'prefixes received', better: 'depends' },
    sent: { text: 'prefixes advertised', better: 'depends' },
    'as-path-length': { text: 'AS path length', better: 'depends' },
  }),
  signals: (id, params, topology) => [
    routingSignal.count(
      `${id}.sessions`,
      'sessions',
      'number of sessions that are Established at both ends (at one end, if the peer is not observed)',
    ),
    routingSignal.boolean(
      `${id}.established`,
      'all configured sessions are Established, and so is every dynamic session that was Established earlier',
    ),
    ...getSessionPairs(params, topology).flatMap((pair) => buildSessionSignals(id, pair, params.poll)),
    ...buildPrefixSignals(id, params, topology),
  ],
  getDiagramSignals: (id, params, topology) =>
    toNeighborDiagramSignals(`${id}.state`, getSessionPairs(params, topology), BGP_STATES, ['none', 'idle']),
  validate: (params, topology) =>
    validateRouterNodes(params.nodes, topology) ??
    validateNoHostBits(params.prefix, 'prefix') ??
    validateVrf(params, topology),
  buildChain: bgpChain,
  getKernelNodes: getRouterKernelNodes,
  load: async () => (await import('./bgp-runtime.ts')).startBgp,
};

export function getNodeVrf({ vrf }: BgpParams, node: string): string | undefined {
  return typeof vrf === 'object' ? new Map(Object.entries(vrf)).get(node) : vrf;
}

function validateVrf({ nodes, prefix, vrf }: BgpParams, topology: Topology): ParamRejection | undefined {
  if (vrf === undefined) return undefined;
  if (prefix === undefined) {
    return {
      path: ['vrf'],
      message: "'vrf' applies only to 'prefix'; sessions are observed in all VRFs",
      expected: "'prefix' next to it",
    };
  }
  const routers = getRouterNodes(nodes, topology);
  const unknownRouter = typeof vrf === 'object' ? Object.keys(vrf).find((node) => !routers.includes(node)) : undefined;
  if (unknownRouter === undefined) return undefined;
  return {
    path: ['vrf', unknownRouter],
    message: `'${unknownRouter}' is not an observed router`,
    expected: `one of ${routers.join(', ')}`,
    near: suggestName(unknownRouter, routers),
  };
}

function buildSessionSignals(id: string, [from, to]: RouterPair, pollNs: number): readonly SignalSpec[] {
  const polledSignal = createSignalBuilder(pollNs);
  const pairPath = (name: string): string => instancePath(`${id}.${name}`, from, to);
  return [
    ...buildSessionPairSignals(id, [from, to], 'session', BGP_STATES, { idle: ['none'] }),
    routingSignal.state(pairPath('reason'), DOWN_REASONS, `why ${from} last lost its session with ${to}`),
    polledSignal.count(pairPath('received'), 'prefixes', `number of prefixes that ${from} has accepted from ${to}`),
    polledSignal.count(pairPath('sent'), 'prefixes', `number of prefixes that ${from} advertises to ${to}`),
  ];
}

function buildPrefixSignals(id: string, params: BgpParams, topology: Topology): readonly SignalSpec[] {
  const { nodes, prefix } = params;
  if (prefix === undefined) return [];
  const polledSignal = createSignalBuilder(params.poll);
  const sources = ['none', ...listNodeNames(topology)];
  return getRouterNodes(nodes, topology).flatMap((node) => [
    polledSignal.count(
      instancePath(`${id}.paths`, node),
      'paths',
      `number of valid paths from ${node} to ${prefix}, including stale paths but not dampened paths`,
    ),
    polledSignal.count(
      instancePath(`${id}.stale-paths`, node),
      'paths',
      `number of paths from ${node} to ${prefix} that graceful restart retains for a lost session`,
    ),
    polledSignal.state(
      instancePath(`${id}.via`, node),
      sources,
      `the router from which ${node} learned its best path to ${prefix}; ${node} itself for a local route`,
    ),
    polledSignal.count(
      instancePath(`${id}.as-path-length`, node),
      'hops',
      `length of the AS path from ${node} to ${prefix}; unknown while there is no path`,
    ),
  ]);
}
