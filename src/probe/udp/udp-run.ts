import {
  connectTo,
  openUdpReceiver,
  openUdpSender,
  type NodeSocket,
} from '../../host/datagram-socket.ts';
import type { IpFamily } from '../../ip-address.ts';
import type { StartedNode } from '../../lab/lab.ts';
import type { WatchContext } from '../../observe/watch.ts';
import { hash, pathOf } from '../ends-run.ts';
import { payloadBytes, startPackets, type PacketStream } from '../packets/packets-run.ts';
import { onFreePort, portsFrom } from '../ports-run.ts';
import type { StartProbe } from '../probe.ts';
import type { UdpParams } from './udp.ts';

const UDP_HEADER_BYTES = 8;
const PORTS = { first: 20_000, count: 10_000 };
/** ip_local_port_range, from which those of users come */
const SOURCE_PORTS = { first: 32_768, count: 28_232 };

export const startUdp: StartProbe<UdpParams> = (params, ok, context) =>
  startPackets(params, ok, context, openUdpStream(params, [params.to], context));

/** The sockets of a flow, with a receiving one in each node of `receivers`. */
export function openUdpStream(
  params: UdpParams,
  receivers: readonly string[],
  { lab, id }: WatchContext,
): PacketStream & { readonly family: IpFamily } {
  const path = pathOf(lab, params, 0);
  const { family, address } = path.target;
  const ports = params.port === undefined ? portsFrom(hash(id), PORTS) : [params.port];
  const nodes = receivers.map((name) => lab.node(name));
  const { port, sockets } = onFreePort(receivers.join(', '), ports, (port) => ({
    port,
    sockets: openReceivers(nodes, port, family),
  }));
  const from = lab.node(params.from);
  const given = params['source-port'];
  const sourcePorts = given === undefined ? sourcePortsOf(id) : [given];
  const sender = openUdpSender(from, family);
  return {
    family,
    from,
    sender,
    to: address,
    connect: () =>
      onFreePort(from.name, sourcePorts, (sourcePort) =>
        connectTo(sender.fd, { ...path, port, sourcePort }),
      ),
    receivers: sockets,
    packet: new Uint8Array(payloadBytes(params, family) - UDP_HEADER_BYTES),
    sendOffset: 0,
    receiveOffset: 0,
    delayName: 'delay',
  };
}

/** The same in every run, so that a flow takes the same way again; those of probes that are called alike are far apart. */
export function sourcePortsOf(id: string): readonly number[] {
  let mixed = hash(id);
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return portsFrom((mixed ^ (mixed >>> 16)) >>> 0, SOURCE_PORTS);
}

/** In all of these nodes, or in none. */
function openReceivers(
  nodes: readonly StartedNode[],
  port: number,
  family: IpFamily,
): readonly NodeSocket[] {
  const sockets: NodeSocket[] = [];
  try {
    for (const node of nodes) sockets.push(openUdpReceiver(node, port, family));
    return sockets;
  } catch (error) {
    for (const socket of sockets) socket.close();
    throw error;
  }
}
