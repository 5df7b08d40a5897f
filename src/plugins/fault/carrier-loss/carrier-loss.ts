import { z } from 'zod';
import type { WireFaultKind } from '../fault.ts';

/** Simulates a pulled cable. For each target direction, the sending interface loses carrier. */
export const carrierLoss: WireFaultKind<Record<string, never>> = {
  name: 'carrier-loss',
  scope: 'wire',
  traits: { impact: 'removal', isSilent: false, needsReaction: false },
  hunt: { targets: 'single', lengths: { instant: 4, short: 4.5, long: 3 }, minMs: 1 },
  vendorSupport: 'all',
  about:
    'Removes carrier from a link, like a pulled cable. No traffic passes the affected ends. Use `end` to remove carrier on one side only.',
  schema: z.strictObject({}),
  dropsCarrier: true,
  example: 'carrier-loss: { link: dci }',
  verificationMethod:
    'chaos takes the peer interface down outside the node, so the node cannot keep its carrier. In an existing lab, it checks that the link never regained its carrier',
  describe: () => 'no carrier',
  getExpectedEffects: () => [{ quantity: 'carrier' }],
  getDesiredEffects: (_, { link, direction }, fault) => [{ kind: 'carrier', link, direction, fault }],
};
