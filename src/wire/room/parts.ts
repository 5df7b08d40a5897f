import { closeSync, openSync } from 'node:fs';
import type { TimestampConverter } from '../../host/clock.ts';
import type { Epoll } from '../../host/epoll.ts';
import { NEUTRAL_NETEM } from '../../want/direction-state.ts';
import { encodeNetemOptions } from '../queue/netem-options.ts';
import { detectQdiscSupport } from './abilities.ts';
import { StateApplier } from './applier.ts';
import { LogTimeRecorder } from '../logs/log-times.ts';
import { StreamScheduler } from '../stream/streams.ts';
import { PacketTracer } from '../stream/tracer.ts';
import { WireBuilder } from '../links/builder.ts';
import { ControlCapture } from '../capture/capture.ts';
import { FullCapture } from '../capture/whole-capture.ts';
import { CarrierWait } from '../links/carrier-wait.ts';
import { BoundaryQueue } from './edges.ts';
import { TimingMeter } from '../gauge/gauge.ts';
import { NetworkMonitor } from '../links/news.ts';
import { Rejecter } from '../send/refusals.ts';
import { FrameInjector } from '../send/senders.ts';
import { NetnsHandles } from '../links/station.ts';
import { NetlinkSubscriptions } from '../links/subscriptions.ts';
import { TrafficCounter } from '../gauge/traffic.ts';
import { bothEnds } from '../links/wire.ts';
import { WireSet } from '../links/wires.ts';
import type { QdiscSupport, LinkNamespaceOptions, LinkNamespaceReport } from '../room.ts';

/** All that the room's thread works with, in the network namespace that it was born in. */
export interface LinkNamespaceComponents {
  readonly qdiscSupport: QdiscSupport;
  readonly network: NetworkMonitor;
  readonly subscriptions: NetlinkSubscriptions;
  readonly wires: WireSet;
  readonly carrierWait: CarrierWait;
  readonly boundaries: BoundaryQueue;
  readonly applier: StateApplier;
  readonly capture: ControlCapture;
  readonly streams: StreamScheduler;
  readonly senders: FrameInjector;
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
  /** CLOCK_MONOTONIC ns of lab ns 0 */
  readonly originNs: number;
  /** lab ns */
  readonly now: () => number;
  readonly report: (report: LinkNamespaceReport) => void;
  readonly options: LinkNamespaceOptions;
}

export function createComponents(context: ComponentsContext): LinkNamespaceComponents {
  const { clock, now, report } = context;
  const namespaces = new NetnsHandles();
  const { linkNamespace } = namespaces;
  const { socket } = linkNamespace;
  const linkNetnsFd = openSync('/proc/thread-self/ns/net', 'r');
  const qdiscSupport = detectQdiscSupport(socket, linkNetnsFd);
  const neutralNetem = encodeNetemOptions(NEUTRAL_NETEM);
  const builder = new WireBuilder({ linkNamespace, qdiscSupport, linkNetnsFd, neutralNetem });
  const network = new NetworkMonitor({
    socket,
    now,
    report,
    onInterface: (nsid, change) => {
      wires.interfaceChanged(nsid, change);
    },
  });
  const { nodes, interfaces } = network;
  const wires = new WireSet({
    socket,
    namespaces,
    builder,
    nodes,
    interfaces,
    onBuilt: (wire) => {
      capture.registerWire(wire);
      fullCapture?.registerWire(wire);
      applier.onWireBuilt(wire);
      traffic.onWireBuilt(bothEnds(wire).map(({ device }) => device));
    },
  });
  const traffic = new TrafficCounter({ linkNamespace, wires, qdiscSupport });
  const senders = new FrameInjector({ wires, traffic, now, report });
  const rejecter = new Rejecter({ clock, epoll: context.epoll, wires, now });
  const meter = new TimingMeter({ clock, wires, now });
  const applier = new StateApplier({ wires, qdiscSupport, now, senders, rejecter, meter });
  const capture = new ControlCapture(clock, context.epoll);
  const { frames } = context.options;
  if (frames?.by === 'kernel') capture.exportToHost(context.originNs);
  const fullCapture = frames?.by === 'room' ? new FullCapture(clock, frames.path) : undefined;
  const tracer = new PacketTracer(clock, now, (frame) => capture.locateFrame(frame));
  const streams = new StreamScheduler({ ...context, tracer });
  const logTimes = new LogTimeRecorder(now);
  const subscriptions = new NetlinkSubscriptions(context);
  return {
    qdiscSupport,
    network,
    subscriptions,
    wires,
    carrierWait: new CarrierWait(wires),
    boundaries: new BoundaryQueue(),
    applier,
    capture,
    streams,
    senders,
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
        senders,
        rejecter,
        meter,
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
