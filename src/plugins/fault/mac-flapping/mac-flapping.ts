import { z } from 'zod';
import { ETHER_TYPE } from '../../../base/net/protocol-numbers.ts';
import { normalizeMac } from '../../../base/net/mac-address.ts';
import { endpointName, listEndpoints } from '../../../model/topology/topology.ts';
import { suggestName } from '../../../base/text/suggest-name.ts';
import { duration } from '../../../input/scenario/units.ts';
import { DEFAULT_PERIOD_NS } from '../default-period.ts';
import type { WireFaultKind } from '../fault.ts';
import { BROADCAST_MAC, buildEthernetFrame } from '../../../model/desired-state/frames/ethernet.ts';
import { formatSendInterval, sendEffect, expectedSendRate } from '../wire/sent-frames.ts';

const schema = z
  .strictObject({
    of: z
      .string()
      .describe(
        'MAC address to spoof, or an endpoint such as `h1:eth1` (or a node with one link) to use its MAC address',
      ),
    every: duration({ min: 1e6 }).default(DEFAULT_PERIOD_NS).describe('interval between frames (default 97ms)'),
  })
  .transform(({ of, every }) => ({ of, everyNs: every }));

/** If `of` names an endpoint such as `h1:eth1`, the planner replaces it with the endpoint's MAC address. */
export type MacFlappingParams = Readonly<z.output<typeof schema>>;

/** Broadcasts frames with another host's source address, so that every switch learns the address on the wrong port. */
export const macFlapping: WireFaultKind<MacFlappingParams> = {
  name: 'mac-flapping',
  scope: 'wire',
  traits: { impact: 'disturbance', isSilent: false, needsReaction: true },
  hunt: { targets: 'single', lengths: { long: 1.5 }, minMs: 3000, maxMs: 60_000 },
  vendorSupport: 'all',
  about:
    "Sends frames with another host's source MAC address. The switches learn the address on the wrong port and misdirect that host's traffic until it sends a frame itself.",
  schema,
  example: "mac-flapping: { link: dci, toward: sw-b, of: 'client-a:eth1' }",
  verificationMethod: 'the switch at the end of the link must learn the address on that port',
  describesOnlySettings: true,
  describe: ({ of, everyNs }) => `frames from ${of}, ${formatSendInterval(everyNs)}`,
  targetParams: { of: 'name' },
  resolve(params, { topology }) {
    const mac = normalizeMac(params.of);
    if (mac !== undefined) return { params: { ...params, of: mac } };
    const ends = listEndpoints(topology);
    const [end, other] = ends.filter((each) => endpointName(each) === params.of || each.node === params.of);
    if (end !== undefined && other === undefined) return { params: { ...params, of: end.mac } };
    const message = `'${params.of}' is neither a link endpoint nor a MAC address`;
    return { message, path: ['of'], near: suggestName(params.of, ends.map(endpointName)) };
  },
  reactionCheck: {
    ignored:
      'the MAC address did not move: it was already on that port, learning is off on the port, or the node is not a switch',
    load: async () => (await import('./mac-flapping-runtime.ts')).verifyMacFlapping,
  },
  getExpectedEffects: ({ everyNs }) => expectedSendRate(everyNs),
  getDesiredEffects: ({ of, everyNs }, direction, fault) => {
    const minimalPayload = Buffer.alloc(46);
    const frame = buildEthernetFrame(BROADCAST_MAC, of, ETHER_TYPE.experimental, minimalPayload);
    return [sendEffect([frame], everyNs, direction, fault)];
  },
};
