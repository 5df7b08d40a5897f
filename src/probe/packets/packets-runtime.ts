import { constants } from 'node:os';
import { setTimeout as wait } from 'node:timers/promises';
import { ChaosError } from '../../errors/chaos-error.ts';
import type { NodeSocket } from '../../linux/socket/datagram-socket.ts';
import type { IpFamily } from '../../net/ip-address.ts';
import type { StartedNode } from '../../lab/lab.ts';
import type { Watch, WatchContext } from '../../observe/watch.ts';
import { NS_PER_S } from '../../scenario/units.ts';
import type { StreamSpec, TraceSpec } from '../../wire/link-namespace.ts';
import type { ProbeOk } from '../probe.ts';
import { createTrackerSink, waitUntilDecided } from './tracker-runtime.ts';
import { PacketTracker } from './packet-tracker.ts';
import { PacketOrder } from './packet-order.ts';
import { MIN_PACKET_BYTES, type PacketProbeParams } from './packets.ts';

/** The packets and sockets of a probe; the room's worker sends and receives, it knows no protocol. */
export interface PacketStream {
  /** the node that sends */
  readonly from: StartedNode;
  readonly sender: NodeSocket;
  /** the address that it sends to */
  readonly to: string;
  /** give `sender` its destination; false while there is no route to it */
  readonly connect: () => boolean;
  /** may be the same */
  readonly receivers: readonly NodeSocket[];
  readonly packet: Uint8Array;
  /** where the sequence number is in what is sent, and in what the receiving socket gives */
  readonly sendOffset: number;
  readonly receiveOffset: number;
  readonly trace?: TraceSpec;
  /** 'rtt' or 'delay' */
  readonly delayName: string;
}

/** Time stamps are the kernel's, so a late drain costs nothing but that signals are known later. */
const DRAIN_INTERVAL_NS = 500_000_000;
/** Only root may have a larger receive buffer than net.core.rmem_max, which by default holds twice as many small packets. */
const MAX_PACKETS_PER_DRAIN = 250;
const MIN_START_DELAY_NS = 50_000_000;
/** how often a node that has started again is asked for a route */
const RECONNECT_INTERVAL_NS = 50_000_000;
/** a worker that does not answer is no reason to hang: its own failure ends the run */
const FINAL_REPORT_TIMEOUT_MS = 2_000;
/** Send errors that say nothing about the network. A full queue (EAGAIN, ENOBUFS) or a missing route is packet loss. */
const LOCAL_ERRORS: ReadonlyMap<number, string> = new Map(
  (['EBADF', 'EFAULT', 'ENOMEM', 'ENOTSOCK'] as const).map((name) => [constants.errno[name], name]),
);

export function startPackets(
  params: PacketProbeParams,
  ok: ProbeOk,
  context: WatchContext,
  stream: PacketStream,
): Watch {
  const { id, linkNamespace } = context;
  const tracker = new PacketTracker(
    { timeoutNs: params.timeout, lossBelow: ok.lossBelow, windowNs: ok.windowNs },
    createTrackerSink(context, stream.delayName),
  );
  const order = new PacketOrder();
  const sending: { begun: boolean; stopped: boolean } = { begun: false, stopped: false };
  const begin = (): void => {
    if (sending.begun || sending.stopped || !stream.connect()) return;
    sending.begun = true;
    context.emit(linkNamespace.now(), { type: 'flow-started', probe: id, address: stream.to });
    linkNamespace.startStream(toStreamSpec(params, stream, id, linkNamespace.now()));
  };
  begin();
  // nothing is known of a probe that has no route yet
  if (!sending.begun) context.every(NS_PER_S, begin);
  const stopReconnecting = reconnectAfterRestart(stream, context);
  const lastReport = new AbortController();
  return {
    onReport(report) {
      if (report.type !== 'stream' || report.id !== id) return;
      const unsent = report.sendErrors.filter(({ errno }) => LOCAL_ERRORS.has(errno));
      tracker.add({ ...report, unknown: unsent.map(({ sequence }) => sequence) });
      if (unsent[0] !== undefined) {
        context.emit(report.completeToNs, {
          type: 'request-failed',
          probe: id,
          since: report.sentNs[unsent[0].sequence - report.firstSequence] ?? report.completeToNs,
          problem: 'local-error',
          detail: `local error: sending failed with ${LOCAL_ERRORS.get(unsent[0].errno) ?? ''}`,
        });
      }
      const disorder = order.add(report);
      if (disorder !== undefined) {
        context.emit(report.completeToNs, { type: 'flow-disordered', probe: id, ...disorder });
      }
      if (report.isLast) lastReport.abort();
    },
    async known(toNs) {
      if (sending.begun) await waitUntilDecided(tracker, toNs, context);
    },
    explain: () => (sending.begun ? [] : [`${stream.from.name} has no route to ${stream.to}`]),
    async stop() {
      sending.stopped = true;
      const nowNs = linkNamespace.now();
      linkNamespace.stopStream(id);
      // it is reported once more, up to the end; after that the worker has no use for its sockets
      const { signal } = lastReport;
      if (sending.begun)
        await wait(FINAL_REPORT_TIMEOUT_MS, undefined, { signal }).catch(() => undefined);
      tracker.finish(nowNs);
      stopReconnecting?.();
      for (const socket of new Set([stream.sender, ...stream.receivers])) socket.close();
    },
  };
}

/** A node that starts again in another namespace has new sockets, which know no destination; routes take their time. */
function reconnectAfterRestart(
  { from, connect }: PacketStream,
  context: WatchContext,
): (() => void) | undefined {
  let isConnected = true;
  let isWatched = false;
  const stop = from.onNetnsReplaced?.(() => {
    isConnected = false;
    if (isWatched) return;
    isWatched = true;
    context.every(RECONNECT_INTERVAL_NS, () => {
      isConnected ||= connect();
    });
  });
  return () => {
    isConnected = true;
    stop?.();
  };
}

function toStreamSpec(
  params: PacketProbeParams,
  stream: PacketStream,
  id: string,
  nowNs: number,
): StreamSpec {
  const { sender, receivers, packet, sendOffset, receiveOffset, trace } = stream;
  const intervalNs = Math.round(NS_PER_S / params.rate);
  return {
    id,
    sendFd: sender.fd,
    receiveFds: receivers.map(({ fd }) => fd),
    // all probes of one rate send at one instant, on the grid of whole seconds: the worker wakes once for all of them
    // (in the embedded kernel a wake-up costs more than a packet)
    firstAtNs: Math.ceil((nowNs + MIN_START_DELAY_NS) / NS_PER_S) * NS_PER_S,
    intervalNs,
    packet,
    sendOffset,
    receiveOffset,
    drainEveryNs: Math.min(DRAIN_INTERVAL_NS, MAX_PACKETS_PER_DRAIN * intervalNs),
    trace,
  };
}

const IP_HEADER_BYTES = { ipv4: 20, ipv6: 40 } as const;

/** What is behind the IP header of a packet of the size that is asked for. */
export function getPayloadBytes({ size, to }: PacketProbeParams, family: IpFamily): number {
  const minBytes = MIN_PACKET_BYTES[family];
  if (size >= minBytes) return size - IP_HEADER_BYTES[family];
  throw new ChaosError(
    'lab-failed',
    `'${to}' has an IPv6 address, and IPv6 probe packets need at least ${minBytes} bytes`,
    {
      hint: `set 'size' to ${minBytes}B or more in the probe`,
    },
  );
}
