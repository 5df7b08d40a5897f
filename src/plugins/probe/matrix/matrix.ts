import { z } from 'zod';
import { getOwn } from '../../../base/collections/maps.ts';
import { unique } from '../../../base/collections/lists.ts';
import { validateNodeNames } from '../../observe/topology-queries.ts';
import { instancePath } from '../../observe/signal-path.ts';
import { rejectUnknownName } from '../../../input/scenario/rejection.ts';
import { NS_PER_S, duration, rate } from '../../../input/scenario/units.ts';
import { createSignalBuilder } from '../../observe/signal-builder.ts';
import { probeAddressSchema } from '../endpoints.ts';
import { flowsSchema } from '../flows/flows.ts';
import {
  MAX_PACKETS_PER_S,
  packetProbeShape,
  validatePacketParams,
  type PacketProbeParams,
} from '../packets/packets.ts';
import type { ProbeKind, ReachSignal } from '../probe.ts';
import { createCutFormat } from './cut-format.ts';
import { matrixChain } from './matrix-chain.ts';
import { describeSignals } from '../../observe/describe-signals.ts';

/** Enough for a full mesh of 32 nodes. Each pair uses two of the engine's 4096 file descriptors. */
const MAX_PAIRS = 1000;
/** Each further flow of a pair uses one more file descriptor. */
const MAX_TOTAL_FLOWS = 2000;

const nodesSchema = z.union([z.string(), z.array(z.string()).min(1)]);

/** Returns the pairs, ordered by sender and then by receiver. */
export function listMatrixPairs(id: string, params: MatrixParams): readonly ReachSignal[] {
  const senders = unique([params.from].flat());
  const receivers = unique([params.to ?? senders].flat());
  return senders.flatMap((from) =>
    receivers.filter((to) => to !== from).map((to) => ({ from, to, signal: instancePath(`${id}.reaches`, from, to) })),
  );
}

export function getHitSignal(id: string, { from, to }: Pick<ReachSignal, 'from' | 'to'>): string {
  return instancePath(`${id}.hit`, from, to);
}

/** Returns the `udp` probe parameters for one pair. */
export function toFlowParams(
  { from, to }: ReachSignal,
  { addresses, sources = {}, ...params }: MatrixParams,
): PacketProbeParams {
  return { ...params, from, to, address: getOwn(addresses, to), source: getOwn(sources, from) };
}

const schema = z.strictObject({
  from: nodesSchema.describe('source nodes'),
  to: nodesSchema.optional().describe('destination nodes (default: the nodes in `from`)'),
  addresses: z
    .record(z.string(), probeAddressSchema)
    .default({})
    .describe('map from node to destination address, for nodes that have several addresses'),
  sources: z
    .record(z.string(), probeAddressSchema)
    .optional()
    .describe('map from node to source address, such as a loopback address (default: selected by the route)'),
  vrf: packetProbeShape.vrf.describe(
    '[VRF](probes.md#vrfs) in which to send, on the nodes that have it (default: the VRF of the source address)',
  ),
  family: packetProbeShape.family,
  rate: rate({ min: 1, max: 1000 })
    .default(2)
    .describe('packets per second for each pair, 1/s to 1000/s (default 2/s)'),
  flows: flowsSchema,
  size: packetProbeShape.size,
  fragment: packetProbeShape.fragment,
  timeout: packetProbeShape.timeout,
  poll: duration({ min: NS_PER_S / 2, max: 60 * NS_PER_S })
    .optional()
    .describe(
      'how often chaos collects the results, 500ms to 60s (default 500ms). A longer interval saves CPU time and gives the same values, but `ready`, triggers and guards see them later',
    ),
});

export type MatrixParams = Readonly<z.output<typeof schema>>;

/**
 * The `matrix` probe. It sends a separate one-way flow in each direction between two nodes, so it can detect loss in
 * only one direction.
 */
