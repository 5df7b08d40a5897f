import { closeSync, openSync } from 'node:fs';
import type { StampConverter } from '../../host/clock.ts';
import type { Epoll } from '../../host/epoll.ts';
import { NEUTRAL_NETEM } from '../../want/direction-state.ts';
import { netemOptions } from '../queue/netem-options.ts';
import { tryAbilities } from './abilities.ts';
import { RoomApplier } from './applier.ts';
import { RoomLogTimes } from '../logs/log-times.ts';
import { RoomStreams } from '../stream/streams.ts';
import { RoomTracer } from '../stream/tracer.ts';
import { RoomBuilder } from '../links/builder.ts';
import { RoomCapture } from '../capture/capture.ts';
import { WholeCapture } from '../capture/whole-capture.ts';
import { CarrierWait } from '../links/carrier-wait.ts';
import { RoomEdges } from './edges.ts';
import { RoomGauge } from '../gauge/gauge.ts';
import { RoomNews } from '../links/news.ts';
import { RoomRefusals } from '../send/refusals.ts';
import { RoomSenders } from '../send/senders.ts';
import { RoomStations } from '../links/station.ts';
import { RoomSubscriptions } from '../links/subscriptions.ts';
import { RoomTraffic } from '../gauge/traffic.ts';
import { bothEnds } from '../links/wire.ts';
import { RoomWires } from '../links/wires.ts';
import type { RoomAbilities, RoomOptions, RoomReport } from '../room.ts';

/** All that the room's thread works with, in the network namespace that it was born in. */
export interface RoomParts {
  readonly abilities: RoomAbilities;
  readonly news: RoomNews;
  readonly subscriptions: RoomSubscriptions;
  readonly wires: RoomWires;
  readonly carrierWait: CarrierWait;
  readonly edges: RoomEdges;
  readonly applier: RoomApplier;
  readonly capture: RoomCapture;
  readonly streams: RoomStreams;
  readonly senders: RoomSenders;
  readonly refusals: RoomRefusals;
  readonly traffic: RoomTraffic;
  readonly gauge: RoomGauge;
  readonly logTimes: RoomLogTimes;
  readonly wholeCapture: WholeCapture | undefined;
  close(): void;
}

export interface PartsContext {
  readonly clock: StampConverter;
  readonly epoll: Epoll;
  /** CLOCK_MONOTONIC ns of lab ns 0 */
  readonly originNs: number;
  /** lab ns */
  readonly now: () => number;
  readonly report: (report: RoomReport) => void;
  readonly options: RoomOptions;
}

export function makeParts(context: PartsContext): RoomParts {
  const { clock, now, report } = context;
  const stations = new RoomStations();
  const { room } = stations;
  const { socket } = room;
  const roomNetnsFd = openSync('/proc/thread-self/ns/net', 'r');
  const abilities = tryAbilities(socket, roomNetnsFd);
  const neutralNetem = netemOptions(NEUTRAL_NETEM);
  const builder = new RoomBuilder({ room, abilities, roomNetnsFd, neutralNetem });
  const news = new RoomNews({
    socket,
    now,
    report,
    onInterface: (nsid, change) => {
      wires.interfaceChanged(nsid, change);
    },
  });
  const { nodes, interfaces } = news;
  const wires = new RoomWires({
    socket,
    stations,
    builder,
    nodes,
    interfaces,
    onBuilt: (wire) => {
      capture.place(wire);
      wholeCapture?.place(wire);
      applier.wireBuilt(wire);
      traffic.wireBuilt(bothEnds(wire).map(({ device }) => device));
    },
  });
  const traffic = new RoomTraffic({ room, wires, abilities });
  const senders = new RoomSenders({ wires, traffic, now, report });
  const refusals = new RoomRefusals({ clock, epoll: context.epoll, wires, now });
  const gauge = new RoomGauge({ clock, wires, now });
  const applier = new RoomApplier({ wires, abilities, now, senders, refusals, gauge });
  const capture = new RoomCapture(clock, context.epoll);
  const { frames } = context.options;
  if (frames?.by === 'kernel') capture.offerToHost(context.originNs);
  const wholeCapture = frames?.by === 'room' ? new WholeCapture(clock, frames.path) : undefined;
  const tracer = new RoomTracer(clock, now, (frame) => capture.passageOf(frame));
  const streams = new RoomStreams({ ...context, tracer });
  const logTimes = new RoomLogTimes(now);
  const subscriptions = new RoomSubscriptions(context);
  return {
    abilities,
    news,
    subscriptions,
    wires,
    carrierWait: new CarrierWait(wires),
    edges: new RoomEdges(),
    applier,
    capture,
    streams,
    senders,
    refusals,
    traffic,
    gauge,
    logTimes,
    wholeCapture,
    close: () => {
      wholeCapture?.close(now());
      const own = [
        streams,
        tracer,
        senders,
        refusals,
        gauge,
        capture,
        logTimes,
        news,
        subscriptions,
        stations,
      ];
      for (const part of own) part.close();
      closeSync(roomNetnsFd);
    },
  };
}
