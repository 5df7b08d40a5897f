import { setTimeout as wait } from 'node:timers/promises';
import { minOf } from '../../../base/collections/lists.ts';
import { attempt } from '../../../base/errors/catch-error.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import type { ConnectResult, NodeSocket, PrepareSocket } from '../../../base/linux/socket/datagram-socket.ts';
import { markReassembled, setPathMtuDiscovery } from '../../../base/linux/socket/ip-options.ts';
import type { SocketEndpoints } from '../../../base/linux/socket/socket-address.ts';
import type { IpFamily } from '../../../base/net/ip-address.ts';
import type { StartedLab, StartedNode } from '../../../lab/drivers/lab.ts';
import { getSampleIntervalNs } from '../../observe/sample-interval.ts';
import type { Watch, WatchContext } from '../../observe/watch.ts';
import { NS_PER_S } from '../../../input/scenario/units.ts';
import type { StreamReport, StreamSpec, TraceSpec } from '../../../lab/wire/link-namespace.ts';
import { listNodeAddresses } from '../endpoints-runtime.ts';
import type { ProbeOkThreshold } from '../probe.ts';
import { ExtraPackets } from './extra-packets.ts';
import type { FlowReport } from './flow-report.ts';
import { FlowPublisher, SEND_OFFSET_NS, type FlowOptions } from './flow-runtime.ts';
import type { GroupConnection } from './group-runtime.ts';
import { FLOW_BYTES, MIN_PACKET_BYTES } from './packets.ts';
import { listReceiverFlows, type ReceiversParams } from './receivers.ts';
import { RETRY_INTERVAL_NS, retryAfterRestart } from './restart-runtime.ts';
import { RouteSource } from './source-address-runtime.ts';
import { getResultDelayNs } from './tracker-runtime.ts';

/**
 * The packet template and sockets of a probe. A worker thread sends and receives on these sockets without knowing the
 * protocol.
 */
export interface PacketStream
  extends FlowOptions, Pick<StreamSpec, 'destination' | 'tag' | 'reportsSources' | 'isSynchronized'> {
  /** The node that sends. */
  readonly from: StartedNode;
  readonly sender: NodeSocket;
  /** With `flows`: the socket of each flow. The first one is `sender`. */
  readonly flowSenders?: readonly NodeSocket[] | undefined;
  /** The destination address. */
  readonly to: string;
  /** Prepares `sender` for the destination, and tests for a route to it. */
  readonly connect: () => ConnectResult;
  /** Set if `connect` fixes the source address of the senders, and the route selects that address. */
  readonly routedPath?: SocketEndpoints | undefined;
  /** The sockets on which packets arrive. May include `sender`. */
  readonly receivers: readonly NodeSocket[];
  readonly packet: Uint8Array;
  /** The offset of the sequence number in the sent packet. `receiveOffset` is its offset in the received data. */
  readonly sendOffset: number;
  readonly receiveOffset: number;
  readonly trace?: TraceSpec;
  /** Sets further signals from each report of the stream. */
  readonly onPackets?: (report: StreamReport) => void;
  /** Called after the last report. */
  readonly onStop?: () => void;
  /** Set if the destination is a multicast or broadcast address. */
  readonly group?: GroupConnection | undefined;
  /** Returns a report for each receiver in `to`. By default, there is one receiver. */
  readonly splitReport?: ((report: StreamReport) => readonly FlowReport[]) | undefined;
  /** Replaces the default interval at which the receiving sockets are read. */
  readonly drainIntervalNs?: number | undefined;
}

/**
 * How often the worker reads the receiving sockets. The kernel timestamps each packet, so reading late delays the
 * signals but does not change their values.
 */
const DRAIN_INTERVAL_NS = 500_000_000;
/** The worker reads even more often if net.core.rmem_max limits the receive buffer. */
const MAX_PACKETS_PER_DRAIN = 250;
const MIN_START_DELAY_NS = 50_000_000;
/** A sender without a route looks for one this long before each packet, but at most once in this time. */
const CONNECT_LEAD_NS = 2_000_000;
/** Prevents a hang if the worker does not answer. A worker failure ends the run anyway. */
const FINAL_REPORT_TIMEOUT_MS = 2_000;

/** A missing route is often a mistake of the node that should announce it. */
function describeOwner(address: string, lab: StartedLab): string {
  const owner = lab.topology.nodes.find(({ name }) =>
    attempt(() => listNodeAddresses(lab, name))?.some((each) => each.startsWith(`${address}/`)),
  );
  return owner === undefined ? '' : `, an address of ${owner.name}`;
}

