import { z } from 'zod';
import { ETHER_TYPE, ETHERNET_HEADER_BYTES, MIN_ETHERNET_FRAME_BYTES } from '../../../base/net/protocol-numbers.ts';
import { count, duration, formatQuantity, rate, size, formatSize } from '../../../input/scenario/units.ts';
import {
  STORM_MAC_PREFIX,
  type CraftedFrame,
  type DesiredEffect,
  type WireDirection,
} from '../../../model/desired-state/desired-effect.ts';
import type { ParamRejection } from '../../../input/scenario/rejection.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import type { WireFaultKind } from '../fault.ts';
import { buildArpFrame } from '../../../model/desired-state/frames/arp.ts';
import {
  BROADCAST_MAC,
  buildEthernetFrame,
  MAX_ETHERNET_FRAME_BYTES,
} from '../../../model/desired-state/frames/ethernet.ts';
import { validateLoopRates, findRingLinks } from '../wire/switch-loops.ts';

const FRAME_TYPES = ['broadcast', 'multicast', 'unknown-unicast', 'arp'] as const;

/**
 * The highest frame rate that the lab's links and a single sending thread can sustain. The line rate of a real port is
 * far higher.
 */
const MAX_FRAMES_PER_SECOND = 50_000;
const MAX_FRAMES_PER_SECOND_IN_EXISTING_LAB = 10_000;

const schema = z
  .strictObject({
    of: z
      .enum(FRAME_TYPES)
      .default('broadcast')
      .describe(
        'frame type: `broadcast` (default), `multicast` (to a group without members), `unknown-unicast` (to an address that no switch has learned) or `arp` (requests for consecutive addresses)',
      ),
    rate: rate({ min: 1, max: MAX_FRAMES_PER_SECOND }).describe(
      'frames per second, with [random spacing](faults.md#faults-that-send-frames); at most 10k/s in an existing lab',
    ),
    size: size({ min: MIN_ETHERNET_FRAME_BYTES, max: MAX_ETHERNET_FRAME_BYTES })
      .default(MIN_ETHERNET_FRAME_BYTES)
      .describe('frame size, including the Ethernet header but not the FCS (default 60B)'),
    'at-most': duration({ min: 1e6 })
      .default(30e9)
      .describe('safety limit for the duration; a longer step is rejected (default 30s)'),
    'abort-above': count({ min: 1, max: 1e6 })
      .default(10)
      .describe(
        'safety limit for amplification (default 10). When each frame crosses one segment this many times, chaos stops the storm and removes its frames from all links. Without a loop, a frame crosses a segment only once',
      ),
  })
  .transform((input) => ({
    of: input.of,
    perSecond: input.rate,
    bytes: input.size,
    atMostNs: input['at-most'],
    // The maximum amplification: how often each frame may cross one segment before chaos stops the storm.
    mostAmplified: input['abort-above'],
  }));

export type StormParams = Readonly<z.output<typeof schema>>;

/** Simulates a faulty port that floods frames toward one end of a link, or toward both if only `link:` is set. */
export const storm: WireFaultKind<StormParams> = {
  name: 'storm',
  scope: 'wire',
  traits: { impact: 'disturbance', isSilent: false, needsReaction: true },
  hunt: { targets: 'single', lengths: { long: 1.5 }, minMs: 1000, maxMs: 5000, isCostly: true },
  vendorSupport: 'all',
  about:
    'Injects a broadcast, multicast, unknown unicast or ARP storm, like a faulty port. Every switch floods these frames. chaos counts how often they cross each segment.',
  schema,
  example: "storm: { end: 'client-a:eth1', direction: out, of: broadcast, rate: 2k/s, size: 100B }",
  verificationMethod:
    'chaos counts the frames on every link. If spanning tree blocks the port where the storm enters, the run is inconclusive',
  describe({ of, perSecond, bytes }) {
    const frameSize = formatSize(bytes);
    return `${of} storm, ${formatQuantity({ dimension: 'rate', value: perSecond })}, ${frameSize} frames`;
  },
  canCauseStorm: true,
  resolve: (params, { topology }) => validateLab(params, topology) ?? { params },
  getMaxDuration: ({ atMostNs }) => ({
    ns: atMostNs,
    hint: (stepDuration) => `to allow a longer storm, set at-most: ${stepDuration}`,
  }),
  reactionCheck: {
    ignored: 'the storm did not spread, because the port where it entered was down, or blocked by spanning tree',
    load: async () => (await import('./storm-runtime.ts')).verifyStorm,
  },
  getExpectedEffects: ({ perSecond }) => [{ quantity: 'sent', perSecond }],
  getDesiredEffects: (params, direction, fault) => [buildEffect(params, direction, fault)],
  // A periodic storm would lock step with other periodic traffic, and meet it at a full queue in a fixed order.
  phases: (params, direction, fault, span, random) => [
    { ...span, wants: [{ ...buildEffect(params, direction, fault), spacingSeed: random.next() }] },
  ],
};

function validateLab({ perSecond }: StormParams, topology: Topology): ParamRejection | undefined {
  if (topology.attached === undefined) return validateLoopRates(findRingLinks(topology));
  if (perSecond <= MAX_FRAMES_PER_SECOND_IN_EXISTING_LAB) return undefined;
  const expected = `at most ${formatQuantity({ dimension: 'rate', value: MAX_FRAMES_PER_SECOND_IN_EXISTING_LAB })}`;
  return {
    message: 'the rate is too high for an existing lab, whose machine may run other labs',
    expected,
    path: ['rate'],
  };
}

function buildEffect(
  params: StormParams,
  { link, direction }: WireDirection,
  fault: string,
): DesiredEffect & { readonly kind: 'send' } {
  return {
    kind: 'send',
    link,
    direction,
    fault,
    frames: buildFrames(params),
    perSecond: params.perSecond,
    countAt: params.of === 'arp' ? ARP_TARGET_OFFSET : ETHERNET_HEADER_BYTES,
    mostAmplified: params.mostAmplified,
  };
}

const SOURCE_MAC = `${STORM_MAC_PREFIX}:00:00:01`;
/** The offset of the target IP address, which is incremented so that each request is for another host. */
const ARP_TARGET_OFFSET = ETHERNET_HEADER_BYTES + 24;

const DESTINATIONS: Readonly<Record<Exclude<StormParams['of'], 'arp'>, string>> = {
  broadcast: BROADCAST_MAC,
  // A locally administered address, which no protocol uses.
  multicast: '03:ca:05:00:00:02',
  'unknown-unicast': '02:ca:05:ff:ff:ff',
};

function buildFrames({ of, bytes }: StormParams): readonly CraftedFrame[] {
  if (of === 'arp') {
    // A probe from 0.0.0.0 does not enter any ARP cache (RFC 5227 2.1.1).
    return [
      buildArpFrame({ operation: 'request', senderMac: SOURCE_MAC, senderIp: '0.0.0.0', targetIp: '0.0.0.0', bytes }),
    ];
  }
  const payload = Buffer.alloc(4);
  return [buildEthernetFrame(DESTINATIONS[of], SOURCE_MAC, ETHER_TYPE.experimental, payload, bytes)];
}
