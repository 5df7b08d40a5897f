import { groupBy } from '../../group-by.ts';
import { hostOf } from '../../ip-prefix.ts';
import { endpointName, type Topology, type TopologyEndpoint } from '../../lab/topology.ts';
import type { Answer } from '../ask/daemon-session.ts';
import { routerNodes } from '../ask/router-nodes.ts';
import type { Frame, FrameBody, OspfDemands } from '../decode/frame.ts';
import { joinedPairs, segments, wireEnds, type WireEnds } from '../lab-view.ts';
import { REPORT_DELAY_NS } from '../lateness.ts';
import type { OspfNeighbor } from './ospf-neighbors.ts';
import { NEIGHBOR_STATES, type NeighborState, type OspfParams } from './ospf.ts';
import { lanOf, Places, type Place, type Wire } from '../places.ts';
import { inOrder, type AddressSeen, type LinkSeen, type SetSignal } from '../seen.ts';
import { SessionTally, type Share } from '../session-tally.ts';
import { instance } from '../signal-path.ts';

/** of interfaces that lead to no wire */
const ELSEWHERE: Place = '-';

/** An end that sends hellos: in one VLAN, or in any VLAN if there is no `place`. */
interface Talker {
  readonly interface: string;
  readonly place: Place | undefined;
}

type OspfBody = Extract<FrameBody, { readonly protocol: 'ospf' }>;
type Demands = OspfDemands & { readonly area: string };

/** Neighbour tables, addresses and hellos in; the signals of ospf.ts out. */
export class OspfReducer {
  readonly #id: string;
  readonly #set: SetSignal;
  readonly #pairs: readonly (readonly [string, string])[];
  /** null: its daemon has not answered (yet, or any more) */
  readonly #tables = new Map<string, readonly OspfNeighbor[] | null>();
  readonly #places: Places;
  readonly #version: 2 | 3;
  /** by place and address, by place and router id: both are unique in one network, and a lab can have several */
  readonly #nodeOfAddress = new Map<string, string>();
  readonly #nodeOfRouter = new Map<string, string>();
  /** By LAN and router id, for a neighbour behind a switch that changes VLAN tags. */
  readonly #nodesInLan = new Map<string, Set<string>>();
  readonly #endsOf: WireEnds;
  readonly #segmentOf = new Map<string, number>();
  /** ends that sent hellos, by segment, and by segment and place */
  readonly #speakers = new Map<string, Map<string, TopologyEndpoint>>();
  readonly #lastHello = new Map<string, number>();
  /** by who heard it and whom: the last hello, on whichever link, and the gap that is told */
  readonly #hellos = new Map<
    string,
    { readonly tNs: number; readonly usualNs: number; gapNs: number }
  >();
  /** what each end has said of itself, by its name */
  readonly #demands = new Map<string, Demands>();
  /** by node: its ends that sent hellos on a segment where another router did too */
  readonly #talking = new Map<string, Talker[]>();
  /** by node: its adjacencies that were complete once */
  readonly #everComplete = new Map<string, Set<string>>();
  readonly #pairsOf: ReadonlyMap<string, readonly (readonly [string, string])[]>;
  readonly #tally: SessionTally;
  /** routers whose share of the whole lab's signals has to be worked out again */
  readonly #stale = new Set<string>();

