import { z } from 'zod';
import { addressOrNodeSchema, isNodeName } from '../address-params.ts';
import type { NodeFaultKind } from '../fault.ts';

const schema = z.strictObject({
  neighbor: z
    .string()
    .refine((text) => addressOrNodeSchema.safeParse(text).success, "expected a node, an IP address or '*'")
    .default('*')
    .describe(
      'the neighbor to reset, as a node, a group or an address (default: all neighbors in all VRFs, including dynamic neighbors)',
    ),
});

export type BgpResetParams = Readonly<z.output<typeof schema>> & {
  /** Set if `neighbor` names nodes. Their addresses are read when the fault starts, so link-local addresses count too. */
  readonly neighborNodes?: readonly string[];
};

export const bgpReset: NodeFaultKind<BgpResetParams> = {
  name: 'bgp-reset',
  scope: 'node',
  traits: { impact: 'disturbance', isSilent: false, needsReaction: true },
  hunt: { targets: 'single', lengths: { short: 4.5 }, minMs: 1000, maxMs: 1000 },
  vendorSupport: 'containers',
  targetType: 'nodes',
  about:
    'Resets BGP sessions once, at the start of the fault. chaos runs `clear bgp` in FRR or `restart` in BIRD. The neighbor receives a Cease notification, the routes are removed, and the session reconnects automatically.',
  schema,
  example: 'bgp-reset: { node: r-a, neighbor: 10.9.0.2 }',
  verificationMethod:
    'the daemon must report that every established session went down. If no session was established, the run is inconclusive',
  describe: ({ neighbor }) => (neighbor === '*' ? 'all sessions' : `the session with ${neighbor}`),
  targetParams: { neighbor: 'name' },
  resolve(params, lab) {
    if (params.neighbor === '*' || !isNodeName(params.neighbor)) return { params };
    const neighborNodes = lab.nodes(params.neighbor, ['neighbor']);
    return neighborNodes && { params: { ...params, neighborNodes } };
  },
  isOneOff: () => true,
  getRequiredServices: () => [['bgpd', 'bird', 'cmd']],
  load: async () => (await import('./bgp-reset-runtime.ts')).injectBgpReset,
};
