import { z } from 'zod';
import type { Topology } from '../../../model/topology/topology.ts';
import type { SignalSpec } from '../../observe/observer.ts';
import type { ParamRejection } from '../../../input/scenario/rejection.ts';
import { NS_PER_S, duration, rate, size, formatSize } from '../../../input/scenario/units.ts';
import { endpointsShape, getRequestedFamily, validateEndpoints } from '../endpoints.ts';
import type { SignalDescriptions } from '../../observe/describe-signals.ts';

/** The IP header, the ICMP or UDP header (8 bytes) and the sequence number (4 bytes). */
export const MIN_PACKET_BYTES = { ipv4: 32, ipv6: 52 } as const;
/** With `flows`, a packet also needs room for a tag and the index of its flow. */
export const FLOW_BYTES = 5;
export const DEFAULT_PACKET_BYTES = 84;
/** The limit for a probe with several flows. */
export const MAX_PACKETS_PER_S = 20_000;

/**
 * The schema fields of `PacketProbeParams`. The `ok` parameter is not here, because it is parsed in one place for all
 * probe kinds.
 */
export const packetProbeShape = {
  ...endpointsShape,
  rate: rate({ min: 1, max: 10_000 }).default(100).describe('packets per second, 1/s to 10000/s (default 100/s)'),
  size: size({ min: MIN_PACKET_BYTES.ipv4, max: 9000 })
    .default(DEFAULT_PACKET_BYTES)
    .describe('IP packet size including headers, 32B (52B for IPv6) to 9000B (default 84B)'),
  fragment: z
    .enum(['never', 'sender', 'anywhere'])
    .optional()
    .describe(
      'where packets may be [fragmented](probes.md#packet-size-and-fragmentation) (default `never`: they have "don\'t fragment" set, and are lost if they do not fit)',
    ),
  timeout: duration({ min: 1_000_000, max: 60 * NS_PER_S })
    .default(NS_PER_S)
    .describe('time after which a packet counts as lost, 1ms to 60s (default 1s)'),
};

export type PacketProbeParams = Readonly<z.output<z.ZodObject<typeof packetProbeShape>>>;

/** Descriptions of the signals that `createTrackerSink` publishes. */
export interface TrackerSignalDescriptions {
  readonly ok: string;
  readonly answered: string;
  readonly loss: string;
  /** The name of the delay signal, such as 'rtt'. */
  readonly delayName: string;
  readonly meanDelay: string;
  readonly maxDelay: string;
}

/**
 * Declares the signals that all packet and request probes share: `ok`, `answered`, `loss`, and the mean and maximum
 * delay.
 */
export function trackerSignals(
  id: string,
  ratePerSecond: number,
  { ok, answered, loss, delayName, meanDelay, maxDelay }: TrackerSignalDescriptions,
): readonly SignalSpec[] {
  const resolutionNs = Math.ceil(NS_PER_S / ratePerSecond);
  const perPacket = { valueType: 'boolean', unit: '', resolutionNs } as const;
  const eachSecond = { resolutionNs: Math.max(NS_PER_S, resolutionNs) } as const;
  const delaySpec = { ...eachSecond, valueType: 'duration', unit: 'ms' } as const;
  return [
    { ...perPacket, path: `${id}.ok`, about: ok, timing: 'ok' },
    { ...perPacket, path: `${id}.answered`, about: answered, timing: 'answered' },
    { ...eachSecond, path: `${id}.loss`, about: loss, timing: 'loss', valueType: 'ratio', unit: '%' },
    { ...delaySpec, path: `${id}.${delayName}`, about: meanDelay, timing: 'mean-latency' },
    { ...delaySpec, path: `${id}.${delayName}-max`, about: maxDelay, timing: 'max-latency' },
  ];
}

/** Returns the signals of a packet probe. `delayName` is the name of the delay signal, and `about` describes it. */
export function packetSignals(
  id: string,
  { from, to, rate: ratePerSecond }: PacketProbeParams,
  delayName: string,
  about: string,
): readonly SignalSpec[] {
  return trackerSignals(id, ratePerSecond, {
    ok: `the loss from ${from} to ${to} is within the limit set by 'ok'`,
    answered: 'the packet sent at this moment arrived within the timeout, and did not wait out an outage',
    loss: 'loss among the packets sent in the last second',
    delayName,
    meanDelay: `mean ${about} in the last second`,
    maxDelay: `maximum ${about} in the last second`,
  });
}

export function validatePacketParams(
  params: PacketProbeParams,
  topology: Topology,
  { allowsGroup = false } = {},
): ParamRejection | undefined {
  const problem = validateEndpoints(params, topology, { allowsGroup });
  if (problem !== undefined) return problem;
  const minBytes = MIN_PACKET_BYTES[getRequestedFamily(params) ?? 'ipv4'];
  if (params.size >= minBytes) return undefined;
  const formatted = formatSize(minBytes);
  const message = `'size' must be at least ${formatted} for IPv6, to fit the headers and a sequence number`;
  return { message, path: ['size'] };
}

/** The signals that packet probes and request probes share. */
export const PACKET_SIGNALS: SignalDescriptions = {
  ok: { text: 'status', true: 'up', false: 'down', better: 'higher' },
  answered: { text: 'packets', true: 'delivered', false: 'lost', better: 'higher' },
  loss: { text: 'packet loss', better: 'lower' },
};
