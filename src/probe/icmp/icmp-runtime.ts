import { connectDatagramSocket, openPingSocket } from '../../linux/socket/datagram-socket.ts';
import { resolveSocketPath } from '../endpoints-runtime.ts';
import { getPayloadBytes, startPacketProbe } from '../packets/packets-runtime.ts';
import type { StartProbe } from '../probe.ts';
import type { IcmpParams } from './icmp.ts';

const ICMP_HEADER_BYTES = 8;
const ECHO_REQUEST = { ipv4: 8, ipv6: 128 } as const;

/**
 * Starts an `icmp` probe. The ICMP sequence number (RFC 792) has only 16 bits, so the probe puts a 32-bit number after
 * the ICMP header. Its offset is the same in replies, because a ping socket strips the IP header.
 */
export const startIcmp: StartProbe<IcmpParams> = (params, ok, context) => {
  const path = resolveSocketPath(context.lab, params, 0);
  const { target } = path;
  const from = context.lab.node(params.from);
  const socket = openPingSocket(from, target.family);
  const packet = new Uint8Array(getPayloadBytes(params, target.family));
  packet[0] = ECHO_REQUEST[target.family];
  return startPacketProbe(params, ok, context, {
    from,
    sender: socket,
    to: target.address,
    connect: () => connectDatagramSocket(socket.fd, path),
    receivers: [socket],
    packet,
    sendOffset: ICMP_HEADER_BYTES,
    receiveOffset: ICMP_HEADER_BYTES,
    delaySignalName: 'rtt',
  });
};
