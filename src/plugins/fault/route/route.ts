import { z } from 'zod';
import type { ParamRejection } from '../../../input/scenario/rejection.ts';
import { validateNoHostBits } from '../../observe/parameters.ts';
import type { NodeFaultKind } from '../fault.ts';

const anyPrefix = z.union([z.cidrv4(), z.cidrv6()]);

const prefix = z
  .string()
  .refine((text) => anyPrefix.safeParse(text).success, 'expected a prefix such as 10.0.3.0/24 or 2001:db8::/32');

const schema = z.strictObject({
  withdraw: prefix
    .optional()
    .describe(
      'prefix that the node stops announcing, in all VRFs. In BIRD, chaos adds an export rule. In FRR, it removes the `network`, `aggregate-address` and static route lines, and stops redistribution of the prefix into BGP. On any other node, it deletes the kernel routes for the prefix',
    ),
  leak: prefix
    .optional()
    .describe('prefix that the node announces in BGP (with `network`) although it does not own it'),
  'black-hole': prefix
    .optional()
    .describe('prefix whose traffic the node drops (with `ip rule`) while it keeps announcing it'),
});

export type RouteParams = Readonly<z.output<typeof schema>>;

function validateParams(params: RouteParams): ParamRejection | undefined {
  const keys = (['withdraw', 'leak', 'black-hole'] as const).filter((key) => params[key] !== undefined);
  const [key] = keys;
  if (key === undefined || keys.length > 1) {
    return { message: "route needs exactly one of 'withdraw', 'leak' and 'black-hole'" };
  }
  return validateNoHostBits(params[key], key);
}

export const route: NodeFaultKind<RouteParams> = {
  name: 'route',
  scope: 'node',
  traits: { impact: 'edit', isSilent: false, needsReaction: false },
  hunt: { targets: 'timeline', lengths: { short: 4, long: 4 }, minMs: 200 },
  vendorSupport: 'none',
  targetType: 'nodes',
  about: 'Makes a router withdraw a prefix, leak a prefix, or black-hole the traffic for a prefix.',
  schema,
  example: 'route: { node: r-a, withdraw: 10.1.0.0/24 }',
  verificationMethod:
    'chaos reads back the configuration or the routing table. When the fault ends, a withdrawn prefix must be gone from the advertisements of the node and from the routes of its neighbors, and a leaked prefix must be advertised. Otherwise the run is inconclusive',
  describe({ withdraw, leak, 'black-hole': blackHole = '' }) {
    if (withdraw !== undefined) return `withdraws ${withdraw}`;
    return leak === undefined ? `black hole for ${blackHole}` : `leaks ${leak}`;
  },
  validate: validateParams,
  getRequiredServices: ({ leak }) => (leak === undefined ? [] : [['bgpd', 'cmd']]),
  load: async () => (await import('./route-runtime.ts')).injectRoute,
};
