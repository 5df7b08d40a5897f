import { z } from 'zod';
import { duration } from '../../../input/scenario/units.ts';
import type { WireFaultKind } from '../fault.ts';
import { buildTopologyChangeBpdu } from '../wire/frames/bpdu.ts';
import { formatSendInterval, ROGUE_MAC, sendEffect, expectedSendRate } from '../wire/sent-frames.ts';

const schema = z
  .strictObject({
    every: duration({ min: 1e6 }).default(1e9).describe('interval between notifications (default 1s)'),
  })
  .transform(({ every }) => ({ everyNs: every }));

export type TopologyChangeParams = Readonly<z.output<typeof schema>>;

/** Simulates a flapping downstream port. Each notification makes all switches age out their MAC tables quickly. */
export const topologyChange: WireFaultKind<TopologyChangeParams> = {
  name: 'topology-change',
  scope: 'wire',
  traits: { impact: 'disturbance', isSilent: false, needsReaction: true },
  hunt: { targets: 'single', lengths: { long: 1.5 }, minMs: 5000 },
  vendorSupport: 'all',
  about:
    'Sends STP topology change notifications (TCNs) from a rogue switch. While they arrive, all switches age out their MAC tables quickly and flood traffic.',
  schema,
  example: 'topology-change: { link: dci, toward: sw-a, every: 500ms }',
  verificationMethod: 'the switch at the end of the link must acknowledge the notifications',
  describe: ({ everyNs }) => `topology change notification ${formatSendInterval(everyNs)}`,
  reactionCheck: {
    ignored:
      'the switch ignored the notifications: it accepts them only on a designated port, not on a port toward the root',
    unheard: 'no switch in the lab runs spanning tree',
    load: async () => (await import('./topology-change-runtime.ts')).verifyTopologyChange,
  },
  getExpectedEffects: ({ everyNs }) => expectedSendRate(everyNs),
  getDesiredEffects: ({ everyNs }, direction, fault) => [
    sendEffect([buildTopologyChangeBpdu(ROGUE_MAC)], everyNs, direction, fault),
  ],
};
