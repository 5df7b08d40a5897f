import { hashText } from '../../../base/collections/hash-text.ts';
import {
  connectDatagramSocket,
  openPingSocket,
  type ConnectResult,
  type NodeSocket,
} from '../../../base/linux/socket/datagram-socket.ts';
import { bindToVrf } from '../../../base/linux/socket/node-socket.ts';
import { encodeSockaddr, type SocketEndpoints } from '../../../base/linux/socket/socket-address.ts';
import { resolveSocketPath } from '../endpoints-runtime.ts';
import { ProbeFlows } from '../flows/flows-runtime.ts';
import { SEND_OFFSET_NS } from '../packets/flow-runtime.ts';
import { GroupConnection, sendsToGroup } from '../packets/group-runtime.ts';
import { applyFragmentPolicy, connectAll, getPayloadBytes, startPacketProbe } from '../packets/packets-runtime.ts';
import type { StartProbe } from '../probe.ts';
import { testsPacketSize, type IcmpParams } from './icmp.ts';
import { createReplySplitter } from './responders-runtime.ts';
import { TAG_OFFSET, watchPacketSize } from './size-watch-runtime.ts';

export const ICMP_HEADER_BYTES = 8;
export const ECHO_REQUEST = { ipv4: 8, ipv6: 128 } as const;

/**
 * Starts an `icmp` probe. The ICMP sequence number (RFC 792) has only 16 bits, so the probe puts a 32-bit number after
 * the ICMP header. Its offset is the same in replies, because a ping socket strips the IP header.
 */
export const startIcmp: StartProbe<IcmpParams> = (params, ok, context) => {
  const { lab } = context;
  const path = resolveSocketPath(lab, { ...params, to: [params.to].flat()[0]! }, 0);
  const { target } = path;
  const from = lab.node(params.from);
  // Each socket has its own echo identifier, which a bond hashes in place of the ports.
  const sockets = Array.from({ length: params.flows ?? 1 }, () =>
    openPingSocket(from, target.family, applyFragmentPolicy(params, target.family)),
  );
  const socket = sockets[0]!;
  const packet = Buffer.alloc(getPayloadBytes(params, target.family));
  packet[0] = ECHO_REQUEST[target.family];
  const testsSize = testsPacketSize(params);
  const tag = hashText(context.id);
  if (testsSize) packet.writeUInt32BE(tag, TAG_OFFSET);
  const sizeWatch = testsSize ? watchPacketSize(lab, params, target.family, tag) : undefined;
  const connect = (endpoints: SocketEndpoints): ConnectResult =>
    connectAll(sockets, (fd) => connectDatagramSocket(fd, endpoints));
  const group = sendsToGroup(lab, params)
    ? new GroupConnection(params, { fd: socket.fd, path, connect, isPing: true }, context)
    : undefined;
  // A connected socket keeps its source address, while ping(8) takes it from the current route. Only a connected socket
  // learns of ICMP errors, which explain the loss of large packets.
  const isConnected = group !== undefined || path.source !== undefined || testsSize;
  const routeTester = isConnected ? undefined : openPingSocket(from, target.family);
  const testRoute = ({ fd }: NodeSocket): ConnectResult => {
    const result = connectDatagramSocket(fd, path);
    if (result !== 'not-ready') for (const sender of sockets) bindToVrf(sender.fd, path);
    return result;
  };
  const hasSeveralResponders = group !== undefined || typeof params.to !== 'string';
  const split = hasSeveralResponders ? createReplySplitter(lab, params) : undefined;
  return startPacketProbe(params, ok, context, {
    from,
    sender: socket,
    ...(params.flows !== undefined && {
      flowSenders: sockets,
      flows: new ProbeFlows(
        {
          count: params.flows,
          timeoutNs: params.timeout,
          traffic: { protocol: 'icmp', from: from.name, address: target.address },
          sendOffsetNs: SEND_OFFSET_NS,
        },
        context,
      ),
    }),
    to: target.address,
    connect: group?.connect ?? (() => (routeTester === undefined ? connect(path) : testRoute(routeTester))),
    routedPath: testsSize && !group && !path.source ? path : undefined,
    destination: routeTester && encodeSockaddr(target, 0),
    group,
    ...(hasSeveralResponders && { reportsSources: true }),
    splitReport(report) {
      const reports = split?.(report) ?? [report];
      return sizeWatch?.correct(reports) ?? reports;
    },
    onStop() {
      sizeWatch?.close();
      routeTester?.close();
    },
    receivers: sockets,
    packet,
    sendOffset: ICMP_HEADER_BYTES,
    receiveOffset: ICMP_HEADER_BYTES,
    delaySignalName: 'rtt',
  });
};
