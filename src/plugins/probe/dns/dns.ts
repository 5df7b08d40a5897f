import { z } from 'zod';
import { getIpFamily, canonicalAddress } from '../../../base/net/ip-address.ts';
import { instancePath } from '../../observe/signal-path.ts';
import { count, duration, NS_PER_S } from '../../../input/scenario/units.ts';
import { createSignalBuilder } from '../../observe/signal-builder.ts';
import {
  getEndpointKernelNodes,
  probeAddressSchema,
  portSchema,
  endpointsShape,
  validateServerEndpoints,
  getFlowDisplay,
} from '../endpoints.ts';
import type { ProbeKind } from '../probe.ts';
import { requestShape, requestSignals, REQUEST_SIGNALS } from '../requests/requests.ts';
import { dnsChain } from './dns-chain.ts';
import type { TextFormat } from '../../../input/scenario/expression/scope.ts';
import { suggestName } from '../../../base/text/suggest-name.ts';
import { describeSignals } from '../../observe/describe-signals.ts';

/** All clients may query at the same time, and a server's socket buffers about 250 queries by default. */
const MAX_CLIENTS = 200;
const MAX_LOOKUPS_PER_S = 2000;
const DOMAIN_NAME = /^(?=.{1,253}\.?$)[\w-]{1,63}(\.[\w-]{1,63})*\.?$/;

const schema = z.strictObject({
  ...endpointsShape,
  port: portSchema.default(53).describe('port of the DNS server (default 53)'),
  name: z.string().regex(DOMAIN_NAME, 'expected a domain name such as www.example.com').describe('name to resolve'),
  type: z.enum(['A', 'AAAA']).default('A').describe('record type (default A)'),
  clients: count({ min: 1, max: MAX_CLIENTS })
    .default(1)
    .describe(`number of clients, each with its own cache, 1 to ${MAX_CLIENTS} (default 1)`),
  cache: z
    .union([z.enum(['none', 'ttl', 'forever']), duration({ min: 1_000_000 })])
    .default('none')
    .describe(
      'how long a client caches an answer: `none` (default), `ttl`, a fixed duration that ignores the TTL, or `forever` (the client resolves the name only once)',
    ),
  sites: z
    .record(
      z.string().regex(/^[\w.-]+$/, 'expected a name such as site-a'),
      probeAddressSchema.refine(
        (text) => !text.includes('%'),
        "an address in a DNS record cannot have an interface suffix ('%')",
      ),
    )
    .default({})
    .describe(
      'map from site names of your choice to the addresses that `name` can resolve to; each site gets a `share` signal',
    ),
  ...requestShape({ rate: 1, timeout: 1e9 }),
});

export type DnsProbeParams = Readonly<z.output<typeof schema>>;

/**
 * The `dns` probe, which simulates a group of DNS clients. In each request, every client resolves the name: from its
 * cache, or by querying the server if the cached answer has expired.
 */
export const dns: ProbeKind<DnsProbeParams> = {
  name: 'dns',
  about: 'simulates clients that resolve and cache a DNS name, and reports which address they use and when they switch',
  schema,
  example: 'browsers: { dns: { from: client-a, to: server, name: www.example.com, clients: 100 } }',
  title: 'DNS',
  ...describeSignals({
    ...REQUEST_SIGNALS,
    answer: { text: 'resolved address', better: { bad: ['none'] } },
    moved: { text: 'clients that moved', better: 'depends' },
    share: { text: 'share of the clients' },
  }),
  signals(id, params) {
    const resolutionNs = Math.ceil(NS_PER_S / params.rate);
    const ratioSpec = { valueType: 'ratio', unit: '%', resolutionNs } as const;
    return [
      ...requestSignals(id, params, `lookups of ${params.name} at ${params.to}`, [
        'refused',
        'unreachable',
        'timeout',
        'answer',
        'not-started',
        'truncated',
        'not-understood',
        'local-error',
      ]),
      createSignalBuilder(resolutionNs).text(
        `${id}.answer`,
        createAnswerFormat(params.type, params.sites),
        "the address from the latest lookup; 'none' if the lookup failed",
      ),
      { ...ratioSpec, path: `${id}.moved`, about: 'percentage of clients that no longer use their first address' },
      ...Object.keys(params.sites).map((site) => ({
        ...ratioSpec,
        path: instancePath(`${id}.share`, site),
        about: 'percentage of clients that use the address of this site',
      })),
    ];
  },
  getDiagramSignals: getFlowDisplay,
  validate(params, topology) {
    const { type, sites, clients, rate } = params;
    for (const [site, address] of Object.entries(sites)) {
      const requiredType = getIpFamily(address) === 'ipv4' ? 'A' : 'AAAA';
      if (requiredType === type) continue;
      return {
        message: `an ${type} record cannot contain the address ${address}; set 'type: ${requiredType}'`,
        path: ['sites', site],
      };
    }
    if (clients * rate > MAX_LOOKUPS_PER_S) {
      const message = `${clients} clients at ${rate}/s may need ${clients * rate} lookups per second`;
      return { message, expected: `at most ${MAX_LOOKUPS_PER_S}`, path: ['rate'] };
    }
    return validateServerEndpoints(params, 'udp', topology);
  },
  buildChain: dnsChain,
  getKernelNodes: getEndpointKernelNodes,
  load: async () => (await import('./dns-runtime.ts')).startDns,
};

/** Returns the format of the `answer` signal: 'none', or an address of the record type in canonical form. */
function createAnswerFormat(type: 'A' | 'AAAA', sites: Readonly<Record<string, string>>): TextFormat {
  const schema = type === 'A' ? z.ipv4() : z.ipv6();
  const about = `an ${type === 'A' ? 'IPv4' : 'IPv6'} address, or 'none'`;
  return {
    about,
    problemOf(text) {
      const canonical = schema.safeParse(text).success ? canonicalAddress(text) : undefined;
      if (text === 'none' || text === canonical) return undefined;
      const addresses = Object.entries(sites).map(([site, address]) => [site, canonicalAddress(address)] as const);
      const suggestions = new Map([
        ['none', 'none'],
        ...addresses,
        ...addresses.map(([, address]) => [address, address] as const),
      ]);
      return {
        message:
          canonical === undefined
            ? `'${text}' is not a possible answer to a query for an ${type} record`
            : `write the address '${text}' in its canonical form, as the signal does`,
        expected: about,
        near: canonical ?? suggestions.get(text) ?? suggestions.get(suggestName(text, suggestions.keys()) ?? ''),
      };
    },
  };
}
