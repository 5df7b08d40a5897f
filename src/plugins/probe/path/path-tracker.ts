import { isJsonEqual } from '../../../base/collections/is-json-equal.ts';
import { getOrCreate } from '../../../base/collections/maps.ts';
import type { Obstacle } from '../../../model/desired-state/obstacle.ts';
import { endpointName, findLinksByName, type Topology } from '../../../model/topology/topology.ts';
import { BR_STATE_FORWARDING } from '../../../base/net/protocol-numbers.ts';
import type { LinkObservation, SetSignal } from '../../observe/observations.ts';
import { instancePath } from '../../observe/signal-path.ts';
import type { SignalValue } from '../../../model/signal/expression.ts';
import { NS_PER_S } from '../../../input/scenario/units.ts';
import { SENT_LATE, type StreamReport } from '../../../lab/wire/link-namespace.ts';
import { findSendGap } from '../packets/send-gap.ts';
import { Cabling } from './cabling.ts';
import { PacketJourney, type JourneyContext } from './packet-journey.ts';
import { getReceivers, type PathParams } from './path.ts';
import { formatLinkPath } from './path-format.ts';

interface TracedPacket {
  readonly sentNs: number;
  /** Set if the packet was late. The probe sent nothing from this time on. */
  gapNs: number | undefined;
  /** Set if the packet never left its node. */
  isUnsent?: true;
  /** Set if the packet may have been sent much later than `sentNs`. */
  isUndated?: true;
  isPathPublished?: true;
  received?: { readonly node: string; readonly atNs: number; readonly path: readonly string[] | null };
}

/**
 * Publishes the signals of a `path` probe, such as `way` (the links crossed), `hops` and `looping`. It evaluates the
 * traced packets one at a time, in send order.
 */
export class PathTracker {
  readonly #id: string;
  readonly #timeoutNs: number;
  readonly #setSignal: SetSignal;
  readonly #receivers: readonly string[];
  readonly #topology: Topology;
  readonly #initialCabling: Cabling;
  /** The cabling after each start or end of a move, sorted by time. */
  readonly #cablingChanges: { readonly tNs: number; readonly cabling: Cabling }[] = [];
  /** The IDs of the links in the `over` parameter, keyed by the names used there. */
  readonly #countedLinks: ReadonlyMap<string, string | undefined>;
  readonly #journeyContext: JourneyContext;
  /** For each port, the times at which it started and stopped blocking. */
  readonly #blockingChangesByPort = new Map<string, { readonly tNs: number; readonly isBlocked: boolean }[]>();
  /**
   * This map and the next are keyed by sequence number, and hold only pending packets. A packet may be seen on a link
   * before it is reported as sent.
   */
  readonly #packets = new Map<number, TracedPacket>();
  readonly #journeys = new Map<number, PacketJourney>();
  readonly #intervalNs: number;
  #lastSentNs: number | undefined;
  #firstPendingSequence = 0;
  #traceIncompleteUntilNs = -Infinity;

