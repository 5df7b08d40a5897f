import { closeSync, openSync } from 'node:fs';
import type { TimestampConverter } from '../../../base/linux/syscall/clock.ts';
import type { Epoll } from '../../../base/linux/syscall/epoll.ts';
import { detectQdiscSupport } from './detect-qdisc-support.ts';
import type { RingWaiter } from './ring-waiter.ts';
import { StateApplier } from './state-applier.ts';
import { LogTimeRecorder } from '../logs/log-time-recorder.ts';
import { StreamScheduler } from '../stream/stream-scheduler.ts';
import { PacketTracer } from '../stream/packet-tracer.ts';
import { WireBuilder } from '../links/wire-builder.ts';
import { ControlCapture } from '../capture/control-capture.ts';
import { FullCapture } from '../capture/full-capture.ts';
import { CarrierWait } from '../links/carrier-wait.ts';
import { DirectCarrier } from '../links/direct-carrier.ts';
import { BoundaryQueue } from './boundary-queue.ts';
import { TimingMeter } from '../meter/timing-meter.ts';
import { NetworkMonitor } from '../links/network-monitor.ts';
import { Rejecter } from '../send/rejecter.ts';
import { FrameInjector } from '../send/frame-injector.ts';
import { MoveAnnouncer } from '../send/move-announcer.ts';
import { NetnsHandles } from '../links/netns-handle.ts';
import { NetlinkSubscriptions } from '../links/subscriptions.ts';
import { TrafficCounter } from '../meter/traffic-counter.ts';
import { bothEnds } from '../links/wire.ts';
import { WireSet } from '../links/wire-set.ts';
import type { QdiscSupport, LinkNamespaceOptions, ReportSink } from '../link-namespace.ts';

/** The components of the worker thread. They act in the network namespace where the thread started. */
export interface LinkNamespaceComponents {
  readonly qdiscSupport: QdiscSupport;
  readonly network: NetworkMonitor;
  readonly subscriptions: NetlinkSubscriptions;
  readonly wires: WireSet;
  readonly carrierWait: CarrierWait;
  readonly directCarrier: DirectCarrier;
  readonly boundaries: BoundaryQueue;
  readonly applier: StateApplier;
  readonly capture: ControlCapture;
  readonly streams: StreamScheduler;
  readonly injector: FrameInjector;
  readonly announcer: MoveAnnouncer;
  readonly rejecter: Rejecter;
  readonly traffic: TrafficCounter;
  readonly meter: TimingMeter;
  readonly logTimes: LogTimeRecorder;
  readonly fullCapture: FullCapture | undefined;
  close(): void;
}

export interface ComponentsContext {
  readonly clock: TimestampConverter;
  readonly epoll: Epoll;
  /** Set if the event loop waits in io_uring. */
  readonly waiter: RingWaiter | undefined;
  /** The CLOCK_MONOTONIC time that corresponds to lab time 0. */
  readonly originNs: number;
  /** Returns the current lab time. */
  readonly now: () => number;
  readonly report: ReportSink;
  readonly options: LinkNamespaceOptions;
}

export function createComponents(context: ComponentsContext): LinkNamespaceComponents {
  const { clock, now, report } = context;
  const namespaces = new NetnsHandles();
  const { linkNamespace } = namespaces;
  const { socket } = linkNamespace;
  const linkNetnsFd = openSync('/proc/thread-self/ns/net', 'r');
  const qdiscSupport = detectQdiscSupport(socket, linkNetnsFd);
  const builder = new WireBuilder({ linkNamespace, qdiscSupport, linkNetnsFd });
  const network = new NetworkMonitor({
    socket,
    now,
    report,
    onInterfaceChange: (nsid, change) => {
      wires.onInterfaceChanged(nsid, change);
    },
  });
  const { nodes, interfaces, addresses } = network;
  const wires = new WireSet({
    socket,
    namespaces,
    builder,
    nodes,
    interfaces,
    onBuilt: (built) => {
      for (const wire of built) {
        capture.registerWire(wire);
        fullCapture?.registerWire(wire);
        applier.onWireBuilt(wire);
        traffic.onWireBuilt(bothEnds(wire).map(({ device }) => device));
      }
      applier.applyLinkProperties(built);
    },
  });
  const traffic = new TrafficCounter({
    linkNamespace,
    wires,
    qdiscSupport,
    countSent: () => injector.countStormFrames(),
  });
  const sendAheadOriginNs = context.waiter && context.originNs;
  const injector: FrameInjector = new FrameInjector({ wires, traffic, now, report, sendAheadOriginNs });
  const announcer = new MoveAnnouncer({ wires, interfaces, addresses });
  const rejecter = new Rejecter({ clock, epoll: context.epoll, wires, now });
  const meter = new TimingMeter({ clock, wires, qdiscSupport, now });
  const directCarrier = new DirectCarrier(now, report);
  const applier = new StateApplier({ wires, directCarrier, qdiscSupport, now, injector, announcer, rejecter, meter });
  const capture = new ControlCapture(clock, context.epoll, context.waiter);
  const { frames } = context.options;
  if (frames?.by === 'kernel') capture.exportToHost(context.originNs);
  const fullCapture = frames?.by === 'worker' ? new FullCapture(clock, frames.path) : undefined;
  const tracer = new PacketTracer(clock, now, (frame) => capture.locateFrame(frame));
  const streams = new StreamScheduler({ ...context, tracer, hasQueueOverflowed: () => applier.hasQueueOverflowed() });
  const logTimes = new LogTimeRecorder(now);
  const subscriptions = new NetlinkSubscriptions(context);
  return {
    qdiscSupport,
    network,
    subscriptions,
    wires,
    carrierWait: new CarrierWait(wires),
    directCarrier,
    boundaries: new BoundaryQueue(),
    applier,
    capture,
    streams,
    injector,
    announcer,
    rejecter,
    traffic,
    meter,
    logTimes,
    fullCapture,
    close: () => {
      fullCapture?.close(now());
      const closables = [
        streams,
        tracer,
        injector,
        announcer,
        rejecter,
        meter,
        applier.bypasses,
        capture,
        logTimes,
        network,
        subscriptions,
        namespaces,
      ];
      for (const component of closables) component.close();
      closeSync(linkNetnsFd);
    },
  };
}