export const matrix: ProbeKind<MatrixParams> = {
  name: 'matrix',
  about: 'sends UDP packets between all pairs of nodes, and reports which nodes can reach each other',
  schema,
  example: 'mesh: { matrix: { from: [client-a, fw-a, server], rate: 2/s } }',
  title: 'Reachability',
  ...describeSignals({
    ok: { text: 'all pairs', true: 'all reachable', false: 'not all reachable', better: 'higher' },
    reaches: { text: 'one pair', true: 'reachable', false: 'unreachable', better: 'higher' },
    unreachable: { text: 'unreachable pairs', better: 'lower' },
    hit: { text: 'flows hit', better: 'lower' },
    cut: { text: 'partition', better: { good: ['none'] } },
  }),
  signals(id, params) {
    const signal = createSignalBuilder(Math.ceil(NS_PER_S / params.rate));
    const pairs = listMatrixPairs(id, params);
    const reachability = [
      signal.boolean(`${id}.ok`, 'every sender reaches every receiver'),
      signal.text(
        `${id}.cut`,
        createCutFormat(pairs),
        "the unreachable pairs, such as 'a, b > c; c > a, b', or 'none'",
      ),
      signal.count(
        `${id}.unreachable`,
        'pairs',
        'number of pairs where the sender cannot reach the receiver',
        pairs.length,
      ),
      ...pairs.map((pair) =>
        signal.boolean(pair.signal, "the loss from the first node to the second is within the limit set by 'ok'"),
      ),
    ];
    const about = 'with `flows`: percentage of the flows of one pair whose packet of this moment was lost';
    const resolutionNs = Math.ceil(NS_PER_S / params.rate);
    return [
      ...reachability.map((spec) => ({ ...spec, timing: 'ok' }) as const),
      ...(params.flows === undefined ? [] : pairs).map(
        (pair) => ({ path: getHitSignal(id, pair), about, valueType: 'ratio', unit: '%', resolutionNs }) as const,
      ),
    ];
  },
  getReachSignals: listMatrixPairs,
  validate(params, topology) {
    const unknownNodeError =
      validateNodeNames(params.from, topology, ['from']) ?? validateNodeNames(params.to, topology, ['to']);
    if (unknownNodeError !== undefined) return unknownNodeError;
    const pairs = listMatrixPairs('', params);
    if (pairs.length === 0 || pairs.length > MAX_PAIRS) {
      return { message: `these nodes form ${pairs.length} pairs`, expected: `1 to ${MAX_PAIRS}`, path: ['from'] };
    }
    const flowCount = pairs.length * (params.flows ?? 1);
    if (flowCount > MAX_TOTAL_FLOWS) {
      const message = `${pairs.length} pairs have ${flowCount} flows in total`;
      return { message, expected: `at most ${MAX_TOTAL_FLOWS}`, path: ['flows'] };
    }
    if (flowCount * params.rate > MAX_PACKETS_PER_S) {
      const message = `${flowCount} ${params.flows === undefined ? 'pairs' : 'flows'} at ${params.rate}/s send ${flowCount * params.rate} packets per second`;
      return { message, expected: `at most ${MAX_PACKETS_PER_S}`, path: ['rate'] };
    }
    for (const [key, end, role] of [
      ['addresses', 'to', 'receiver'],
      ['sources', 'from', 'sender'],
    ] as const) {
      const nodes = unique(pairs.map((pair) => pair[end]));
      const unknownNode = Object.keys(params[key] ?? {}).find((node) => !nodes.includes(node));
      if (unknownNode === undefined) continue;
      return {
        ...rejectUnknownName('node', unknownNode, nodes),
        message: `'${unknownNode}' is not a ${role} in this matrix`,
        path: [key, unknownNode],
      };
    }
    for (const pair of pairs) {
      const problem = validatePacketParams(toFlowParams(pair, params), topology);
      if (problem === undefined) continue;
      if (problem.path?.[0] === 'source') return { ...problem, path: ['sources', pair.from] };
      return problem.path?.[0] === 'address' ? { ...problem, path: ['addresses', pair.to] } : problem;
    }
    return undefined;
  },
  buildChain: matrixChain,
  getKernelNodes: ({ from, to = [] }) => ({ from: [from].flat(), to: [to].flat() }),
  load: async () => (await import('./matrix-runtime.ts')).startMatrix,
};
