import { z } from 'zod';
import { ratio } from '../../../input/scenario/units.ts';
import { REJECT_REPLIES } from '../../../model/desired-state/desired-effect.ts';
import type { FrameClass, ProtocolClass } from '../../../model/desired-state/desired-effect.ts';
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

/** The unicast protocols. Only for these can a device on the path send a reset or an ICMP error back to the sender. */
const REJECTABLE_PROTOCOLS: readonly ProtocolClass[] = ['tcp', 'udp', 'icmp', 'bgp', 'bfd', 'dns', 'corosync', 'vxlan'];

const schema = z
  .strictObject({
    ...frameClassKeys,
    ratio: ratio().default(1).describe('probability that a matching packet is rejected (default 100%)'),
    with: z
      .enum(REJECT_REPLIES)
      .default('reset')
      .describe(
        'reply to the sender. `reset` (default) acts like a closed port: a TCP reset for TCP, and ICMP port unreachable for other protocols. The other values are ICMP errors',
      ),
  })
  .transform((input) => {
    const filter = toFrameClass(input);
    const hasProtocol = filter.protocol !== undefined || filter.flow?.ipProtocol !== undefined;
    const match: FrameClass = hasProtocol ? filter : { protocol: 'tcp', ...filter };
    return { match, ratio: input.ratio, answer: input.with };
  });

export type RefuseParams = Readonly<z.output<typeof schema>>;

export const refuse: WireFaultKind<RefuseParams> = {
  name: 'refuse',
  scope: 'wire',
  traits: { impact: 'disturbance', isSilent: true, needsReaction: true },
  hunt: { targets: 'single', lengths: { long: 2.5 }, minMs: 5000 },
  vendorSupport: 'all',
  hasTrafficFilter: ({ match }) => !isEmptyFrameClass(match),
  about:
    'Rejects matching packets, like a firewall REJECT rule. The packet is dropped, and the sender receives a TCP reset or an ICMP error. Without a filter, the fault applies to all TCP traffic.',
  schema,
  example: `refuse:
  link: dci
  flow: { protocol: tcp, destination-port: 5432 }
  connections: new`,
  verificationMethod:
    'chaos counts the rejected packets and the replies. If no packet matched, or a reply could not be sent, the run is inconclusive',
  describe: (params) =>
    `refuse ${formatRatioPrefix(params.ratio)}${describeFrameClass(params.match)} (${params.answer})`,
  validate({ match }) {
    const { protocol } = match;
    if (protocol === undefined || REJECTABLE_PROTOCOLS.includes(protocol)) return validateFrameClass(match);
    const message = `${protocol} cannot be rejected with a TCP reset or an ICMP error; use drop instead`;
    return { message, path: ['protocol'] };
  },
  resolve: resolveFrameClass,
  getExpectedEffects: ({ ratio: dropRatio }) => [{ quantity: 'loss', ratio: dropRatio }, { quantity: 'refused' }],
  getDesiredEffects: ({ match, ratio: dropRatio, answer }, { link, direction }, fault) => [
    { kind: 'drop', link, direction, fault, match, ratio: dropRatio, answer },
  ],
};