/**
 * Sends the stream's packets at a fixed rate, and publishes their loss and delay as signals. All packet probes use
 * this.
 */
export function startPacketProbe(
  params: ReceiversParams,
  ok: ProbeOkThreshold,
  context: WatchContext,
  stream: PacketStream,
): Watch {
  const { id, linkNamespace } = context;
  // Only the running lab shows whether an address is the broadcast address of a subnet.
  if (stream.flows !== undefined && stream.group !== undefined) {
    const message = `probe '${id}' has 'flows', but ${stream.to} is a broadcast address`;
    throw new ChaosError('lab-failed', message, { hint: "remove 'flows', or send to a unicast address" });
  }
  const flows = listReceiverFlows(id, params).map((flow) => new FlowPublisher(flow, ok, stream, context));
  // This is no error, because a list of receivers shows which of them serves an anycast or virtual address.
  if (flows.length > 1 && stream.group === undefined) {
    const message = `${id}: ${stream.to} is not a multicast or broadcast address, so each packet reaches at most one receiver; to send to each node's own address, use a 'matrix' probe`;
    context.emit(linkNamespace.now(), { type: 'notice', message });
  }
  const feed = context.openFeed(getResultDelayNs(params) + (stream.drainIntervalNs ?? 0));
  const sending = { begun: false, isConnected: false, wasConnected: false };
  const openedNs = linkNamespace.now();
  const noRoute = `${stream.from.name} has no route to ${stream.to}`;
  const findObstacle = (): string | undefined =>
    sending.begun ? undefined : (stream.group?.obstacle ?? `${stream.from.name} does not have the address in 'source'`);
  let stopRetrying: (() => void) | undefined;
  const senders = stream.flowSenders ?? [stream.sender];
  const routeSource = stream.routedPath && new RouteSource(stream.from, stream.routedPath, senders);
  const connect = (): ConnectResult => {
    const result = stream.connect();
    sending.isConnected = result === 'connected';
    if (sending.isConnected && !sending.wasConnected) routeSource?.remember();
    sending.wasConnected ||= sending.isConnected;
    if (sending.isConnected && sending.begun) stopRetrying?.();
    return result;
  };
  const begin = (): void => {
    if (connect() === 'not-ready') return;
    stopRetrying?.();
    sending.begun = true;
    const nowNs = linkNamespace.now();
    const spec = toStreamSpec(params, stream, id, nowNs);
    context.emit(nowNs, { type: 'flow-started', probe: id, address: stream.to });
    linkNamespace.startStream(spec);
    if (sending.isConnected) return;
    // The packets are lost until there is a route.
    const periodNs = Math.max(spec.intervalNs, CONNECT_LEAD_NS);
    stopRetrying = context.every(periodNs, () => void connect(), spec.firstAtNs - CONNECT_LEAD_NS);
  };
  begin();
  if (!sending.begun) stopRetrying = context.every(NS_PER_S, begin);
  const reconnect = (): boolean => {
    routeSource?.followRoute();
    return connect() === 'connected';
  };
  const stopReconnecting = retryAfterRestart(
    stream.from,
    () => reconnect() && routeSource?.isOriginal !== false,
    context,
  );
  // The nodes of a lab that containerlab has just deployed are still booting too.
  const isBooting = routeSource !== undefined && context.lab.topology.attached?.deploy !== undefined;
  const stopFollowing = isBooting ? context.every(RETRY_INTERVAL_NS, () => void reconnect()) : undefined;
  if (isBooting) {
    context.beforeTimeline(() => {
      stopFollowing?.();
      if (sending.isConnected) routeSource.remember();
    });
  }
  const extraPackets = new ExtraPackets();
  const finalReportReceived = new AbortController();
  return {
    onReport(report) {
      stream.group?.onReport(report);
      if (report.type !== 'stream' || report.id !== id) return;
      const withExtras = extraPackets.merge(report);
      const reports = (stream.splitReport?.(report) ?? [report])
        .map(withExtras)
        .map((part) => stream.flows?.toRoundReport(part) ?? part);
      feed.covered(() => {
        stream.onPackets?.(withExtras(report));
        return minOf(flows.map((flow, i) => flow.publishSignals(reports[i]!)));
      });
      for (const [i, flow] of flows.entries()) flow.publishEvents(reports[i]!);
      if (report.isLast) finalReportReceived.abort();
    },
    intervalNs: NS_PER_S / params.rate,
    sendExtra() {
      if (!sending.begun) return;
      if (!sending.isConnected) connect();
      linkNamespace.sendExtraPacket(id);
    },
    async waitUntilKnown(toNs) {
      if (sending.begun) await feed.waitUntilCovered(toNs);
    },
    explain(path) {
      if (!sending.isConnected) return [findObstacle() ?? `${noRoute}${describeOwner(stream.to, context.lab)}`];
      const tooBig = flows.find(
        ({ flow, sizeProblem }) => sizeProblem && (path === `${id}.ok` || path.startsWith(`${flow.id}.`)),
      );
      return tooBig === undefined ? [] : [`the last packet of ${tooBig.flow.id} was lost: ${tooBig.sizeProblem!}`];
    },
    explainAbsence: findObstacle,
    async stop() {
      stopRetrying?.();
      const nowNs = linkNamespace.now();
      // Only a route that never came explains every lost packet.
      if (sending.begun && !sending.wasConnected) {
        for (const { flow } of flows) {
          context.emit(nowNs, {
            type: 'request-failed',
            probe: flow.id,
            since: openedNs,
            problem: 'unreachable',
            detail: noRoute,
          });
        }
      }
      linkNamespace.stopStream(id);
      // The worker sends one last report. After that, it no longer uses the sockets.
      const { signal } = finalReportReceived;
      if (sending.begun) await wait(FINAL_REPORT_TIMEOUT_MS, undefined, { signal }).catch(() => undefined);
      for (const flow of flows) flow.finish(nowNs);
      stopReconnecting();
      stopFollowing?.();
      routeSource?.close();
      stream.group?.close();
      stream.onStop?.();
      for (const socket of new Set([...senders, ...stream.receivers])) socket.close();
    },
  };
}

