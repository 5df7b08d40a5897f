import { z } from 'zod';
import type { ParamRejection } from '../../../input/scenario/rejection.ts';
import { duration, formatDuration } from '../../../input/scenario/units.ts';
import { addressOrNodeSchema, resolveOneAddress } from '../address-params.ts';
import type { NodeFaultKind } from '../fault.ts';

const ANSWERS = ['wrong', 'slow', 'servfail', 'nxdomain', 'ttl'] as const;

const schema = z.strictObject({
  answer: z
    .enum(ANSWERS)
    .describe(
      'how to change the answer: `wrong` returns another address, `slow` delays it, `servfail` and `nxdomain` return that error (RFC 1035, 4.1.1), and `ttl` changes the TTL',
    ),
  name: z.string().optional().describe('affect only this name and its subdomains (default: all names)'),
  address: addressOrNodeSchema
    .optional()
    .describe('address to return, or the [node](#nodes-as-addresses) that has it; required with `answer: wrong`'),
  delay: duration({ min: 1e6, max: 60e9 })
    .optional()
    .describe(
      'delay to add; required with `answer: slow`. Answers that are still delayed when the fault ends are sent immediately',
    ),
  ttl: duration({ min: 0, max: 2_147_483_647e9 })
    .optional()
    .describe('TTL of the answers; required with `answer: ttl`, and optional with `answer: wrong` (default 60s)'),
  resolver: z
    .ipv4()
    .optional()
    .describe('has no effect, because queries reach the daemon at the address that the client uses'),
});

export type DnsFaultParams = Readonly<z.output<typeof schema>>;

function validateParams({ answer, address, delay, ttl }: DnsFaultParams): ParamRejection | undefined {
  if (answer === 'wrong' && address === undefined) return { message: "'answer: wrong' needs 'address'" };
  if (answer === 'slow' && delay === undefined) return { message: "'answer: slow' needs 'delay'" };
  if (answer === 'ttl' && ttl === undefined) return { message: "'answer: ttl' needs 'ttl'" };
  if (answer !== 'wrong' && address !== undefined) {
    return { message: "'address' applies only to 'answer: wrong'", path: ['address'] };
  }
  if (answer !== 'ttl' && answer !== 'wrong' && ttl !== undefined) {
    return { message: "'ttl' applies only to 'answer: ttl' and 'answer: wrong'", path: ['ttl'] };
  }
  return answer !== 'slow' && delay !== undefined
    ? { message: "'delay' applies only to 'answer: slow'", path: ['delay'] }
    : undefined;
}

export const dns: NodeFaultKind<DnsFaultParams> = {
  name: 'dns',
  scope: 'node',
  traits: { impact: 'edit', isSilent: false, needsReaction: true },
  hunt: { targets: 'timeline', lengths: { long: 1.5 }, minMs: 5000 },
  vendorSupport: 'none',
  targetType: 'nodes',
  about:
    'Makes a DNS server return wrong answers, late answers or errors. chaos changes the UDP answers to other nodes as they leave the node. The daemon receives each query unchanged, so GeoDNS, views and ACLs keep working. TCP and routed queries are not affected. In a Compose service or client that runs no DNS server, the fault changes the answers that the node gets from 127.0.0.11.',
  schema,
  example: 'dns: { node: ns, answer: wrong, name: www.example.com, address: 10.9.9.9 }',
  verificationMethod:
    'chaos compares each answer with the real answer of the daemon. If none differs, or if the daemon does not answer, the run is inconclusive',
  describe: ({ answer, name, address, delay, ttl }) => {
    const subject = name ?? 'every name';
    switch (answer) {
      case 'wrong':
        return `${subject} resolves to ${address ?? ''}`;
      case 'slow':
        return `${subject}: delayed by ${formatDuration(delay ?? 0)}`;
      case 'ttl':
        return `${subject}: TTL ${formatDuration(ttl ?? 0)}`;
      case 'servfail':
      case 'nxdomain':
        return `${subject}: ${answer.toUpperCase()}`;
      default:
        return answer satisfies never;
    }
  },
  validate: validateParams,
  resolve: (params, lab) => resolveOneAddress(params, 'address', lab),
  load: async () => (await import('./dns-runtime.ts')).injectDns,
};
