import type { z } from 'zod';
import type { Topology } from '../../lab/topology.ts';
import type { SignalPreferences } from '../../observe/signal-preference.ts';
import type { SignalSpec } from '../../observe/observer.ts';
import type { ParamRejection } from '../../scenario/rejection.ts';
import { NS_PER_S, duration, formatQuantity, rate, size } from '../../scenario/units.ts';
import { endpointsShape, getRequestedFamily, validateEndpoints } from '../endpoints.ts';

/** What the packet probes (icmp, udp) have in common. */
/** IP header, ICMP or UDP header (8), our sequence number (4) */
export const MIN_PACKET_BYTES = { ipv4: 32, ipv6: 52 } as const;

/** The keys of both kinds, as written in YAML (`ok` is the plan's, not the kind's). */
export const packetProbeShape = {
  ...endpointsShape,
  rate: rate({ min: 1, max: 10_000 })
    .default(100)
    .describe('packets per second, 1/s to 10000/s (default 100/s)'),
  size: size({ min: MIN_PACKET_BYTES.ipv4, max: 9000 })
    .default(84)
    .describe('IP packet size including headers, 32B (52B for IPv6) to 9000B (default 84B)'),
  timeout: duration({ min: 1_000_000, max: 60 * NS_PER_S })
    .default(NS_PER_S)
    .describe('time after which a packet counts as lost, 1ms to 60s (default 1s)'),
};

export type PacketProbeParams = Readonly<z.output<z.ZodObject<typeof packetProbeShape>>>;

/** What an account finds out (`sinkOf` in account-run.ts), and what it means to people. */
export interface TrackerSignalDescriptions {
  readonly ok: string;
  readonly answered: string;
  readonly loss: string;
  /** the name of its signal; mean and most of a second */
  readonly delay: readonly [name: string, mean: string, most: string];
}

export function trackerSignals(
  id: string,
  perSecond: number,
  { ok, answered, loss, delay: [delay, mean, max] }: TrackerSignalDescriptions,
): readonly SignalSpec[] {
  const resolutionNs = Math.ceil(NS_PER_S / perSecond);
  const perPacket = { valueType: 'boolean', unit: '', resolutionNs } as const;
  const eachSecond = { resolutionNs: Math.max(NS_PER_S, resolutionNs) } as const;
  const delaySpec = { ...eachSecond, valueType: 'duration', unit: 'ms' } as const;
  return [
    { ...perPacket, path: `${id}.ok`, about: ok },
    { ...perPacket, path: `${id}.answered`, about: answered },
    { ...eachSecond, path: `${id}.loss`, about: loss, valueType: 'ratio', unit: '%' },
    { ...delaySpec, path: `${id}.${delay}`, about: mean },
    { ...delaySpec, path: `${id}.${delay}-max`, about: max },
  ];
}

/** Signals of a packet probe; `delay` is what its delay is called, `about` which delay that is. */
export function packetSignals(
  id: string,
  { from, to, rate: perSecond }: PacketProbeParams,
  delay: string,
  about: string,
): readonly SignalSpec[] {
  return trackerSignals(id, perSecond, {
    ok: `the loss from ${from} to ${to} is within the limit set by 'ok'`,
    answered: 'the packet sent at this moment arrived within the timeout',
    loss: 'loss among the packets sent in the last second',
    delay: [delay, `mean ${about} in the last second`, `maximum ${about} in the last second`],
  });
}

export function validatePacketParams(
  params: PacketProbeParams,
  topology: Topology,
): ParamRejection | undefined {
  const problem = validateEndpoints(params, topology);
  if (problem !== undefined) return problem;
  const minBytes = MIN_PACKET_BYTES[getRequestedFamily(params) ?? 'ipv4'];
  if (params.size >= minBytes) return undefined;
  const formatted = formatQuantity({ dimension: 'size', value: minBytes });
  const message = `'size' must be at least ${formatted} for IPv6, to fit the headers and a sequence number`;
  return { message, path: ['size'] };
}

/** The signals that probes of packets and of requests have in common. */
export const PACKET_DIRECTIONS: SignalPreferences = {
  ok: 'higher',
  answered: 'higher',
  loss: 'lower',
};