function toStreamSpec(params: ReceiversParams, stream: PacketStream, id: string, nowNs: number): StreamSpec {
  const { sender, receivers, packet, sendOffset, receiveOffset, trace, tag, reportsSources, isSynchronized } = stream;
  const intervalNs = getSampleIntervalNs(NS_PER_S / params.rate);
  const packetsPerSocket = Math.ceil((stream.flowSenders?.length ?? 1) / Math.max(1, receivers.length));
  return {
    id,
    sendFd: sender.fd,
    flowFds: stream.flowSenders?.map(({ fd }) => fd),
    destination: stream.destination,
    receiveFds: receivers.map(({ fd }) => fd),
    // Start on a whole second, so that all probes with the same rate send together and the worker wakes once for all of
    // them. In the embedded kernel, a wake-up costs more than a packet.
    firstAtNs: Math.ceil((nowNs + MIN_START_DELAY_NS) / NS_PER_S) * NS_PER_S + SEND_OFFSET_NS,
    intervalNs,
    packet,
    sendOffset,
    receiveOffset,
    drainEveryNs: Math.min(
      stream.drainIntervalNs ?? DRAIN_INTERVAL_NS,
      Math.ceil(MAX_PACKETS_PER_DRAIN / packetsPerSocket) * intervalNs,
    ),
    trace,
    tag,
    reportsSources,
    isSynchronized,
  };
}

/** Connects the sockets of all flows, and returns the least advanced result. */
export function connectAll(
  sockets: readonly NodeSocket[],
  connect: (fd: number, flow: number) => ConnectResult,
): ConnectResult {
  const results = sockets.map(({ fd }, flow) => connect(fd, flow));
  return (
    results.find((result) => result === 'not-ready') ?? results.find((result) => result === 'no-route') ?? 'connected'
  );
}

const PMTU_DISCOVERY = { never: 'probe', sender: 'want', anywhere: 'dont' } as const;

/**
 * Returns the function that applies `fragment` to the sockets of a probe. The "don't fragment" bit is not enough for
 * `never`, because an echo reply does not have it, and a router can clear it.
 */
export function applyFragmentPolicy({ fragment = 'never' }: ReceiversParams, family: IpFamily): PrepareSocket {
  return (fd) => {
    setPathMtuDiscovery(fd, family, PMTU_DISCOVERY[fragment]);
    if (fragment === 'never') markReassembled(fd, family);
  };
}

const IP_HEADER_BYTES = { ipv4: 20, ipv6: 40 } as const;

/** Returns the size of the IP payload for the configured packet size. */
export function getPayloadBytes({ size, to, flows }: ReceiversParams, family: IpFamily): number {
  const minBytes = MIN_PACKET_BYTES[family] + (flows === undefined ? 0 : FLOW_BYTES);
  if (size >= minBytes) return size - IP_HEADER_BYTES[family];
  const message = `'${String(to)}' has an IPv6 address, and IPv6 probe packets need at least ${minBytes} bytes`;
  throw new ChaosError('lab-failed', message, { hint: `set 'size' to ${minBytes}B or more in the probe` });
}
