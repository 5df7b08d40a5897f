import { z } from 'zod';
import type { Refusal } from '../../scenario/refusal.ts';
import { formatQuantity, ratio } from '../../scenario/units.ts';
import type { FrameClass } from '../../want/want.ts';
import type { WireFaultKind } from '../fault.ts';
import {
  describeFrameClass,
  frameClassKeys,
  frameClassOf,
  isEveryFrame,
  refuseFrameClass,
} from '../wire/frame-class.ts';

export interface DropParams {
  readonly match: FrameClass;
  readonly ratio: number;
}

const schema: z.ZodType<DropParams> = z
  .strictObject({
    ...frameClassKeys,
    ratio: ratio()
      .default(1)
      .describe('probability that a matching packet is dropped (default 100%)'),
  })
  .transform((given): DropParams => ({ match: frameClassOf(given), ratio: given.ratio }));

function refuse({ match, ratio: share }: DropParams): Refusal | undefined {
  if (!isEveryFrame(match)) return refuseFrameClass(match);
  const instead =
    share === 1
      ? 'to drop all packets, use black-hole'
      : 'to drop a percentage of all packets, use impair: {loss: 30%}';
  return {
    message: `drop needs a filter (protocol, flow, larger-than or connections); ${instead}`,
  };
}

export const drop: WireFaultKind<DropParams> = {
  name: 'drop',
  acts: 'wire',
  ofClass: ({ match }) => !isEveryFrame(match),
  about:
    'Silently drops all or some of the packets that match a filter. Other traffic passes. Use `larger-than` to simulate an MTU black hole.',
  schema,
  example: 'drop: { link: dci, protocol: vrrp, ratio: 30% }',
  knownBy:
    'chaos counts the dropped packets. If no packet matched, the run is inconclusive, unless the senders reduced their packet size to fit `larger-than`',
  describe({ match, ratio: share }) {
    const part = share === 1 ? '' : `${formatQuantity({ dimension: 'ratio', value: share })} of `;
    const packets = describeFrameClass(match).replace(/^larger than/u, 'packets larger than');
    return `drop ${part}${packets}`;
  },
  refuse,
  asks: ({ ratio: share }) => [{ quantity: 'loss', ratio: share }],
  wants: ({ match, ratio: share }, { link, direction }, fault) => [
    { kind: 'drop', link, direction, fault, match, ratio: share },
  ],
};
