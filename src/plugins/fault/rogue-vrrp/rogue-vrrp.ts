import { z } from 'zod';
import { getIpFamily } from '../../../base/net/ip-address.ts';
import { count, duration } from '../../../input/scenario/units.ts';
import { addressOrNodeSchema, isNodeName, resolveOneAddress } from '../address-params.ts';
import type { WireFaultKind } from '../fault.ts';
import { PASSWORD_BYTES, buildVrrpAdvert, type VrrpAdvert } from '../wire/frames/vrrp.ts';
import { formatSendInterval, sendEffect, expectedSendRate } from '../wire/sent-frames.ts';

/**
 * The base sequence number for the IPsec Authentication Header (AH). It is higher than any number that the real routers
 * can have reached.
 */
const FIRST_AH_SEQUENCE = 2 ** 30;
/** The maximum number of AH-signed advertisements per step. All of them are built before the step starts. */
const MAX_SIGNED_ADVERTS = 10_000;

const address = z.union([z.ipv4(), z.ipv6()]);

const schema: z.ZodType<VrrpAdvert> = z
  .strictObject({
    group: count({ min: 1, max: 255 }).describe('virtual router ID (VRID)'),
    priority: count({ min: 0, max: 255 })
      .default(255)
      .describe(
        'advertised priority. 255 (default) is the priority of the address owner, and 0 means that the master resigns',
      ),
    source: addressOrNodeSchema.describe(
      'source address of the rogue router, or the [node](#nodes-as-addresses) that has it; not a virtual address; IPv6 needs `version: 3`',
    ),
    addresses: z
      .union([address.transform((entry) => [entry]), z.array(address).min(1).max(20)])
      .describe(
        'virtual address, or a list of them; keepalived discards advertisements that do not match its own addresses',
      ),
    version: count({ min: 2, max: 3 })
      .default(2)
      .describe('VRRP version, 2 (default) or 3; keepalived accepts only the version that it uses'),
    interval: duration({ min: 10e6, max: 40e9 })
      .default(1e9)
      .describe(
        'advertisement interval, which is also written in the packets (default 1s). Version 2 supports only whole seconds, and its routers discard advertisements with a different interval',
      ),
    password: z
      .string()
      .regex(/^[ -~]{1,8}$/, `expected 1 to ${PASSWORD_BYTES} ASCII characters`)
      .optional()
      .describe(
        'version 2 password (the first 8 characters of `auth_pass` in keepalived); routers that have a password discard advertisements without it',
      ),
    authentication: z
      .enum(['pass', 'ah'])
      .default('pass')
      .describe(
        'authentication type, like `auth_type` in keepalived: `pass` (default) or `ah` (authentication header). AH sequence numbers must increase, so routers that accepted the rogue discard advertisements with lower numbers',
      ),
  })
  .superRefine(({ version, source, addresses, password, authentication }, context) => {
    const reject = (path: string, message: string): void => {
      context.addIssue({ code: 'custom', path: [path], message });
    };
    if (version === 3 && password !== undefined) reject('password', 'VRRP version 3 has no authentication');
    if (authentication === 'ah' && password === undefined) {
      reject('authentication', "'authentication: ah' needs 'password'");
    }
    const family = getIpFamily(isNodeName(source) ? (addresses[0] ?? '') : source);
    if (version === 2 && family === 'ipv6') reject('source', "VRRP version 2 does not support IPv6; set 'version: 3'");
    if (addresses.some((entry) => getIpFamily(entry) !== family)) {
      reject('addresses', "'addresses' and 'source' must have the same address family");
    }
  })
  .transform((input): VrrpAdvert => ({
    version: input.version === 2 ? 2 : 3,
    group: input.group,
    priority: input.priority,
    intervalNs: input.interval,
    source: input.source,
    addresses: input.addresses,
    ...(input.password !== undefined && { password: input.password }),
    ...(input.authentication === 'ah' && { isSigned: true }),
  }));

/** Simulates a rogue router with the highest priority. The real master steps down, and no router forwards traffic. */
export const rogueVrrp: WireFaultKind<VrrpAdvert> = {
  name: 'rogue-vrrp',
  scope: 'wire',
  traits: { impact: 'disturbance', isSilent: false, needsReaction: true },
  hunt: { targets: 'timeline', lengths: { long: 1.5 }, minMs: 5000 },
  vendorSupport: 'all',
  about:
    'Sends VRRP advertisements from a rogue router with a higher priority. The real master becomes a backup, and no router serves the virtual address.',
  schema,
  example: `rogue-vrrp:
  link: dci
  toward: sw-b
  group: 51
  source: 10.0.0.9
  addresses: 10.0.0.1`,
  verificationMethod:
    'the master must release the virtual address. If the LAN has no router with this VRID, the run is inconclusive',
  describe: ({ version, group, priority, source, intervalNs }) =>
    `VRRPv${version} group ${group} priority ${priority} from ${source}, ${formatSendInterval(intervalNs)}`,
  reactionCheck: {
    ignored:
      'the VRRP master did not step down: it discards advertisements with a different version, interval, authentication or address list',
    unheard: 'no VRRP router with this VRID was seen on the LAN: check the VRID, the link and the IP version',
    load: async () => (await import('./rogue-vrrp-runtime.ts')).verifyRogueVrrp,
  },
  resolve: (params, lab) => resolveOneAddress(params, 'source', lab, getIpFamily(params.addresses[0] ?? '')),
  getExpectedEffects: ({ intervalNs }) => expectedSendRate(intervalNs),
  getDesiredEffects: (params, direction, fault) => [
    sendEffect([buildVrrpAdvert(params)], params.intervalNs, direction, fault),
  ],
  phases(params, direction, fault, span) {
    if (params.isSigned !== true) return undefined;
    // Each advertisement has a new sequence number. A later step starts above all numbers of an earlier step.
    const firstSequence = FIRST_AH_SEQUENCE + Math.floor(span.fromNs / 1e6);
    const count = Math.ceil((span.toNs - span.fromNs) / params.intervalNs) + 1;
    const frames = Array.from({ length: count }, (_, k) => buildVrrpAdvert(params, firstSequence + k));
    return [{ ...span, wants: [sendEffect(frames, params.intervalNs, direction, fault)] }];
  },
  getMaxDuration: (params) => ({
    ns: params.isSigned === true ? MAX_SIGNED_ADVERTS * params.intervalNs : Infinity,
    hint: () => 'split the fault into several consecutive steps',
  }),
};
