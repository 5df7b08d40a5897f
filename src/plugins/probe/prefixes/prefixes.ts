import { z } from 'zod';
import {
  DEFAULT_FIRST_PREFIX,
  MAX_PREFIX_COUNT,
  PrefixRange,
  checkFirstPrefix,
} from '../../../base/net/prefix-range.ts';
import type { ParamRejection } from '../../../input/scenario/rejection.ts';
import { NS_PER_S, count, rate } from '../../../input/scenario/units.ts';
import { getAnnouncedPrefixes } from '../../../model/service/daemons/bird-announcer.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import { validateNodeNames } from '../../observe/topology-queries.ts';
import { validateEndpoints, type ProbeEndpoints } from '../endpoints.ts';
import { MAX_PACKETS_PER_S, packetProbeShape, trackerSignals, PACKET_SIGNALS } from '../packets/packets.ts';
import { isVendor } from '../../observe/vendor-nodes.ts';
import type { ProbeKind } from '../probe.ts';
import { describeSignals } from '../../observe/describe-signals.ts';

const schema = z.strictObject({
  from: packetProbeShape.from,
  'announced-by': z
    .string()
    .optional()
    .describe('a `bird` node with `BGP_PREFIXES`, whose prefixes to test. Any node may answer for them'),
  count: count({ min: 1, max: MAX_PREFIX_COUNT })
    .optional()
    .describe(`instead of \`announced-by\`: the number of consecutive prefixes, 1 to ${MAX_PREFIX_COUNT}`),
  first: z.string().optional().describe(`with \`count\`: the first prefix (default ${DEFAULT_FIRST_PREFIX})`),
  source: packetProbeShape.source,
  vrf: packetProbeShape.vrf,
  rate: rate({ min: 10, max: 1000 })
    .default(100)
    .describe('[samples of all prefixes](probes.md#many-prefixes) per second, 10/s to 1000/s (default 100/s)'),
  timeout: packetProbeShape.timeout,
});

export type PrefixesParams = Readonly<z.output<typeof schema>>;

/** The `prefixes` probe. `PrefixSampler` explains how it measures. */
export const prefixes: ProbeKind<PrefixesParams> = {
  name: 'prefixes',
  about: 'pings an address in each of many prefixes, and reports the share that is unreachable',
  schema,
  example: 'table: { prefixes: { from: client-a, count: 1000, first: 10.128.0.0/24 } }',
  title: 'Prefixes',
  ...describeSignals({
    ...PACKET_SIGNALS,
    answered: { text: 'all prefixes', true: 'all reachable', false: 'not all reachable', better: 'higher' },
    loss: { text: 'samples with an unreachable prefix', better: 'lower' },
    unreachable: { text: 'unreachable prefixes', better: 'lower' },
    rtt: { text: 'round-trip time', better: 'lower' },
    'rtt-max': { text: 'maximum round-trip time', better: 'lower' },
  }),
  signals: (id, params) => [
    ...trackerSignals(id, params.rate, {
      ok: "the share of samples with an unreachable prefix is within the limit set by 'ok'",
      answered: 'every prefix answers',
      loss: 'share of the samples in the last second in which a prefix was unreachable',
      delayName: 'rtt',
      meanDelay: 'round-trip time of the slowest packet of a sample, averaged over the last second',
      maxDelay: 'maximum round-trip time in the last second',
    }),
    {
      path: `${id}.unreachable`,
      about: 'share of the prefixes that do not answer',
      valueType: 'ratio',
      unit: '%',
      resolutionNs: Math.ceil(NS_PER_S / params.rate),
      role: 'prefix-convergence',
    },
  ],
  validate: (params, topology) =>
    validateRange(params, topology) ??
    validateHiddenRoutes(params, topology) ??
    validateEndpoints(toEndpoints(params, getRange(params, topology)), topology),
  getKernelNodes: ({ from }) => ({ from: [from] }),
  load: async () => (await import('./prefixes-runtime.ts')).startPrefixes,
};

/** The parameters must be valid. */
export function getRange(params: PrefixesParams, { nodes }: Topology): PrefixRange {
  const announcer = nodes.find(({ name }) => name === params['announced-by']);
  const announced = announcer && getAnnouncedPrefixes(announcer);
  return announced ?? new PrefixRange(params.first ?? DEFAULT_FIRST_PREFIX, params.count ?? 0);
}

export function toEndpoints({ from, source, vrf }: PrefixesParams, range: PrefixRange): ProbeEndpoints {
  return { from, to: range.getHost(0), source, vrf };
}

/** The probe cannot group prefixes by the routes of a vendor node, so it pings all of them in every sample. */
function validateHiddenRoutes(params: PrefixesParams, topology: Topology): ParamRejection | undefined {
  const { count: prefixCount } = getRange(params, topology);
  if (!topology.nodes.some(isVendor) || prefixCount * params.rate <= MAX_PACKETS_PER_S) return undefined;
  return {
    message: `in a lab with vendor nodes, every sample pings all ${prefixCount} prefixes, which is ${prefixCount * params.rate} packets per second`,
    expected: `at most ${MAX_PACKETS_PER_S}`,
    hint: "lower 'rate', or test fewer prefixes with 'count' and 'first'",
  };
}

function validateRange(params: PrefixesParams, topology: Topology): ParamRejection | undefined {
  const { from, 'announced-by': announcer, count: prefixCount, first } = params;
  if (announcer === undefined) {
    if (prefixCount === undefined)
      return { message: 'the probe has no prefixes', expected: "'announced-by' or 'count'" };
    const expected = checkFirstPrefix(first ?? DEFAULT_FIRST_PREFIX, prefixCount);
    return expected === undefined ? undefined : { message: `invalid prefix '${first}'`, expected, path: ['first'] };
  }
  const path = ['announced-by'];
  if (prefixCount !== undefined || first !== undefined) {
    return { message: "'announced-by' already selects the prefixes; remove 'count' and 'first'", path };
  }
  if (announcer === from) return { message: `'${from}' would answer its own pings; send from another node`, path };
  return validateNodeNames(announcer, topology, path, (node) =>
    getAnnouncedPrefixes(node) !== undefined
      ? undefined
      : `'${node.name}' is not a 'bird' node with BGP_PREFIXES; use 'count' and 'first'`,
  );
}
