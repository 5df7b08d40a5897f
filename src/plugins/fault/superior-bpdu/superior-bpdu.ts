import { z } from 'zod';
import { normalizeMac } from '../../../base/net/mac-address.ts';
import { count, duration, formatDuration } from '../../../input/scenario/units.ts';
import type { WireFaultKind } from '../fault.ts';
import { buildConfigBpdu, type ConfigBpdu } from '../wire/frames/bpdu.ts';
import { formatSendInterval, ROGUE_MAC, senderMacSchema, sendEffect, expectedSendRate } from '../wire/sent-frames.ts';

/** The range of a hello time, IEEE 802.1D-1998 table 8-3. */
const HELLO_RANGE = { min: 1e9, max: 10e9 };
const DEFAULT_MAX_AGE_NS = 20e9;

const schema: z.ZodType<ConfigBpdu> = z
  .strictObject({
    priority: count({ min: 0, max: 65535 })
      .default(0)
      .describe('bridge priority of the rogue root; 0 (default) is the best priority'),
    mac: senderMacSchema()
      .default(ROGUE_MAC)
      .describe(`MAC address of the rogue root; with equal priorities, the lower address wins (default ${ROGUE_MAC})`),
    version: z
      .enum(['stp', 'rstp'])
      .default('stp')
      .describe('BPDU format: `stp` (default, used by Linux bridges) or `rstp`'),
    hello: duration(HELLO_RANGE).default(2e9).describe('interval between BPDUs (default 2s)'),
    'max-age': duration({ min: 6e9, max: 40e9 })
      .optional()
      .describe(
        'advertised max age, from 2 × (hello + 1s) to 2 × (forward-delay − 1s) (default: 20s, or the nearest allowed value)',
      ),
    'forward-delay': duration({ min: 4e9, max: 30e9 })
      .default(15e9)
      .describe('advertised forward delay, which all bridges use while the rogue is root (default 15s)'),
  })
  .transform((input, context) => {
    // IEEE 802.1D-1998 8.10.2. Outside these limits, the root expires between two hellos, or ports open before the tree
    // has converged.
    const lowerLimit = 2 * (input.hello + 1e9);
    const upperLimit = 2 * (input['forward-delay'] - 1e9);
    const maxAge = input['max-age'] ?? Math.max(lowerLimit, Math.min(upperLimit, DEFAULT_MAX_AGE_NS));
    const reject = (path: string, message: string): void => {
      context.addIssue({ code: 'custom', path: [path], message });
    };
    if (maxAge < lowerLimit)
      reject('max-age', `'max-age' must be at least ${formatDuration(lowerLimit)} with this 'hello'`);
    else if (maxAge > upperLimit) {
      reject(
        'forward-delay',
        `'forward-delay' must be at least ${formatDuration(maxAge / 2 + 1e9)} with this 'max-age'`,
      );
    }
    return {
      priority: input.priority,
      mac: normalizeMac(input.mac) ?? input.mac,
      version: input.version,
      helloNs: input.hello,
      maxAgeNs: maxAge,
      forwardDelayNs: input['forward-delay'],
    };
  });

/** Simulates a root hijack by a rogue switch that claims the best bridge ID. */
export const superiorBpdu: WireFaultKind<ConfigBpdu> = {
  name: 'superior-bpdu',
  scope: 'wire',
  traits: { impact: 'disturbance', isSilent: false, needsReaction: true },
  hunt: { targets: 'single', lengths: { long: 1.5 }, minMs: 5000 },
  vendorSupport: 'all',
  about:
    'Sends superior BPDUs from a rogue root bridge. The spanning tree reconverges toward the rogue, and again after the BPDUs stop.',
  schema,
  example: 'superior-bpdu: { link: dci, toward: sw-b, priority: 0 }',
  verificationMethod:
    'the switch at the end of the link must stop sending BPDUs on that port, as it does on a root port. If no switch runs spanning tree, the run is inconclusive',
  describesOnlySettings: true,
  describe: ({ priority, mac, version, helloNs }) =>
    `${version} root ${priority.toString(16).padStart(4, '0')}.${mac}, ${formatSendInterval(helloNs)}`,
  reactionCheck: {
    ignored: 'the switch kept its root bridge: that root has a better bridge ID, or the port has a guard enabled',
    unheard: 'no switch in the lab runs spanning tree',
    load: async () => (await import('./superior-bpdu-runtime.ts')).verifySuperiorBpdu,
  },
  getExpectedEffects: ({ helloNs }) => expectedSendRate(helloNs),
  getDesiredEffects: (params, direction, fault) => [
    sendEffect([buildConfigBpdu(params)], params.helloNs, direction, fault),
  ],
};
