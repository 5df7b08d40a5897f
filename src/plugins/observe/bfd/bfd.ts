import { z } from 'zod';
import { getRouterKernelNodes, validateRouterNodes } from '../clients/router-nodes.ts';
import type { ObserverKind } from '../observer.ts';
import { nameListParam, pollParam } from '../parameters.ts';
import { getSessionPairs } from '../peer-resolver.ts';
import { buildSessionPairSignals } from '../session-signals.ts';
import { toNeighborDiagramSignals } from '../diagram-signals.ts';
import { routingSignal, createSignalBuilder } from '../signal-builder.ts';
import { instancePath } from '../signal-path.ts';
import { describeSignals } from '../describe-signals.ts';
import { neighborChain } from '../neighbor-chain.ts';

/**
 * The states of RFC 5880 6.2. Init counts as 'down', because bfdd does not log it. 'none' means that the session does
 * not exist.
 */
export const BFD_STATES = ['none', 'admin-down', 'down', 'up'] as const;
export type BfdState = (typeof BFD_STATES)[number];

/**
 * The codes of RFC 5880 4.1, with the three path-down codes merged. 'daemon-down' means that the router's local daemon
 * exited.
 */
const DIAGNOSTICS = [
  'none',
  'time-expired',
  'echo-failed',
  'neighbor-down',
  'forwarding-reset',
  'path-down',
  'admin-down',
  'daemon-down',
] as const;
export type BfdDiagnostic = (typeof DIAGNOSTICS)[number];

const schema = z.strictObject({
  nodes: nameListParam.describe(
    'routers to observe (default: all nodes that run FRR or BIRD, with `state` signals for the pairs that share a network)',
  ),
  poll: pollParam('daemon'),
});

export type BfdParams = Readonly<z.output<typeof schema>>;

/** Defines the `bfd` observer, which tracks the BFD sessions of FRR and BIRD routers. */
export const bfd: ObserverKind<BfdParams> = {
  name: 'bfd',
  about: 'tracks BFD sessions, their detection times, and why they went down',
  schema,
  example: 'fast: { bfd: {} }',
  title: 'BFD',
  ...describeSignals({
    sessions: { text: 'sessions up', better: 'higher' },
    up: { text: 'all sessions', true: 'all up', false: 'not all up', better: 'higher' },
    flaps: { text: 'session losses', better: 'lower' },
    'detection-time': { text: 'detection time', better: 'lower' },
    state: { text: 'session state', better: { good: ['up'] } },
    diagnostic: { text: 'last down reason', better: { good: ['none'] } },
  }),
  signals: (id, params, topology) => [
    routingSignal.count(
      `${id}.sessions`,
      'sessions',
      'number of sessions that are Up at both ends (at one end, if the peer is not observed)',
    ),
    routingSignal.boolean(`${id}.up`, 'all sessions are Up, including every session that was Up earlier'),
    ...getSessionPairs(params, topology).flatMap(([from, to]) => [
      ...buildSessionPairSignals(id, [from, to], 'session', BFD_STATES, { down: ['none'] }),
      routingSignal.state(
        instancePath(`${id}.diagnostic`, from, to),
        DIAGNOSTICS,
        `the diagnostic code from the last time that ${from} lost its session with ${to}`,
      ),
      createSignalBuilder(params.poll).duration(
        instancePath(`${id}.detection-time`, from, to),
        `negotiated time that ${from} waits for a control packet from ${to}; unknown unless the session is Up`,
      ),
    ]),
  ],
  getDiagramSignals: (id, params, topology) =>
    toNeighborDiagramSignals(`${id}.state`, getSessionPairs(params, topology), BFD_STATES, [
      'none',
      'admin-down',
      'down',
    ]),
  validate: ({ nodes }, topology) => validateRouterNodes(nodes, topology),
  buildChain: (log) => [
    ...neighborChain(log, 'bfd', 'diagnostic'),
    // The state stays 'up' if one of several parallel sessions goes down.
    ...log.changes('diagnostic', ({ keys: [node, peer], to, getRelated }) =>
      to === 'none' || getRelated('state') !== 'up' ? undefined : `${node} reported BFD diagnostic ${to} for ${peer}`,
    ),
  ],
  getKernelNodes: getRouterKernelNodes,
  load: async () => (await import('./bfd-runtime.ts')).startBfd,
};
