import { z } from 'zod';
import { normalizeMac } from '../../../base/net/mac-address.ts';
import { duration } from '../../../input/scenario/units.ts';
import type { CraftedFrame } from '../../../model/desired-state/desired-effect.ts';
import { addressOrNodeSchema, resolveOneAddress } from '../address-params.ts';
import type { WireFaultKind } from '../fault.ts';
import { buildArpFrame } from '../../../model/desired-state/frames/arp.ts';
import { buildNeighborAdvert } from '../../../model/desired-state/frames/neighbor-advert.ts';
import { formatSendInterval, ROGUE_MAC, senderMacSchema, sendEffect, expectedSendRate } from '../wire/sent-frames.ts';

const schema = z
  .strictObject({
    address: addressOrNodeSchema.describe('IP address to claim, or the [node](#nodes-as-addresses) that has it'),
    mac: senderMacSchema().default(ROGUE_MAC).describe(`MAC address of the rogue host (default ${ROGUE_MAC})`),
    every: duration({ min: 1e6 }).default(1e9).describe('interval between announcements (default 1s)'),
  })
  .transform(({ address, mac, every }) => ({ address, mac: normalizeMac(mac) ?? mac, everyNs: every }));

export type DuplicateIpParams = Readonly<z.output<typeof schema>>;

/**
 * Simulates a second host with the same IP address. Nodes that have cached the address then send to the wrong host (RFC
 * 5227, RFC 4861).
 */
export const duplicateIp: WireFaultKind<DuplicateIpParams> = {
  name: 'duplicate-ip',
  scope: 'wire',
  traits: { impact: 'disturbance', isSilent: false, needsReaction: true },
  hunt: { targets: 'single', lengths: { long: 1.5 }, minMs: 5000 },
  vendorSupport: 'all',
  about:
    'Simulates a rogue host that claims an IP address, so that traffic for the address goes to the wrong MAC address. For IPv4, each announcement is a gratuitous ARP request and reply. For IPv6, it is a neighbor advertisement.',
  schema,
  example: 'duplicate-ip: { link: dci, toward: sw-b, address: 10.0.0.1, every: 1s }',
  verificationMethod: 'the rogue MAC address must appear in the ARP or neighbor cache of a node',
  describe: ({ address, mac, everyNs }) => `${address} is at ${mac}, announced ${formatSendInterval(everyNs)}`,
  resolve: (params, lab) => resolveOneAddress(params, 'address', lab),
  reactionCheck: {
    ignored:
      'no node accepted the announcement: no other node has the address in its ARP cache, or the entry is static',
    load: async () => (await import('./duplicate-ip-runtime.ts')).verifyDuplicateIp,
  },
  getExpectedEffects: (params) => expectedSendRate(params.everyNs / buildFrames(params).length),
  getDesiredEffects: (params, direction, fault) => {
    const frames = buildFrames(params);
    return [sendEffect(frames, params.everyNs / frames.length, direction, fault)];
  },
};

function buildFrames({ address, mac }: DuplicateIpParams): readonly CraftedFrame[] {
  if (address.includes(':')) return [buildNeighborAdvert({ mac, address })];
  const fields = { senderMac: mac, senderIp: address, targetIp: address };
  return [buildArpFrame({ operation: 'request', ...fields }), buildArpFrame({ operation: 'reply', ...fields })];
}
