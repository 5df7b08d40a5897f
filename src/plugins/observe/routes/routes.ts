import { z } from 'zod';
import { unique } from '../../../base/collections/lists.ts';
import { hasHostBits, toHostAddress, toNetworkPrefix } from '../../../base/net/ip-prefix.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import type { ParamRejection } from '../../../input/scenario/rejection.ts';
import { eventSignal } from '../signal-builder.ts';
import { isBridge, validateNodeNames, listNodeNames } from '../topology-queries.ts';
import type { ObserverKind, SignalSpec } from '../observer.ts';
import { nameListParam } from '../parameters.ts';
import { instancePath } from '../signal-path.ts';
import { routesChain } from './routes-chain.ts';
import { describeSignals } from '../describe-signals.ts';

/** The possible outcomes for a node's packets to a prefix. */
const ROUTING_OUTCOMES = ['delivered', 'no-route', 'black-hole', 'loop'] as const;
export type RoutingOutcome = (typeof ROUTING_OUTCOMES)[number];

const MAX_PREFIXES = 100;

const anyPrefix = z.union([z.ipv4(), z.ipv6(), z.cidrv4(), z.cidrv6()]);
const prefixSchema = z
  .string()
  .refine(
    (text) => anyPrefix.safeParse(text).success,
    'expected a prefix or an address such as 10.0.2.0/24 or 2001:db8::1',
  );

const schema = z.strictObject({
  nodes: nameListParam.describe('source nodes whose packets are traced (default: all nodes except bridges)'),
  prefixes: z
    .array(prefixSchema)
    .min(1)
    .max(MAX_PREFIXES)
    .optional()
    .describe(
      `up to ${MAX_PREFIXES} prefixes or addresses to trace; each gets \`via\` and \`fate\` signals (default: all prefixes that a node routes via a gateway, except default routes)`,
    ),
  vrf: z
    .string()
    .min(1)
    .optional()
    .describe('packets start in this VRF on the nodes that have it (default: the default VRF)'),
});

export type RoutesParams = Readonly<z.output<typeof schema>>;

/** Defines the `routes` observer, which traces packets through the kernel tables of all nodes without sending any. */
export const routes: ObserverKind<RoutesParams> = {
  name: 'routes',
  about: 'tracks the forwarding tables of all nodes, and detects black holes and routing loops after every change',
  schema,
  example: 'fib: { routes: { prefixes: [10.0.10.0/24] } }',
  title: 'Routes',
  ...describeSignals({
    complete: { text: 'reachability', true: 'complete', false: 'incomplete', better: 'higher' },
    'black-holes': { text: 'black-holed prefixes', better: 'lower' },
    loops: { text: 'looping prefixes', better: 'lower' },
    unreachable: { text: 'unreachable prefixes', better: 'lower' },
    via: { text: 'next hop', better: { bad: ['none'] } },
    fate: { text: 'forwarding result', better: { good: ['delivered'] } },
    changes: { text: 'changes', better: 'depends' },
    size: { text: 'table size', better: 'depends' },
  }),
  signals(id, params, topology) {
    // The number of discovered prefixes is not known before the run.
    const prefixCount = params.prefixes?.length;
    const pairCount = prefixCount && prefixCount * getSourceNodes(params, topology).length;
    const viaStates = unique(['local', 'none', 'several', ...listNodeNames(topology)]);
    const buildPrefixSignals = (node: string, to: string): readonly SignalSpec[] => [
      eventSignal.state(instancePath(`${id}.via`, node, to), viaStates, `the next-hop node of ${node} for ${to}`),
      eventSignal.state(
        instancePath(`${id}.fate`, node, to),
        ROUTING_OUTCOMES,
        `what happens to packets from ${node} to ${to}; the worst outcome if it differs between paths or parts of the prefix`,
      ),
    ];
    return [
      eventSignal.boolean(
        `${id}.complete`,
        'every node has a working route to every prefix, including prefixes that were routed earlier',
      ),
      {
        ...eventSignal.count(
          `${id}.black-holes`,
          'prefixes',
          'number of prefixes with a route that leads into a black hole',
          prefixCount,
        ),
        role: 'convergence',
      },
      eventSignal.count(`${id}.loops`, 'prefixes', 'number of prefixes with a routing loop', prefixCount),
      eventSignal.count(
        `${id}.unreachable`,
        'pairs',
        'number of node and prefix pairs where the node cannot reach the prefix; counts only nodes with a link up, and prefixes that are listed or still routed',
        pairCount,
      ),
      eventSignal.counter(`${id}.changes`, 'changes', 'number of routes added, removed or changed'),
      ...getSourceNodes(params, topology).flatMap((node) => [
        eventSignal.count(
          instancePath(`${id}.size`, node),
          'prefixes',
          `number of prefixes in the routing table of ${node}`,
        ),
        ...(params.prefixes ?? []).flatMap((to) => buildPrefixSignals(node, to)),
      ]),
    ];
  },
  getDiagramSignals: (id, params, topology) =>
    getSourceNodes(params, topology).flatMap((node) =>
      (params.prefixes ?? []).map((to) => ({
        signal: instancePath(`${id}.fate`, node, to),
        at: { type: 'node', node },
        as: {
          'no-route': { say: 'no route', look: 'wait' },
          'black-hole': { say: 'traffic is black-holed', look: 'bad' },
          loop: { say: 'routing loop', look: 'bad' },
        },
      })),
    ),
  validate: ({ nodes, prefixes = [] }, topology) =>
    validateNodeNames(nodes, topology, ['nodes']) ?? validatePrefixes(prefixes),
  buildChain: routesChain,
  // A path may lead through any node.
  getKernelNodes: (_, topology) => ({ '': listNodeNames(topology) }),
  load: async () => (await import('./routes-runtime.ts')).startRoutes,
};

export function getSourceNodes({ nodes }: RoutesParams, topology: Topology): readonly string[] {
  return unique(nodes ?? listNodeNames(topology, (node) => !isBridge(node)));
}

function validatePrefixes(prefixes: readonly string[]): ParamRejection | undefined {
  const networks = prefixes.map((text) => toNetworkPrefix(text));
  for (const [i, text] of prefixes.entries()) {
    const [network, path] = [toNetworkPrefix(text), ['prefixes', i]];
    if (hasHostBits(text)) {
      const expected = `${network} or ${toHostAddress(text)}`;
      return { message: `'${text}' has host bits set`, expected, path };
    }
    if (networks.indexOf(network) < i) return { message: `'${text}' is listed twice`, path };
  }
  return undefined;
}
