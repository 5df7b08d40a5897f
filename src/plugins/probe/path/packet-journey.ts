import { minOf } from '../../../base/collections/lists.ts';
import { appendTo, getOrCreate } from '../../../base/collections/maps.ts';
import type { TopologyEndpoint } from '../../../model/topology/topology.ts';
import type { LinkEndsLookup } from '../../observe/topology-queries.ts';
import type { PacketObservation } from '../../../lab/wire/link-namespace.ts';

export interface JourneyContext {
  readonly sender: string;
  readonly getLinkEndpoints: (sighting: PacketObservation) => ReturnType<LinkEndsLookup>;
  /** Returns whether a switch was dropping frames that arrived at this port. */
  readonly wasBlocked: (port: TopologyEndpoint, atNs: number) => boolean;
}

/** One copy of the packet on one link. Flooding turns the hops into a tree. */
interface PacketHop {
  readonly link: string;
  readonly to: TopologyEndpoint;
  readonly ttl: number;
  readonly previous: HopOrigin;
  /** How many times this copy has crossed this link in this direction, starting at 1. */
  readonly crossingCount: number;
}

type HopOrigin = PacketHop | 'sender' | 'unknown';

interface HopArrival {
  readonly hop: PacketHop;
  readonly tNs: number;
}

/**
 * A packet is looping once it has crossed a link this many times in one direction. Two crossings are not enough: a
 * trunk carries a packet twice if it is routed between VLANs twice.
 */
const LOOP_CROSSING_COUNT = 3;
/**
 * Tracking stops after this many copies on one port, because a switching loop never ends. A routing loop with a TTL of
 * 64 stays below this limit.
 */
const MAX_HOPS_PER_PORT = 64;

/**
 * Reconstructs the path of one packet and its copies from sightings. A sighting is a capture of the packet as it enters
 * or leaves a link. Sightings must be added in order.
 */
export class PacketJourney {
  readonly #context: JourneyContext;
  /** Keyed by the port at the end of the link. */
  readonly #hopsByPort = new Map<TopologyEndpoint, PacketHop[]>();
  readonly #arrivalsByNode = new Map<string, HopArrival[]>();
  readonly #arrivedHops = new Set<PacketHop>();
  #trackingStoppedNs = Infinity;
  #hasLooped = false;
  #isUncertain = false;
  #copies = 0;

  constructor(context: JourneyContext) {
    this.#context = context;
  }

  /**
   * Whether the packet has looped. Null if copies of unknown origin may have looped, or if part of the journey was not
   * visible, as in an encrypted tunnel.
   */
  get hasLooped(): boolean | null {
    return this.#hasLooped || (this.#isUncertain ? null : false);
  }

  /** The number of copies that have entered a link. For a flooded packet, this exceeds the length of its path. */
  get copies(): number {
    return this.#copies;
  }

  /** True if a copy has entered a link and has not left it. It may have been dropped. */
  get isInFlight(): boolean {
    return this.#arrivedHops.size < this.#copies;
  }

  /** Returns whether a copy was seen to arrive at `node` by `atNs`. */
  hasReached(node: string, atNs: number): boolean {
    return this.#arrivalsAt(node, atNs, 0).length > 0;
  }

  add(sighting: PacketObservation): void {
    const ends = this.#context.getLinkEndpoints(sighting);
    if (ends === undefined || this.#trackingStoppedNs !== Infinity) return;
    if (sighting.stage === 'in') this.#recordLinkEntry(sighting, ends.from.node, ends.to);
    else this.#recordLinkExit(sighting, ends.to);
  }

  /**
   * Returns the links crossed by the copy that `node` received at `atNs`. Returns null unless the sightings identify
   * exactly one path.
   */
  findPathTo(node: string, atNs: number): readonly string[] | null {
    if (atNs >= this.#trackingStoppedNs) return null;
    const hops = traceBack(this.#findOrigin(node, atNs, 0));
    return hops.at(-1)?.previous === 'sender' ? hops.map(({ link }) => link).reverse() : null;
  }

  #recordLinkEntry({ link, ttl, tNs }: PacketObservation, node: string, to: TopologyEndpoint): void {
    const portHops = getOrCreate(this.#hopsByPort, to, () => []);
    const origin = this.#findOrigin(node, Infinity, ttl);
    // A duplicate that directly follows its original takes the same path.
    if (origin !== 'unknown' && portHops.some((hop) => hop.previous === origin && hop.ttl === ttl)) return;
    const earlier = portHops.length === 0 ? undefined : traceBack(origin).find((hop) => hop.to === to);
    const crossingCount = (earlier?.crossingCount ?? 0) + 1;
    portHops.push({ link, to, ttl, previous: origin, crossingCount });
    this.#copies += 1;
    if (portHops.length >= MAX_HOPS_PER_PORT) this.#trackingStoppedNs = tNs;
    this.#hasLooped ||= crossingCount >= LOOP_CROSSING_COUNT || portHops.length >= MAX_HOPS_PER_PORT;
    const hasNoOrigin = origin === 'unknown' && this.#arrivalsAt(node, Infinity, ttl).length === 0;
    this.#isUncertain ||= hasNoOrigin || portHops.length >= LOOP_CROSSING_COUNT;
  }

  #recordLinkExit({ link, ttl, tNs }: PacketObservation, to: TopologyEndpoint): void {
    const portHops = getOrCreate(this.#hopsByPort, to, () => []);
    if (!portHops.some((hop) => hop.ttl === ttl)) {
      // The packet never entered this link, so a fault has cross-connected two links.
      portHops.push({ link, to, ttl, previous: 'unknown', crossingCount: 1 });
      this.#copies += 1;
      this.#isUncertain = true;
    }
    const hop = portHops.find((candidate) => candidate.ttl === ttl && !this.#arrivedHops.has(candidate));
    if (hop === undefined) return;
    this.#arrivedHops.add(hop);
    appendTo(this.#arrivalsByNode, to.node, { hop, tNs });
  }

  #arrivalsAt(node: string, atNs: number, ttl: number): readonly HopArrival[] {
    return (this.#arrivalsByNode.get(node) ?? []).filter(({ hop, tNs }) => tNs <= atNs && hop.ttl >= ttl);
  }

  /** Finds which of the copies that reached `node` is being forwarded with this TTL. */
  #findOrigin(node: string, atNs: number, ttl: number): HopOrigin {
    const { sender, wasBlocked } = this.#context;
    const arrivals = this.#arrivalsAt(node, atNs, ttl);
    if (arrivals.length <= 1) return arrivals[0]?.hop ?? (node === sender ? 'sender' : 'unknown');
    const unblockedHops = arrivals.filter(({ hop, tNs }) => !wasBlocked(hop.to, tNs)).map(({ hop }) => hop);
    // Use the copies with the lowest TTL. A copy with a higher TTL arrived before the packet was last routed.
    const minTtl = minOf(unblockedHops.map((hop) => hop.ttl));
    const candidates = unblockedHops.filter((hop) => hop.ttl === minTtl);
    const latest = candidates.pop() ?? 'unknown';
    if (candidates.length === 0) return latest;
    const ancestors = new Set(traceBack(latest));
    return candidates.every((hop) => ancestors.has(hop)) ? latest : 'unknown';
  }
}

function traceBack(last: HopOrigin): readonly PacketHop[] {
  const hops: PacketHop[] = [];
  for (let hop = last; typeof hop !== 'string'; hop = hop.previous) hops.push(hop);
  return hops;
}
