import {
  connectDatagramSocket,
  openUdpReceiver,
  openUdpSender,
  type NodeSocket,
} from '../../linux/socket/datagram-socket.ts';
import type { IpFamily } from '../../net/ip-address.ts';
import type { StartedNode } from '../../lab/lab.ts';
import type { WatchContext } from '../../observe/watch.ts';
import { fnv1a, resolveSocketPath } from '../endpoints-runtime.ts';
import { getPayloadBytes, startPacketProbe, type PacketStream } from '../packets/packets-runtime.ts';
import { bindFreePort, listCandidatePorts } from '../ports-runtime.ts';
import type { StartProbe } from '../probe.ts';
import type { UdpParams } from './udp.ts';

const UDP_HEADER_BYTES = 8;
const DESTINATION_PORTS = { first: 20_000, count: 10_000 };
/** The default ip_local_port_range, from which real clients get their source ports. */
const SOURCE_PORTS = { first: 32_768, count: 28_232 };

/** Starts a `udp` probe: a one-way flow from `params.from` to `params.to`. */
export const startUdp: StartProbe<UdpParams> = (params, ok, context) =>
  startPacketProbe(params, ok, context, openUdpStream(params, [params.to], context));

/** Opens the sockets of a flow, with a receiving socket in each node of `receivers`. */
export function openUdpStream(
  params: UdpParams,
  receivers: readonly string[],
  { lab, id }: WatchContext,
): PacketStream & { readonly family: IpFamily } {
  const path = resolveSocketPath(lab, params, 0);
  const { family, address } = path.target;
  const ports = params.port === undefined ? listCandidatePorts(fnv1a(id), DESTINATION_PORTS) : [params.port];
  const nodes = receivers.map((name) => lab.node(name));
  const { port, sockets } = bindFreePort(receivers.join(', '), ports, (port) => ({
    port,
    sockets: openReceivers(nodes, port, family),
  }));
  const from = lab.node(params.from);
  const configuredPort = params['source-port'];
  const sourcePorts = configuredPort === undefined ? listSourcePorts(id) : [configuredPort];
  const sender = openUdpSender(from, family);
  return {
    family,
    from,
    sender,
    to: address,
    connect: () =>
      bindFreePort(from.name, sourcePorts, (sourcePort) =>
        connectDatagramSocket(sender.fd, { ...path, port, sourcePort }),
      ),
    receivers: sockets,
    packet: new Uint8Array(getPayloadBytes(params, family) - UDP_HEADER_BYTES),
    sendOffset: 0,
    receiveOffset: 0,
    delaySignalName: 'delay',
  };
}

/**
 * Derives the source ports from the probe ID, so that a flow takes the same path in every run. Similar IDs get very
 * different ports.
 */
export function listSourcePorts(id: string): readonly number[] {
  let hash = fnv1a(id);
  // The MurmurHash3 finalizer, which spreads a small difference over all bits.
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return listCandidatePorts((hash ^ (hash >>> 16)) >>> 0, SOURCE_PORTS);
}

/** Opens a socket in every node. If one fails, closes the others. */
function openReceivers(nodes: readonly StartedNode[], port: number, family: IpFamily): readonly NodeSocket[] {
  const sockets: NodeSocket[] = [];
  try {
    for (const node of nodes) sockets.push(openUdpReceiver(node, port, family));
    return sockets;
  } catch (error) {
    for (const socket of sockets) socket.close();
    throw error;
  }
}
