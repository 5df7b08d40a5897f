import { connectTo, openUdpReceiver, openUdpSender } from '../../host/datagram-socket.ts';
import { SystemCallError } from '../../host/libc.ts';
import type { SocketPath } from '../../host/socket-address.ts';
import type { IpFamily } from '../../ip-address.ts';
import type { WatchContext } from '../../observe/watch.ts';
import { hash, pathOf } from '../ends-run.ts';
import { payloadBytes, startPackets, type PacketStream } from '../packets/packets-run.ts';
import type { StartProbe } from '../probe.ts';
import type { UdpParams } from './udp.ts';

const UDP_HEADER_BYTES = 8;
const FIRST_PORT = 20_000;
const PORTS = 10_000;
/** ip_local_port_range, from which those of users come */
const FIRST_SOURCE_PORT = 32_768;
const SOURCE_PORTS = 28_232;
/** that somebody in the node may have already */
const TRIES = 100;

export const startUdp: StartProbe<UdpParams> = (params, ok, context) =>
  startPackets(params, ok, context, openUdpStream(params, [params.to], context));

/** The sockets of a flow, with a receiving one in each node of `receivers`. */
export function openUdpStream(
  params: UdpParams,
  receivers: readonly string[],
  { lab, id }: WatchContext,
): PacketStream & { readonly family: IpFamily } {
  const { port = FIRST_PORT + (hash(id) % PORTS) } = params;
  const path = pathOf(lab, params, port);
  const { family, address } = path.target;
  const from = lab.node(params.from);
  const given = params['source-port'];
  const sourcePorts = given === undefined ? sourcePortsOf(id) : [given];
  const sender = openUdpSender(from, family);
  return {
    family,
    from,
    sender,
    to: address,
    connect: () => connectFromFree(sender.fd, path, sourcePorts),
    receivers: receivers.map((node) => openUdpReceiver(lab.node(node), port, family)),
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
  const first = (mixed ^ (mixed >>> 16)) >>> 0;
  return Array.from({ length: TRIES }, (_, i) => FIRST_SOURCE_PORT + ((first + i) % SOURCE_PORTS));
}

function connectFromFree(fd: number, path: SocketPath, sourcePorts: readonly number[]): boolean {
  for (const [i, sourcePort] of sourcePorts.entries()) {
    try {
      return connectTo(fd, { ...path, sourcePort });
    } catch (error) {
      const isTaken = error instanceof SystemCallError && error.code === 'EADDRINUSE';
      if (!isTaken || i === sourcePorts.length - 1) throw error;
    }
  }
  return false;
}
