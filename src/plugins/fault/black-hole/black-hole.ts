import { z } from 'zod';
import type { WireFaultKind } from '../fault.ts';

/** Drops all frames. It has no parameters, because the target selects the links and directions. */
export const blackHole: WireFaultKind<Record<string, never>> = {
  name: 'black-hole',
  scope: 'wire',
  traits: { impact: 'removal', isSilent: true, needsReaction: false },
  hunt: { targets: 'single', lengths: { short: 1.2, long: 4.5, refresh: 1.5, expiry: 1 }, minMs: 1 },
  vendorSupport: 'all',
  about: 'Silently drops every packet on a link. Both ends keep carrier, so the nodes get no link-down event.',
  schema: z.strictObject({}),
  example: 'black-hole: { link: dci, toward: sw-b }',
  verificationMethod: 'chaos counts the dropped packets',
  describe: () => 'all packets dropped, carrier stays up',
  getExpectedEffects: () => [{ quantity: 'cut' }],
  getDesiredEffects: (_, { link, direction }, fault) => [{ kind: 'cut', link, direction, fault }],
};
