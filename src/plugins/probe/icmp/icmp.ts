import { z } from 'zod';
import { DEFAULT_PACKET_BYTES, PACKET_SIGNALS } from '../packets/packets.ts';
import {
  getReceiverDisplay,
  receiverSignals,
  receiversShape,
  validateReceivers,
  type ReceiversParams,
} from '../packets/receivers.ts';
import type { ProbeKind } from '../probe.ts';
import { isAddress, isGroupAddress } from '../endpoints.ts';
import { listNodeNames } from '../../observe/topology-queries.ts';
import { describeSignals } from '../../observe/describe-signals.ts';

export type IcmpParams = ReceiversParams;

/**
 * Sends echo requests (RFC 792, RFC 4443) at a fixed rate and measures the round trip. The destination needs no server.
 */
export const icmp: ProbeKind<IcmpParams> = {
  name: 'icmp',
  about: 'sends ICMP echo requests (pings) at a fixed rate, and measures loss and round-trip time',
  schema: z.strictObject(receiversShape),
  selectsReceivers: true,
  example: 'ping: { icmp: { from: client-a, to: server, rate: 100/s } }',
  title: 'Ping',
  ...describeSignals({
    ...PACKET_SIGNALS,
    answered: { text: 'replies', true: 'reply', false: 'no reply', better: 'higher' },
    rtt: { text: 'round-trip time', better: 'lower' },
    'rtt-max': { text: 'maximum round-trip time', better: 'lower' },
    duplicates: { text: 'duplicates', better: 'lower' },
    hit: { text: 'flows hit', better: 'lower' },
  }),
  signals: (id, params) => receiverSignals(id, params, 'rtt', 'round-trip time'),
  getDiagramSignals: getReceiverDisplay,
  validate: validateReceivers,
  getKernelNodes(params, topology) {
    const { from, to, address = '' } = params;
    const isUnicast = typeof to === 'string' && address !== '' && !isGroupAddress(address);
    // The responder's kernel shows whether a request was fragmented. Any node may respond to an address.
    const watchesFragments =
      testsPacketSize(params) && typeof to === 'string' && !(isAddress(to) ? to : address).includes(':');
    const responders = isAddress(String(to)) ? listNodeNames(topology) : [to].flat();
    return { from: [from], to: isUnicast ? [] : [to].flat(), size: watchesFragments ? responders : [] };
  },
  load: async () => (await import('./icmp-runtime.ts')).startIcmp,
};

/** Returns whether a request counts only if it arrives without fragmentation. */
export function testsPacketSize({ size, fragment = 'never' }: IcmpParams): boolean {
  return size > DEFAULT_PACKET_BYTES && fragment === 'never';
}
