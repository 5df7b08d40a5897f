import { z } from 'zod';
import type { ParamRejection } from '../../../input/scenario/rejection.ts';
import { ratio } from '../../../input/scenario/units.ts';
import type { WireFaultKind } from '../fault.ts';
import {
  describeFrameClass,
  formatRatioPrefix,
  frameClassKeys,
  resolveFrameClass,
  toFrameClass,
  isEmptyFrameClass,
  validateFrameClass,
} from '../wire/frame-class.ts';

const schema = z
  .strictObject({
    ...frameClassKeys,
    ratio: ratio().default(1).describe('probability that a matching packet is dropped (default 100%)'),
  })
  .transform((input) => ({ match: toFrameClass(input), ratio: input.ratio }));

export type DropParams = Readonly<z.output<typeof schema>>;

function validateParams({ match, ratio: dropRatio }: DropParams): ParamRejection | undefined {
  if (!isEmptyFrameClass(match)) return validateFrameClass(match);
  const hint =
    dropRatio === 1
      ? 'to drop all packets, use black-hole'
      : 'to drop a percentage of all packets, use impair: {loss: 30%}';
  return { message: `drop needs a filter (protocol, peer, flow, larger-than or connections); ${hint}` };
}

export const drop: WireFaultKind<DropParams> = {
  name: 'drop',
  scope: 'wire',
  traits: { impact: 'disturbance', isSilent: false, needsReaction: true },
  hunt: { targets: 'single', lengths: { long: 2.5 }, minMs: 5000 },
  vendorSupport: 'all',
  hasTrafficFilter: ({ match }) => !isEmptyFrameClass(match),
  about:
    'Silently drops all or some of the packets that match a filter. Other traffic passes. Use `larger-than` to simulate an MTU black hole.',
  schema,
  example: 'drop: { link: dci, protocol: vrrp, ratio: 30% }',
  verificationMethod:
    'chaos counts the dropped packets. If no packet matched, the run is inconclusive, unless the senders reduced their packet size to fit `larger-than`',
  describe({ match, ratio: dropRatio }) {
    const packets = describeFrameClass(match).replace(/^larger than/u, 'packets larger than');
    return `drop ${formatRatioPrefix(dropRatio)}${packets}`;
  },
  validate: validateParams,
  resolve: resolveFrameClass,
  getExpectedEffects: ({ ratio: dropRatio }) => [{ quantity: 'loss', ratio: dropRatio }],
  getDesiredEffects: ({ match, ratio: dropRatio }, { link, direction }, fault) => [
    { kind: 'drop', link, direction, fault, match, ratio: dropRatio },
  ],
};