  constructor(id: string, params: PathParams, topology: Topology, set: SetSignal) {
    this.#id = id;
    this.#timeoutNs = params.timeout;
    this.#intervalNs = Math.round(NS_PER_S / params.rate);
    this.#setSignal = set;
    this.#receivers = getReceivers(params);
    this.#topology = topology;
    this.#initialCabling = new Cabling(topology, params.from, []);
    this.#countedLinks = new Map(params.over?.map((name) => [name, findLinksByName(name, topology)[0]?.id]));
    this.#journeyContext = {
      sender: params.from,
      getLinkEndpoints: (sighting) => this.#getCabling(sighting.tNs).getLinkEndpoints(sighting),
      wasBlocked: (port, atNs) =>
        this.#blockingChangesByPort.get(endpointName(port))?.findLast(({ tNs }) => tNs <= atNs)?.isBlocked ?? false,
    };
  }

  addLinkEvent(event: LinkObservation): void {
    const changes = getOrCreate(this.#blockingChangesByPort, endpointName(event), () => []);
    const isBlocked = event.portState !== null && event.portState !== BR_STATE_FORWARDING;
    const wasBlocked = changes.at(-1)?.isBlocked ?? false;
    if (isBlocked !== wasBlocked) changes.push({ tNs: event.tNs, isBlocked });
  }

  /** Records which nodes are moved from `tNs` on. */
  addObstacles(obstacles: readonly Obstacle[], tNs: number): void {
    const moves = obstacles.flatMap(({ link, direction, redirectedTo, isMovedNode }) =>
      isMovedNode && redirectedTo ? [{ node: { link, direction }, placeholder: redirectedTo }] : [],
    );
    if (isJsonEqual(moves, this.#getCabling(tNs).moves)) return;
    this.#cablingChanges.push({ tNs, cabling: new Cabling(this.#topology, this.#journeyContext.sender, moves) });
  }

  #getCabling(atNs: number): Cabling {
    return this.#cablingChanges.findLast(({ tNs }) => tNs <= atNs)?.cabling ?? this.#initialCabling;
  }

  add(report: StreamReport): void {
    const { firstSequence, trace } = report;
    for (const [k, sentNs] of report.sentNs.entries()) {
      this.#packets.set(firstSequence + k, { sentNs, gapNs: findSendGap(this.#lastSentNs, sentNs, this.#intervalNs) });
      this.#lastSentNs = sentNs;
    }
    this.#traceIncompleteUntilNs = trace?.incompleteUntilNs ?? Infinity;
    for (const sighting of trace?.sightings ?? []) {
      if (sighting.sequence < this.#firstPendingSequence) continue;
      this.#getJourney(sighting.sequence).add(this.#getCabling(sighting.tNs).relocate(sighting));
    }
    for (const [k, sequence] of report.receivedSequence.entries()) {
      this.#receive(sequence, this.#receivers[report.receiverIndexes[k]!]!, report.receivedNs[k]!);
    }
    for (const { sequence, errno } of report.sendErrors) {
      const packet = this.#packets.get(sequence);
      if (packet === undefined) continue;
      if (errno === SENT_LATE) Object.assign(packet, { gapNs: packet.gapNs ?? packet.sentNs, isUndated: true });
      packet.isUnsent = true;
    }
    this.#publishPaths(report);
    this.#publishLooping(report);
  }

  #isExpired({ isUnsent, sentNs }: TracedPacket, nowNs: number): boolean {
    return isUnsent ?? nowNs > sentNs + this.#timeoutNs;
  }

  #publishPaths({ completeToNs, isLast }: StreamReport): void {
    for (const packet of this.#packets.values()) {
      if (packet.isPathPublished) continue;
      if (packet.received === undefined && !isLast && !this.#isExpired(packet, completeToNs)) return;
      if (packet.gapNs !== undefined) this.#publishPath(packet.gapNs, null, completeToNs);
      if (packet.received !== undefined && !packet.isUndated)
        this.#publishPath(packet.sentNs, packet.received, completeToNs);
      packet.isPathPublished = true;
    }
  }

  /** Other copies of a flooded packet may loop after the first one has arrived, so they are followed until the timeout. */
  #publishLooping({ completeToNs, isLast }: StreamReport): void {
    for (const [sequence, packet] of this.#packets) {
      const { sentNs, gapNs, received } = packet;
      const journey = this.#getJourney(sequence);
      const { hasLooped } = journey;
      const isDecided =
        this.#isExpired(packet, completeToNs) ||
        (received !== undefined && (hasLooped === true || journey.copies === received.path?.length));
      if (!isDecided && !isLast) return;
      if (gapNs !== undefined) this.#setSignal(`${this.#id}.looping`, null, Math.max(completeToNs, sentNs), gapNs);
      if ((isDecided || received !== undefined) && !packet.isUndated) {
        const isTraceIncomplete =
          sentNs <= this.#traceIncompleteUntilNs ||
          (received !== undefined && !journey.hasReached(received.node, received.atNs)) ||
          (!isDecided && journey.isInFlight);
        const looping = hasLooped === false && isTraceIncomplete ? null : hasLooped;
        this.#setSignal(`${this.#id}.looping`, looping, Math.max(completeToNs, sentNs), sentNs);
      }
      this.#packets.delete(sequence);
      this.#journeys.delete(sequence);
      this.#firstPendingSequence = sequence + 1;
    }
  }

  #getJourney(sequence: number): PacketJourney {
    return getOrCreate(this.#journeys, sequence, () => new PacketJourney(this.#journeyContext));
  }

  /** Records an arrival. If several copies arrive, the first one counts. */
  #receive(sequence: number, node: string, atNs: number): void {
    const packet = this.#packets.get(sequence);
    if (packet === undefined || atNs > packet.sentNs + this.#timeoutNs) return;
    if (packet.received !== undefined && packet.received.atNs <= atNs) return;
    const path =
      packet.sentNs <= this.#traceIncompleteUntilNs ? null : this.#getJourney(sequence).findPathTo(node, atNs);
    packet.received = { node, atNs, path };
  }

  #publishPath(sentNs: number, received: NonNullable<TracedPacket['received']> | null, knownNs: number): void {
    const set = (name: string, value: SignalValue): void => {
      this.#setSignal(`${this.#id}.${name}`, value, Math.max(knownNs, sentNs), sentNs);
    };
    const { node = null, path = null, atNs = sentNs } = received ?? {};
    if (this.#receivers.length > 1) set('receiver', node);
    set('way', path && formatLinkPath(path));
    set('hops', path && path.length);
    // The shortest path is unknown if a node moved while the packet was on its way.
    const cabling = this.#getCabling(sentNs);
    const minHops = cabling === this.#getCabling(atNs) ? cabling.minHopsByNode.get(node ?? '') : undefined;
    set('detour', path === null || minHops === undefined ? null : path.length - minHops);
    for (const [name, id] of this.#countedLinks) {
      set(instancePath('over', name), path && path.filter((link) => link === id).length);
    }
  }
}
