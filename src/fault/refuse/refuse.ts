import { z } from 'zod';
import { formatQuantity, ratio } from '../../scenario/units.ts';
import { REFUSAL_ANSWERS } from '../../want/want.ts';
import type { FrameClass, ProtocolClass, RefusalAnswer } from '../../want/want.ts';
import type { WireFaultKind } from '../fault.ts';
import {
  describeFrameClass,
  frameClassKeys,
  frameClassOf,
  isEveryFrame,
  refuseFrameClass,
} from '../wire/frame-class.ts';

export interface RefuseParams {
  readonly match: FrameClass;
  readonly ratio: number;
  readonly answer: RefusalAnswer;
}

/** Packets from one host to another, whom somebody in the way can answer. */
const ANSWERED: readonly ProtocolClass[] = [
  'tcp',
  'udp',
  'icmp',
  'bgp',
  'bfd',
  'dns',
  'corosync',
  'vxlan',
];

const schema: z.ZodType<RefuseParams> = z
  .strictObject({
    ...frameClassKeys,
    ratio: ratio()
      .default(1)
      .describe('probability that a matching packet is rejected (default 100%)'),
    with: z
      .enum(REFUSAL_ANSWERS)
      .default('reset')
      .describe(
        'reply to the sender. `reset` (default) acts like a closed port: a TCP reset for TCP, and ICMP port unreachable for other protocols. The other values are ICMP errors',
      ),
  })
  .transform((given): RefuseParams => {
    const written = frameClassOf(given);
    const isNamed = written.protocol !== undefined || written.flow?.ipProtocol !== undefined;
    const match: FrameClass = isNamed ? written : { protocol: 'tcp', ...written };
    return { match, ratio: given.ratio, answer: given.with };
  });

export const refuse: WireFaultKind<RefuseParams> = {
  name: 'refuse',
  acts: 'wire',
  ofClass: ({ match }) => !isEveryFrame(match),
  about:
    'Rejects matching packets, like a firewall REJECT rule. The packet is dropped, and the sender receives a TCP reset or an ICMP error. Without a filter, the fault applies to all TCP traffic.',
  schema,
  example: `refuse:
  link: dci
  flow: { protocol: tcp, destination-port: 5432 }
  connections: new`,
  knownBy:
    'chaos counts the rejected packets and the replies. If either count is zero, the run is inconclusive',
  describe({ match, ratio: share, answer }) {
    const part = share === 1 ? '' : `${formatQuantity({ dimension: 'ratio', value: share })} of `;
    return `refuse ${part}${describeFrameClass(match)} (${answer})`;
  },
  refuse({ match }) {
    const { protocol } = match;
    if (protocol === undefined || ANSWERED.includes(protocol)) return refuseFrameClass(match);
    const message = `${protocol} cannot be rejected with a TCP reset or an ICMP error; use drop instead`;
    return { message, path: ['protocol'] };
  },
  asks: ({ ratio: share }) => [{ quantity: 'loss', ratio: share }, { quantity: 'refused' }],
  wants: ({ match, ratio: share, answer }, { link, direction }, fault) => [
    { kind: 'drop', link, direction, fault, match, ratio: share, answer },
  ],
};
