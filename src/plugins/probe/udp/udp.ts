import { z } from 'zod';
import type { ParamRejection } from '../../../input/scenario/rejection.ts';
import { formatSize } from '../../../input/scenario/units.ts';
import { getIpFamily } from '../../../base/net/ip-address.ts';
import { isAddress, isGroupAddress, portSchema } from '../endpoints.ts';
import { MIN_PACKET_BYTES, PACKET_SIGNALS } from '../packets/packets.ts';
import { getReceiverDisplay, receiverSignals, receiversShape, validateReceivers } from '../packets/receivers.ts';
import type { ProbeKind } from '../probe.ts';
import { describeSignals } from '../../observe/describe-signals.ts';

/** Packets to a group have a tag, because other probes and programs can send to the same group and port. */
export const TAG_BYTES = 4;
const MAX_PORT = 65_535;

export const udpShape = {
  ...receiversShape,
  port: portSchema.optional().describe('destination port (default: derived from the probe name)'),
  'source-port': portSchema
    .optional()
    .describe(
      'source port, which affects the path that bonds and ECMP routers select (default: derived from the probe name, so that probes spread across paths like real users)',
    ),
};

export type UdpParams = Readonly<z.output<z.ZodObject<typeof udpShape>>>;

/**
 * The `udp` probe, which sends one-way datagrams. chaos owns both sockets and they share a clock, so the one-way delay
 * is exact.
 */
export const udp: ProbeKind<UdpParams> = {
  name: 'udp',
  about: 'sends one-way UDP packets at a fixed rate, and measures loss and one-way delay',
  schema: z.strictObject(udpShape),
  selectsReceivers: true,
  example: 'users-a: { udp: { from: client-a, to: server, rate: 100/s } }',
  title: 'UDP',
  ...describeSignals({
    ...PACKET_SIGNALS,
    delay: { text: 'one-way delay', better: 'lower' },
    'delay-max': { text: 'maximum one-way delay', better: 'lower' },
    duplicates: { text: 'duplicates', better: 'lower' },
    hit: { text: 'flows hit', better: 'lower' },
  }),
  signals: (id, params) => receiverSignals(id, params, 'delay', 'one-way delay'),
  getDiagramSignals: getReceiverDisplay,
  validate(params, topology) {
    if (typeof params.to === 'string' && isAddress(params.to)) {
      const message = `'to' must be a node, because chaos opens the receiving socket in it; use 'address' to select the destination address`;
      return { message, path: ['to'] };
    }
    if ((params['source-port'] ?? 0) + (params.flows ?? 1) - 1 > MAX_PORT) {
      const message = `the flows use consecutive ports from 'source-port', and the last one is above ${MAX_PORT}`;
      return { message, path: ['source-port'] };
    }
    return validateReceivers(params, topology) ?? validateTagSize(params);
  },
  getKernelNodes: ({ from, to }) => ({ from: [from], to: [to].flat() }),
  load: async () => (await import('./udp-runtime.ts')).startUdp,
};

function validateTagSize({ to, address = '', size }: UdpParams): ParamRejection | undefined {
  const minBytes = MIN_PACKET_BYTES[getIpFamily(address)] + TAG_BYTES;
  if (size >= minBytes || (typeof to === 'string' && !isGroupAddress(address))) return undefined;
  return { message: `'size' must be at least ${formatSize(minBytes)} for packets to ${address}`, path: ['size'] };
}
