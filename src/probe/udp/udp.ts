import { z } from 'zod';
import { isAddress, getFlowDisplay, portSchema } from '../endpoints.ts';
import {
  PACKET_SIGNAL_PREFERENCES,
  packetProbeShape,
  packetSignals,
  validatePacketParams,
} from '../packets/packets.ts';
import type { ProbeKind } from '../probe.ts';

export const udpShape = {
  ...packetProbeShape,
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
  example: 'users-a: { udp: { from: client-a, to: server, rate: 100/s } }',
  preferences: { ...PACKET_SIGNAL_PREFERENCES, delay: 'lower', 'delay-max': 'lower' },
  signals: (id, params) => packetSignals(id, params, 'delay', 'one-way delay'),
  getDiagramSignals: getFlowDisplay,
  validate(params, topology) {
    if (isAddress(params.to)) {
      const message = `'to' must be a node, because chaos opens the receiving socket in it; use 'address' to select the destination address`;
      return { message, path: ['to'] };
    }
    return validatePacketParams(params, topology);
  },
  load: async () => (await import('./udp-runtime.ts')).startUdp,
};
