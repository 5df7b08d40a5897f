import { hashText } from '../../../base/collections/hash-text.ts';
import {
  connectDatagramSocket,
  openUdpReceiver,
  openUdpSender,
  type ConnectResult,
  type NodeSocket,
} from '../../../base/linux/socket/datagram-socket.ts';
import { toSocketAddress, type SocketEndpoints } from '../../../base/linux/socket/socket-address.ts';
import { isLinkScopeGroup, isMulticast, type IpFamily } from '../../../base/net/ip-address.ts';
import type { WatchContext } from '../../observe/watch.ts';
import { resolveSocketPath } from '../endpoints-runtime.ts';
import { ProbeFlows } from '../flows/flows-runtime.ts';
import { SEND_OFFSET_NS } from '../packets/flow-runtime.ts';
import { GroupConnection, sendsToGroup } from '../packets/group-runtime.ts';
import {
  applyFragmentPolicy,
  connectAll,
  getPayloadBytes,
  startPacketProbe,
  type PacketStream,
} from '../packets/packets-runtime.ts';
import { listReceiverNodes } from '../packets/receivers.ts';
import { splitReport } from '../packets/split-report.ts';
import { bindFreePort, listCandidatePorts } from '../ports-runtime.ts';
import type { StartProbe } from '../probe.ts';
import { selectListenerVrf } from '../vrf-runtime.ts';
import { TAG_BYTES, type UdpParams } from './udp.ts';

const UDP_HEADER_BYTES = 8;
const SEQUENCE_BYTES = 4;
const DESTINATION_PORTS = { first: 20_000, count: 10_000 };
/** The default ip_local_port_range, from which real clients get their source ports. */
const SOURCE_PORTS = { first: 32_768, count: 28_232 };
/** The candidate ports of two flows never overlap. An odd step also varies the low bits, which a bond hashes. */
const FLOW_PORT_STEP = 101;

/** Starts a `udp` probe: a one-way flow from `params.from` to each node in `params.to`. */
export const startUdp: StartProbe<UdpParams> = (params, ok, context) => {
  const stream = openUdpStream(params, context, sendsToGroup(context.lab, params));
  const count = stream.receivers.length;
  return startPacketProbe(params, ok, context, {
    ...stream,
    splitReport: count > 1 ? (report) => splitReport(report, count, (socketIndex) => [socketIndex]) : undefined,
  });
};

/** Opens the sockets of a flow, with a receiving socket in each node of `params.to`. */
export function openUdpStream(
  params: UdpParams,
  context: WatchContext,
  isGroup = false,
): PacketStream & { readonly family: IpFamily } {
  const { lab, id } = context;
  const receivers = listReceiverNodes(params);
  const path = resolveSocketPath(lab, { ...params, to: receivers[0]! }, 0);
  const { family, address } = path.target;
  const prepare = applyFragmentPolicy(params, family);
  // A socket can bind to a link-scope group only together with an interface.
  const boundGroup = isMulticast(address) && !isLinkScopeGroup(address) ? toSocketAddress(address) : undefined;
  const ports = params.port === undefined ? listCandidatePorts(hashText(id), DESTINATION_PORTS) : [params.port];
  // A multicast receiver listens in the VRF of the interface on which it joins the group.
  const vrfs = receivers.map((node) =>
    isMulticast(address) ? undefined : selectListenerVrf(lab.node(node), address, path.getVrf?.(), context),
  );
  const { port, sockets } = bindFreePort(receivers.join(', '), ports, (port) => ({
    port,
    sockets: openAll(receivers, (node, i) =>
      openUdpReceiver(lab.node(node), port, family, {
        group: boundGroup,
        prepare(fd) {
          prepare(fd);
          vrfs[i]?.prepare(fd);
        },
      }),
    ),
  }));
  const from = lab.node(params.from);
  const configuredPort = params['source-port'];
  const senders = Array.from({ length: params.flows ?? 1 }, () => openUdpSender(from, family, prepare));
  const sender = senders[0]!;
  const candidatePorts = senders.map((_, flow) =>
    configuredPort === undefined ? listSourcePorts(id, flow) : [configuredPort + flow],
  );
  const sourcePorts: number[] = [];
  const connect = (endpoints: SocketEndpoints): ConnectResult =>
    connectAll(senders, (fd, flow) =>
      bindFreePort(from.name, candidatePorts[flow]!, (sourcePort) => {
        const result = connectDatagramSocket(fd, { ...endpoints, port, sourcePort });
        if (result !== 'not-ready') sourcePorts[flow] ??= sourcePort;
        return result;
      }),
    );
  const group = isGroup
    ? new GroupConnection(
        params,
        { fd: sender.fd, path, connect, isPing: false, receiverFds: sockets.map(({ fd }) => fd) },
        context,
      )
    : undefined;
  const packet = Buffer.alloc(getPayloadBytes(params, family) - UDP_HEADER_BYTES);
  const tag = isGroup && packet.length >= SEQUENCE_BYTES + TAG_BYTES ? hashText(id) : undefined;
  if (tag !== undefined) packet.writeUInt32BE(tag, SEQUENCE_BYTES);
  return {
    family,
    from,
    sender,
    ...(params.flows !== undefined && {
      flowSenders: senders,
      flows: new ProbeFlows(
        {
          count: params.flows,
          timeoutNs: params.timeout,
          traffic: { protocol: 'udp', from: from.name, address },
          getSourcePort: (flow) => sourcePorts[flow],
          sendOffsetNs: SEND_OFFSET_NS,
        },
        context,
      ),
    }),
    to: address,
    connect: group?.connect ?? (() => connect(path)),
    routedPath: isGroup || path.source ? undefined : { ...path, port },
    group,
    receivers: sockets,
    onStop() {
      for (const vrf of vrfs) vrf?.close();
    },
    packet,
    tag,
    sendOffset: 0,
    receiveOffset: 0,
    delaySignalName: 'delay',
  };
}

/**
 * Derives the source ports from the probe ID, so that a flow takes the same path in every run. Similar IDs get very
 * different ports.
 */
export function listSourcePorts(id: string, flow: number = 0): readonly number[] {
  let hash = hashText(id);
  // The MurmurHash3 finalizer, which spreads a small difference over all bits.
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return listCandidatePorts(((hash ^ (hash >>> 16)) >>> 0) + flow * FLOW_PORT_STEP, SOURCE_PORTS);
}

/** Opens a socket in every node. If one fails, closes the others. */
function openAll(nodes: readonly string[], open: (node: string, index: number) => NodeSocket): readonly NodeSocket[] {
  const sockets: NodeSocket[] = [];
  try {
    for (const [i, node] of nodes.entries()) sockets.push(open(node, i));
    return sockets;
  } catch (error) {
    for (const socket of sockets) socket.close();
    throw error;
  }
}
