import { z } from 'zod';
import { unique } from '../../../base/collections/lists.ts';
import { validateLinkNames, validateNodeNames } from '../../observe/topology-queries.ts';
import { nameListParam } from '../../observe/parameters.ts';
import { instancePath } from '../../observe/signal-path.ts';
import { NS_PER_S, rate } from '../../../input/scenario/units.ts';
import { createSignalBuilder } from '../../observe/signal-builder.ts';
import { endpointsShape, getFlowDisplay, validateEndpoints } from '../endpoints.ts';
import { packetSignals, PACKET_SIGNALS } from '../packets/packets.ts';
import type { ProbeKind } from '../probe.ts';
import { udp, udpShape, type UdpParams } from '../udp/udp.ts';
import { pathChain } from './path-chain.ts';
import { createPathFormat } from './path-format.ts';
import { describeSignals } from '../../observe/describe-signals.ts';

export interface PathParams extends Omit<UdpParams, 'to' | 'size' | 'fragment' | 'flows'> {
  /** If there are several nodes, each one holds `address` or may take it over. */
  readonly to: string | readonly string[];
  /** The links whose crossings are counted. */
  readonly over?: readonly string[] | undefined;
}

/** The packet size. It is small enough that packets are captured in full and never fragmented. */
const PACKET_BYTES = 84;

export function getReceivers({ to }: PathParams): readonly string[] {
  return unique([to].flat());
}

/** Returns the `udp` probe parameters for the flow to one receiver. */
export function toUdpParams(to: string, params: PathParams): UdpParams & { readonly to: string } {
  return { ...params, to, size: PACKET_BYTES };
}

const { size: _size, fragment: _fragment, flows: _flows, ...flowShape } = udpShape;

/**
 * The `path` probe, which traces the packets of a flow across the links. Unlike traceroute, it sees switches, tunnels
 * and every single packet.
 */
export const path: ProbeKind<PathParams> = {
  name: 'path',
  about:
    'sends one-way UDP packets and traces them across the links, to report their path, hop count, detours and loops',
  schema: z.strictObject({
    ...flowShape,
    address: endpointsShape.address,
    to: z
      .union([z.string(), z.array(z.string()).min(1)])
      .describe(
        'destination node, or a list of nodes that can hold `address` (anycast or a virtual address); with a list, the `receiver` signal shows which node received the packets',
      ),
    rate: rate({ min: 1, max: 1000 }).default(100).describe('packets per second, 1/s to 1000/s (default 100/s)'),
    over: nameListParam.describe('links on which to count crossings; each link gets an `over` signal (default: none)'),
  }),
  example: 'flow: { path: { from: client-a, to: server, rate: 100/s } }',
  title: 'Path',
  ...describeSignals({
    ...PACKET_SIGNALS,
    delay: { text: 'one-way delay', better: 'lower' },
    'delay-max': { text: 'maximum one-way delay', better: 'lower' },
    hops: { text: 'hops', better: 'lower' },
    detour: { text: 'extra hops', better: 'lower' },
    looping: { text: 'forwarding loop', true: 'loop', false: 'no loop', better: 'lower' },
    way: { text: 'links crossed', better: 'depends' },
  }),
  signals(id, params, topology) {
    const receivers = getReceivers(params);
    const signal = createSignalBuilder(Math.ceil(NS_PER_S / params.rate));
    const pathFormat = createPathFormat(params.from, receivers, topology);
    const lastPacket = 'the last received packet';
    return [
      ...packetSignals(id, toUdpParams(receivers.join(' or '), params), 'delay', 'one-way delay'),
      {
        ...signal.text(`${id}.way`, pathFormat, `the links that ${lastPacket} crossed, in order, joined by ' > '`),
        role: 'convergence',
      },
      signal.count(`${id}.hops`, 'hops', `number of links that ${lastPacket} crossed`),
      signal.count(
        `${id}.detour`,
        'hops',
        'number of extra hops compared with the shortest physical path to the same receiver',
      ),
      ...(receivers.length > 1
        ? [signal.state(`${id}.receiver`, receivers, 'the node that received the last packet')]
        : []),
      signal.boolean(
        `${id}.looping`,
        'the packet sent at this moment crossed the same link three times in the same direction',
      ),
      ...unique(params.over ?? []).map((link) =>
        signal.count(
          instancePath(`${id}.over`, link),
          'crossings',
          `number of times that ${lastPacket} crossed this link, in either direction`,
        ),
      ),
    ];
  },
  getDiagramSignals(id, params) {
    const [first, ...others] = getReceivers(params);
    return getFlowDisplay(id, { from: params.from, to: others.length === 0 ? first! : params.address! });
  },
  validate(params, topology) {
    if (topology.attached !== undefined) {
      return `the path probe is not supported in an existing lab, because chaos cannot trace packets on links that it did not create; use 'udp' with 'flows'`;
    }
    const receivers = getReceivers(params);
    if (receivers.length > 1 && params.address === undefined) {
      return { message: `'to' has several nodes; set 'address' to the address that they share`, path: ['to'] };
    }
    return (
      (typeof params.to === 'string' ? undefined : validateNodeNames(params.to, topology, ['to'])) ??
      receivers
        .map(
          (to) => udp.validate?.(toUdpParams(to, params), topology) ?? validateEndpoints({ ...params, to }, topology),
        )
        .find(Boolean) ??
      validateLinkNames(params.over, topology, ['over'])
    );
  },
  buildChain: pathChain,
  getKernelNodes: ({ from, to }) => ({ from: [from], to: [to].flat() }),
  load: async () => (await import('./path-runtime.ts')).startPath,
};