  constructor(id: string, params: OspfParams, topology: Topology, set: SetSignal) {
    this.#id = id;
    this.#set = inOrder(set);
    this.#pairs = joinedPairs(routerNodes(params.nodes, topology), topology);
    this.#pairsOf = groupBy(this.#pairs, ([from]) => from);
    this.#tally = new SessionTally(
      routerNodes(params.nodes, topology),
      { count: `${id}.neighbors`, all: `${id}.full` },
      set,
    );
    this.#places = new Places(topology);
    this.#version = params.version;
    for (const node of routerNodes(params.nodes, topology)) this.#tables.set(node, null);
    this.#endsOf = wireEnds(topology);
    for (const [index, ends] of segments(topology).entries()) {
      for (const end of ends) this.#segmentOf.set(endpointName(end), index);
    }
  }

  onLink(seen: LinkSeen): void {
    this.#places.onLink(seen);
    this.#touch(seen.node);
  }

  onAddress(seen: AddressSeen): void {
    if (!this.#tables.has(seen.node)) return;
    const address = hostOf(seen.address);
    this.#touch(seen.node);
    for (const place of this.#placesOf(seen.node, seen.interface)) {
      const key = `${place} ${address}`;
      if (seen.present) this.#nodeOfAddress.set(key, seen.node);
      else this.#nodeOfAddress.delete(key);
    }
  }

  onFrame(frame: Frame): void {
    const { body } = frame;
    if (body.protocol !== 'ospf' || body.version !== this.#version) return;
    const wire = this.#endsOf(frame);
    if (wire === undefined) return;
    if (frame.stage === 'in') this.#said(wire.from, body);
    if (body.packetType !== 'hello') return;
    const place = this.#places.ofFrame(frame);
    if (frame.stage === 'in') this.#spoke(wire.from, place, body.routerId);
    else this.#heard(wire.to, this.#routerAt(wire.to.node, [place], body.routerId), frame.tNs);
  }

  /** A router that is not observed takes part in the protocol, so the totals are incomplete. */
  onUnwatched(node: string, tNs: number): void {
    this.#tally.set(node, null);
    this.#tally.tell(tNs, tNs);
  }

  /**
   * The neighbours that a daemon tells; one that does not run has none.
   *
   * @param sinceNs of no answer: since when there is none
   */
  onAnswer(
    node: string,
    answer: Answer<readonly OspfNeighbor[]>,
    tNs: number,
    sinceNs: number = tNs,
  ): void {
    const table = answer === 'down' ? [] : answer;
    if (!this.#tables.has(node)) return;
    if (!isSameTable(this.#tables.get(node), table)) {
      // both the neighbours that it had and those that it has
      this.#touch(node);
      this.#tables.set(node, table);
      this.#touch(node);
    }
    for (const [from, to] of this.#pairsOf.get(node) ?? []) {
      const state = table === null ? null : this.#bestState(from, table, to);
      this.#set(instance(`${this.#id}.state`, from, to), state, tNs, sinceNs);
      this.#tellSilence(instance(`${this.#id}.hello-gap`, from, to), tNs);
    }
    for (const stale of this.#stale) this.#tally.set(stale, this.#shareOf(stale));
    this.#stale.clear();
    if (table === null) this.#tally.retract(tNs, sinceNs);
    this.#tally.tell(tNs, sinceNs);
  }

  /** What changes in a router concerns it and its neighbours only. */
  #touch(node: string): void {
    const neighbors = (this.#tables.get(node) ?? []).flatMap(
      (row) => this.#nodeOf(node, row) ?? [],
    );
    const joined = (this.#pairsOf.get(node) ?? []).map(([, to]) => to);
    for (const each of [node, ...neighbors, ...joined]) {
      if (this.#tables.has(each)) this.#stale.add(each);
    }
  }

  /** Routers that could be neighbours and are not, and why, as far as their own packets tell. */
  missing(): readonly string[] {
    const silent = [...this.#tables].flatMap(([node, table]) => (table === null ? [node] : []));
    const pairs = this.#pairs.filter(
      ([from, to]) => from < to && !silent.includes(from) && !silent.includes(to),
    );
    const open = pairs.flatMap(([from, to]) => {
      const states = [this.#stateOf(from, to), this.#stateOf(to, from)];
      if (states.every((state) => isSettled(state))) return [];
      const why = this.#whyNot(from, to);
      const seen = [...new Set(states)].join(', ');
      return [`${from} and ${to} are not adjacent (${seen})${why === '' ? '' : `: ${why}`}`];
    });
    return [...silent.map((node) => `the OSPF daemon on ${node} does not respond`), ...open];
  }

  #stateOf(from: string, to: string): NeighborState {
    return this.#bestState(from, this.#tables.get(from) ?? [], to);
  }

  #whyNot(from: string, to: string): string {
    for (const [name, segment] of this.#segmentOf) {
      if (!name.startsWith(`${from}:`)) continue;
      const others = [...this.#segmentOf].filter(
        ([other, at]) => at === segment && other.startsWith(`${to}:`),
      );
      for (const [other] of others) {
        const [a, b] = [this.#demands.get(name), this.#demands.get(other)];
        if (a !== undefined && b !== undefined) return disagreement(a, b);
        const silent = [a === undefined ? name : '', b === undefined ? other : ''].filter(Boolean);
        return `no hellos were seen from ${silent.join(' and ')}`;
      }
    }
    return '';
  }

  #said(end: TopologyEndpoint, { area, demands = {} }: OspfBody): void {
    const key = endpointName(end);
    this.#demands.set(key, { ...this.#demands.get(key), ...demands, area: areaText(area) });
  }

  #spoke(end: TopologyEndpoint, place: Place, routerId: string): void {
    if (!this.#tables.has(end.node)) return;
    const router = `${place} ${routerId}`;
    if (this.#nodeOfRouter.get(router) !== end.node) this.#touch(end.node);
    this.#nodeOfRouter.set(router, end.node);
    const inLan = `${lanOf(place)} ${routerId}`;
    this.#nodesInLan.set(inLan, (this.#nodesInLan.get(inLan) ?? new Set()).add(end.node));
    this.#addSpeaker(end, undefined);
    this.#addSpeaker(end, place);
  }

  #addSpeaker(end: TopologyEndpoint, place: Place | undefined): void {
    const name = endpointName(end);
    const segment = this.#segmentOf.get(name);
    if (segment === undefined) return;
    const scope = `${segment} ${place ?? ''}`;
    const speakers = this.#speakers.get(scope) ?? new Map<string, TopologyEndpoint>();
    if (speakers.has(name)) return;
    this.#speakers.set(scope, speakers.set(name, end));
    if ([...speakers.values()].every(({ node }) => node === end.node)) return;
    for (const { node, interface: own } of speakers.values()) {
      const others = (this.#talking.get(node) ?? []).filter(
        (each) => each.interface !== own || each.place !== place,
      );
      this.#talking.set(node, [...others, { interface: own, place }]);
      this.#stale.add(node);
    }
  }

  #heard(end: TopologyEndpoint, sender: string | undefined, tNs: number): void {
    if (sender === undefined) return;
    if (!this.#pairsOf.get(end.node)?.some(([, to]) => to === sender)) return;
    const key = `${endpointName(end)} ${sender}`;
    const beforeNs = this.#lastHello.get(key);
    this.#lastHello.set(key, tNs);
    if (beforeNs === undefined) return;
    const path = instance(`${this.#id}.hello-gap`, end.node, sender);
    const gapNs = tNs - beforeNs;
    const usualNs = Math.min(gapNs, this.#hellos.get(path)?.usualNs ?? Infinity);
    this.#hellos.set(path, { tNs, usualNs, gapNs });
    this.#set(path, gapNs, tNs);
  }

  /** The gap before the last hello says nothing of the time since: it grows with each hello that does not come. */
  #tellSilence(path: string, nowNs: number): void {
    const last = this.#hellos.get(path);
    if (last === undefined) return;
    const heardToNs = nowNs - REPORT_DELAY_NS;
    const silentNs = heardToNs - last.tNs;
    if (silentNs < last.gapNs + last.usualNs) return;
    last.gapNs = silentNs;
    this.#set(path, silentNs, nowNs, heardToNs);
  }

  /** Where an interface is; a place of their own for those that lead to no wire that is known (tunnels). */
  #placesOf(node: string, name: string): readonly Place[] {
    const found = this.#places.ofInterface(node, name);
    return found.length === 0 ? [ELSEWHERE] : found;
  }

  #nodeOf(of: string, { interface: name, address, routerId }: OspfNeighbor): string | undefined {
    const places = this.#placesOf(of, name);
    const owner = places
      .map((place) => this.#nodeOfAddress.get(`${place} ${address}`))
      .find(Boolean);
    return owner ?? this.#routerAt(of, places, routerId);
  }

  #routerAt(of: string, places: readonly Place[], routerId: string): string | undefined {
    const exact = places
      .map((place) => this.#nodeOfRouter.get(`${place} ${routerId}`))
      .find(Boolean);
    if (exact !== undefined) return exact;
    const inLan = places.flatMap((place) => [
      ...(this.#nodesInLan.get(`${lanOf(place)} ${routerId}`) ?? []),
    ]);
    const [first, ...others] = new Set(inLan.filter((node) => node !== of));
    return others.length === 0 ? first : undefined;
  }

  #bestState(from: string, table: readonly OspfNeighbor[], to: string): NeighborState {
    const ranks = table
      .filter((neighbor) => this.#nodeOf(from, neighbor) === to)
      .map((neighbor) => NEIGHBOR_STATES.indexOf(neighbor.state));
    return NEIGHBOR_STATES[Math.max(0, ...ranks)] ?? 'none';
  }

  /** Adjacencies of a router whose both ends (one, where the other is not watched) are in such a state. */
  #adjacencies(node: string, wanted: (state: NeighborState) => boolean): ReadonlySet<string> {
    const found = new Set<string>();
    for (const neighbor of this.#tables.get(node) ?? []) {
      if (!wanted(neighbor.state)) continue;
      const other = this.#nodeOf(node, neighbor);
      const answers = other === undefined ? undefined : this.#tables.get(other);
      const mutual = answers?.find(
        (answer) => wanted(answer.state) && this.#isBetween([node, neighbor], [other, answer]),
      );
      if (answers !== undefined && mutual === undefined) continue;
      const { address, routerId } = neighbor;
      // BIRD does not say its own
      const localAddress = neighbor.localAddress || (mutual?.address ?? '');
      // version 3 says no addresses: there the routers are the ends
      const ends = address === '' ? [node, other ?? routerId] : [localAddress, address];
      // both ends must arrive at the same name, even if they use different VLAN tags
      const far =
        other === undefined || mutual === undefined ? [] : this.#placesOf(other, mutual.interface);
      const [place = ''] = [...this.#placesOf(node, neighbor.interface), ...far].sort();
      found.add([place, ...ends.sort()].join(' '));
    }
    return found;
  }

  /** Do two lines, each in the table of a router, speak of one adjacency? */
  #isBetween(
    [node, line]: readonly [string, OspfNeighbor],
    [other, answer]: readonly [string | undefined, OspfNeighbor],
  ): boolean {
    if (other === undefined) return false;
    const isMutual =
      line.localAddress === ''
        ? this.#nodeOf(other, answer) === node
        : answer.address === line.localAddress;
    if (!isMutual) return false;
    // VRFs and unnumbered links repeat addresses, so the place must match too, unless a switch changes the tags
    const [here, there] = [
      this.#placesOf(node, line.interface),
      this.#placesOf(other, answer.interface),
    ];
    if (here.some((place) => there.includes(place))) return true;
    const sharesTags = here.some(
      (place) => this.#nodeOfRouter.get(`${place} ${line.routerId}`) === other,
    );
    return !sharesTags && here.some((place) => there.map(lanOf).includes(lanOf(place)));
  }

  /** Complete: nobody on the way up; nobody missing who was complete before; every end that talks to another has a Full one. */
  #shareOf(node: string): Share | null {
    const table = this.#tables.get(node);
    if (table == null) return null;
    const up = [...this.#adjacencies(node, (state) => state === 'full')];
    const ever = new Set([...(this.#everComplete.get(node) ?? []), ...up]);
    this.#everComplete.set(node, ever);
    const settled = this.#adjacencies(node, isSettled);
    const fullWires = table.flatMap((row) =>
      row.state === 'full' ? this.#places.wiresOf(node, row.interface) : [],
    );
    const hasFull = (talker: Talker): boolean => fullWires.some((wire) => carries(wire, talker));
    // an adjacency with a silent router is not confirmed, but neither is it known to be lost
    const unconfirmed = table.filter(
      (row) => this.#tables.get(this.#nodeOf(node, row) ?? '') === null,
    );
    const isComplete =
      table.every((row) => isSettled(row.state) || this.#isDouble(node, row)) &&
      [...ever].filter((adjacency) => !settled.has(adjacency)).length <= unconfirmed.length &&
      (this.#talking.get(node) ?? []).every(hasFull);
    return { up, isComplete };
  }

  /**
   * A router that also speaks from a second address on the same network (the shared one of a gateway pair) is heard twice,
   * and one adjacency is all that there can be.
   */
  #isDouble(node: string, neighbor: OspfNeighbor): boolean {
    const other = this.#nodeOf(node, neighbor);
    const places = this.#placesOf(node, neighbor.interface);
    return (this.#tables.get(node) ?? []).some(
      (each) =>
        each.state === 'full' &&
        other !== undefined &&
        this.#nodeOf(node, each) === other &&
        this.#placesOf(node, each.interface).some((place) => places.includes(place)),
    );
  }
}

function carries(wire: Wire, { interface: name, place = wire.place }: Talker): boolean {
  return wire.interface === name && wire.place === place;
}

type Table = readonly OspfNeighbor[] | null | undefined;

function isSameTable(a: Table, b: Table): boolean {
  const text = (table: Table): string =>
    JSON.stringify(table, ['routerId', 'address', 'interface', 'localAddress', 'state']);
  return text(a) === text(b);
}

/** Full, or 2-Way: two routers that are neither DR nor BDR stay there (RFC 2328 10.4). */
function isSettled(state: NeighborState): boolean {
  return state === 'full' || state === 'two-way';
}

/** '0.0.0.7' is written 7 */
function areaText(area: string): string {
  return area.replace(/^0\.0\.0\./, '');
}

/** 'their areas are 0 and 7'; '' where they agree, as far as they have said. */
function disagreement(a: Demands, b: Demands): string {
  const keys = [...new Set([...Object.keys(a), ...Object.keys(b)])] as (keyof Demands)[];
  return keys
    .filter((key) => a[key] !== undefined && b[key] !== undefined && a[key] !== b[key])
    .map((key) => `their ${key}s are ${a[key] ?? ''} and ${b[key] ?? ''}`)
    .join(', ');
}
