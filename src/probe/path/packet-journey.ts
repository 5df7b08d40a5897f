import type { TopologyEndpoint } from '../../lab/topology.ts';
import type { LinkEndsLookup } from '../../observe/topology-queries.ts';
import type { PacketSighting } from '../../wire/link-namespace.ts';

export interface JourneyContext {
  readonly sender: string;
  readonly getEnds: LinkEndsLookup;
  /** Did a switch drop what came in at this port? */
  readonly wasBlocked: (port: TopologyEndpoint, atNs: number) => boolean;
}

/** A copy of the packet on one wire. Floods make a tree of these. */
interface PacketHop {
  readonly link: string;
  readonly to: TopologyEndpoint;
  readonly ttl: number;
  readonly previous: HopOrigin;
  /** 1 the first time that this copy is on this wire in this direction */
  readonly round: number;
}

type HopOrigin = PacketHop | 'sender' | 'unknown';

interface HopArrival {
  readonly hop: PacketHop;
  readonly tNs: number;
}

/** Twice is what a trunk sees of a packet that is routed between VLANs twice. */
const LOOP_ROUNDS = 3;
/** More than a TTL of 64 allows; a ring of switches never stops. */
const MAX_HOPS_PER_PORT = 64;

/** Where one packet and its copies went, put together from sightings in their order. */
export class PacketJourney {
  readonly #context: JourneyContext;
  /** by the port that the wire leads to */
  readonly #entered = new Map<TopologyEndpoint, PacketHop[]>();
  /** by node */
  readonly #arrivals = new Map<string, HopArrival[]>();
  readonly #arrived = new Set<PacketHop>();
  #givenUpNs = Infinity;
  #hasLooped = false;
  #isUncertain = false;
  #copies = 0;

  constructor(lab: JourneyContext) {
    this.#context = lab;
  }

  /** null: copies of unknown origin may have looped, or a part of the journey was not seen, as in an encrypted tunnel. */
  get hasLooped(): boolean | null {
    return this.#hasLooped || (this.#isUncertain ? null : false);
  }

  /** How many copies have entered a link. A flooded packet has more than the links of its way. */
  get copies(): number {
    return this.#copies;
  }

  /** True if a copy has entered a link and has not left it. It may have been dropped. */
  get isInFlight(): boolean {
    return this.#arrived.size < this.#copies;
  }

  /** True if a copy was seen to arrive at `node` by `atNs`. */
  hasReached(node: string, atNs: number): boolean {
    return this.#arrivalsAt(node, atNs, 0).length > 0;
  }

  add(sighting: PacketSighting): void {
    const ends = this.#context.getEnds(sighting);
    if (ends === undefined || this.#givenUpNs !== Infinity) return;
    if (sighting.stage === 'in') this.#enter(sighting, ends.from.node, ends.to);
    else this.#leave(sighting, ends.to);
  }

  /** The links passed by the copy that `node` received at `atNs`; null where the sightings allow no way, or several. */
  findPathTo(node: string, atNs: number): readonly string[] | null {
    if (atNs >= this.#givenUpNs) return null;
    const hops = traceBack(this.#findOrigin(node, atNs, 0));
    return hops.at(-1)?.previous === 'sender' ? hops.map(({ link }) => link).reverse() : null;
  }

  #enter({ link, ttl, tNs }: PacketSighting, node: string, to: TopologyEndpoint): void {
    const entered = this.#entered.get(to) ?? [];
    const before = this.#findOrigin(node, Infinity, ttl);
    // a duplicate on the heels of its original has no way of its own
    if (before !== 'unknown' && entered.some((hop) => hop.previous === before && hop.ttl === ttl))
      return;
    const earlier =
      entered.length === 0 ? undefined : traceBack(before).find((hop) => hop.to === to);
    const round = (earlier?.round ?? 0) + 1;
    entered.push({ link, to, ttl, previous: before, round });
    this.#entered.set(to, entered);
    this.#copies += 1;
    if (entered.length >= MAX_HOPS_PER_PORT) this.#givenUpNs = tNs;
    this.#hasLooped ||= round >= LOOP_ROUNDS || entered.length >= MAX_HOPS_PER_PORT;
    const hasNoOrigin = before === 'unknown' && this.#arrivalsAt(node, Infinity, ttl).length === 0;
    this.#isUncertain ||= hasNoOrigin || entered.length >= LOOP_ROUNDS;
  }

  #leave({ link, ttl, tNs }: PacketSighting, to: TopologyEndpoint): void {
    const entered = this.#entered.get(to) ?? [];
    if (!entered.some((hop) => hop.ttl === ttl)) {
      // it never entered this wire: a fault has joined two of them
      entered.push({ link, to, ttl, previous: 'unknown', round: 1 });
      this.#entered.set(to, entered);
      this.#copies += 1;
      this.#isUncertain = true;
    }
    const hop = entered.find((candidate) => candidate.ttl === ttl && !this.#arrived.has(candidate));
    if (hop === undefined) return;
    this.#arrived.add(hop);
    this.#arrivals.set(to.node, [...(this.#arrivals.get(to.node) ?? []), { hop, tNs }]);
  }

  #arrivalsAt(node: string, atNs: number, ttl: number): readonly HopArrival[] {
    return (this.#arrivals.get(node) ?? []).filter(({ hop, tNs }) => tNs <= atNs && hop.ttl >= ttl);
  }

  /** Which of the copies that have reached a node is the one that goes on with this TTL? */
  #findOrigin(node: string, atNs: number, ttl: number): HopOrigin {
    const { sender, wasBlocked } = this.#context;
    const arrivals = this.#arrivalsAt(node, atNs, ttl);
    if (arrivals.length <= 1) return arrivals[0]?.hop ?? (node === sender ? 'sender' : 'unknown');
    const admitted = arrivals
      .filter(({ hop, tNs }) => !wasBlocked(hop.to, tNs))
      .map(({ hop }) => hop);
    // a copy with a higher TTL is of a segment that the packet has since been routed out of
    const minTtl = Math.min(...admitted.map((hop) => hop.ttl));
    const candidates = admitted.filter((hop) => hop.ttl === minTtl);
    const latest = candidates.pop() ?? 'unknown';
    if (candidates.length === 0) return latest;
    const passed = new Set(traceBack(latest));
    return candidates.every((hop) => passed.has(hop)) ? latest : 'unknown';
  }
}

function traceBack(last: HopOrigin): readonly PacketHop[] {
  const hops: PacketHop[] = [];
  for (let hop = last; typeof hop !== 'string'; hop = hop.previous) hops.push(hop);
  return hops;
}
