import { z } from 'zod';
import {
  PACKET_SIGNAL_PREFERENCES,
  packetProbeShape,
  packetSignals,
  validatePacketParams,
  type PacketProbeParams,
} from '../packets/packets.ts';
import { getFlowDisplay } from '../endpoints.ts';
import type { ProbeKind } from '../probe.ts';

export type IcmpParams = PacketProbeParams;

/**
 * Sends echo requests (RFC 792, RFC 4443) at a fixed rate and measures the round trip. The destination needs no server.
 */
export const icmp: ProbeKind<IcmpParams> = {
  name: 'icmp',
  about: 'sends ICMP echo requests (pings) at a fixed rate, and measures loss and round-trip time',
  schema: z.strictObject(packetProbeShape),
  example: 'ping: { icmp: { from: client-a, to: server, rate: 100/s } }',
  preferences: { ...PACKET_SIGNAL_PREFERENCES, rtt: 'lower', 'rtt-max': 'lower' },
  signals: (id, params) => packetSignals(id, params, 'rtt', 'round-trip time'),
  getDiagramSignals: getFlowDisplay,
  validate: validatePacketParams,
  load: async () => (await import('./icmp-runtime.ts')).startIcmp,
};
