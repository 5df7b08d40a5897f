import { groupBy } from '../../collections/group-by.ts';
import { toHostAddress } from '../../net/ip-prefix.ts';
import { endpointName, type Topology, type TopologyEndpoint } from '../../lab/topology.ts';
import type { DaemonResponse } from '../clients/daemon-session.ts';
import { getRouterNodes } from '../clients/router-nodes.ts';
import type { ControlFrame, FrameBody, OspfAdjacencyParams } from '../decode/frame.ts';
import {
  findConnectedPairs,
  findLayer2Segments,
  createLinkEndsLookup,
  type LinkEndsLookup,
} from '../topology-queries.ts';
import { REPORT_DELAY_NS } from '../time-resolution.ts';
import type { OspfNeighbor } from './ospf-neighbors.ts';
import { OSPF_NEIGHBOR_STATES, type OspfNeighborState, type OspfParams } from './ospf.ts';
import {
  stripVlanTags,
  LanLocator,
  type LanLocation,
  type UnderlyingPort,
} from '../lan-locator.ts';
import {
  withMonotonicTime,
  type AddressObservation,
  type LinkObservation,
  type SetSignal,
} from '../observations.ts';
import { SessionTally, type RouterContribution } from '../session-tally.ts';
import { instancePath } from '../signal-path.ts';

/** of interfaces that lead to no wire */
const UNKNOWN_LOCATION: LanLocation = '-';

/** An end that sends hellos: in one VLAN, or in any VLAN if there is no `place`. */
interface HelloSender {
  readonly interface: string;
  readonly location: LanLocation | undefined;
}

type OspfFrameBody = Extract<FrameBody, { readonly protocol: 'ospf' }>;
type AnnouncedOspfParams = OspfAdjacencyParams & { readonly area: string };

/** Neighbour tables, addresses and hellos in; the signals of ospf.ts out. */
export class OspfReducer {
  readonly #id: string;
  readonly #set: SetSignal;
  readonly #pairs: readonly (readonly [string, string])[];
  /** null: its daemon has not answered (yet, or any more) */
  readonly #tables = new Map<string, readonly OspfNeighbor[] | null>();
  readonly #locator: LanLocator;
  readonly #version: 2 | 3;
  /** by place and address, by place and router id: both are unique in one network, and a lab can have several */
  readonly #nodeByAddress = new Map<string, string>();
  readonly #nodeByRouterId = new Map<string, string>();
  /** By LAN and router id, for a neighbour behind a switch that changes VLAN tags. */
  readonly #nodesInLan = new Map<string, Set<string>>();
  readonly #getLinkEnds: LinkEndsLookup;
  readonly #segmentByEndpoint = new Map<string, number>();
  /** ends that sent hellos, by segment, and by segment and place */
  readonly #speakers = new Map<string, Map<string, TopologyEndpoint>>();
  readonly #lastHello = new Map<string, number>();
  /** by who heard it and whom: the last hello, on whichever link, and the gap that is told */
  readonly #hellos = new Map<
    string,
    { readonly tNs: number; readonly usualNs: number; gapNs: number }
  >();
  /** what each end has said of itself, by its name */
  readonly #announcedParams = new Map<string, AnnouncedOspfParams>();
  /** by node: its ends that sent hellos on a segment where another router did too */
  readonly #helloSenders = new Map<string, HelloSender[]>();
  /** by node: its adjacencies that were complete once */
  readonly #everComplete = new Map<string, Set<string>>();
  readonly #pairsByNode: ReadonlyMap<string, readonly (readonly [string, string])[]>;
  readonly #tally: SessionTally;
  /** routers whose share of the whole lab's signals has to be worked out again */
  readonly #stale = new Set<string>();

  constructor(id: string, params: OspfParams, topology: Topology, set: SetSignal) {
    this.#id = id;
    this.#set = withMonotonicTime(set);
    this.#pairs = findConnectedPairs(getRouterNodes(params.nodes, topology), topology);
    this.#pairsByNode = groupBy(this.#pairs, ([from]) => from);
    this.#tally = new SessionTally(
      getRouterNodes(params.nodes, topology),
      { count: `${id}.neighbors`, all: `${id}.full` },
      set,
    );
    this.#locator = new LanLocator(topology);
    this.#version = params.version;
    for (const node of getRouterNodes(params.nodes, topology)) this.#tables.set(node, null);
    this.#getLinkEnds = createLinkEndsLookup(topology);
    for (const [index, ends] of findLayer2Segments(topology).entries()) {
      for (const end of ends) this.#segmentByEndpoint.set(endpointName(end), index);
    }
  }

  onLink(observed: LinkObservation): void {
    this.#locator.onLink(observed);
    this.#markStale(observed.node);
  }

  onAddress(observed: AddressObservation): void {
    if (!this.#tables.has(observed.node)) return;
    const address = toHostAddress(observed.address);
    this.#markStale(observed.node);
    for (const location of this.#getLocations(observed.node, observed.interface)) {
      const key = `${location} ${address}`;
      if (observed.present) this.#nodeByAddress.set(key, observed.node);
      else this.#nodeByAddress.delete(key);
    }
  }

  onFrame(frame: ControlFrame): void {
    const { body } = frame;
    if (body.protocol !== 'ospf' || body.version !== this.#version) return;
    const wire = this.#getLinkEnds(frame);
    if (wire === undefined) return;
    if (frame.stage === 'in') this.#recordParams(wire.from, body);
    if (body.packetType !== 'hello') return;
    const location = this.#locator.locateFrame(frame);
    if (frame.stage === 'in') this.#onHelloSent(wire.from, location, body.routerId);
    else
      this.#onHelloReceived(
        wire.to,
        this.#findNodeByRouterId(wire.to.node, [location], body.routerId),
        frame.tNs,
      );
  }

  /** A router that is not observed takes part in the protocol, so the totals are incomplete. */
  onUnwatched(node: string, tNs: number): void {
    this.#tally.set(node, null);
    this.#tally.publish(tNs, tNs);
  }

  /**
   * The neighbours that a daemon tells; one that does not run has none.
   *
   * @param sinceNs of no answer: since when there is none
   */
  onAnswer(
    node: string,
    response: DaemonResponse<readonly OspfNeighbor[]>,
    tNs: number,
    sinceNs: number = tNs,
  ): void {
    const table = response === 'down' ? [] : response;
    if (!this.#tables.has(node)) return;
    if (!isSameTable(this.#tables.get(node), table)) {
      // both the neighbours that it had and those that it has
      this.#markStale(node);
      this.#tables.set(node, table);
      this.#markStale(node);
    }
    for (const [from, to] of this.#pairsByNode.get(node) ?? []) {
      const state = table === null ? null : this.#bestState(from, table, to);
      this.#set(instancePath(`${this.#id}.state`, from, to), state, tNs, sinceNs);
      this.#publishGrowingGap(instancePath(`${this.#id}.hello-gap`, from, to), tNs);
    }
    for (const stale of this.#stale) this.#tally.set(stale, this.#getContribution(stale));
    this.#stale.clear();
    if (table === null) this.#tally.retract(tNs, sinceNs);
    this.#tally.publish(tNs, sinceNs);
  }

  /** What changes in a router concerns it and its neighbours only. */
  #markStale(node: string): void {
    const neighbors = (this.#tables.get(node) ?? []).flatMap(
      (row) => this.#findNeighborNode(node, row) ?? [],
    );
    const connected = (this.#pairsByNode.get(node) ?? []).map(([, to]) => to);
    for (const each of [node, ...neighbors, ...connected]) {
      if (this.#tables.has(each)) this.#stale.add(each);
    }
  }

  /** Routers that could be neighbours and are not, and why, as far as their own packets tell. */
  describeMissing(): readonly string[] {
    const unresponsive = [...this.#tables].flatMap(([node, table]) =>
      table === null ? [node] : [],
    );
    const pairs = this.#pairs.filter(
      ([from, to]) => from < to && !unresponsive.includes(from) && !unresponsive.includes(to),
    );
    const problems = pairs.flatMap(([from, to]) => {
      const states = [this.#getState(from, to), this.#getState(to, from)];
      if (states.every((state) => isSettled(state))) return [];
      const reason = this.#explainNoAdjacency(from, to);
      const observed = [...new Set(states)].join(', ');
      return [
        `${from} and ${to} are not adjacent (${observed})${reason === '' ? '' : `: ${reason}`}`,
      ];
    });
    return [
      ...unresponsive.map((node) => `the OSPF daemon on ${node} does not respond`),
      ...problems,
    ];
  }

  #getState(from: string, to: string): OspfNeighborState {
    return this.#bestState(from, this.#tables.get(from) ?? [], to);
  }

  #explainNoAdjacency(from: string, to: string): string {
    for (const [name, segment] of this.#segmentByEndpoint) {
      if (!name.startsWith(`${from}:`)) continue;
      const others = [...this.#segmentByEndpoint].filter(
        ([other, at]) => at === segment && other.startsWith(`${to}:`),
      );
      for (const [other] of others) {
        const [a, b] = [this.#announcedParams.get(name), this.#announcedParams.get(other)];
        if (a !== undefined && b !== undefined) return describeMismatch(a, b);
        const unresponsive = [a === undefined ? name : '', b === undefined ? other : ''].filter(
          Boolean,
        );
        return `no hellos were seen from ${unresponsive.join(' and ')}`;
      }
    }
    return '';
  }

  #recordParams(end: TopologyEndpoint, { area, demands = {} }: OspfFrameBody): void {
    const key = endpointName(end);
    this.#announcedParams.set(key, {
      ...this.#announcedParams.get(key),
      ...demands,
      area: formatArea(area),
    });
  }

  #onHelloSent(end: TopologyEndpoint, location: LanLocation, routerId: string): void {
    if (!this.#tables.has(end.node)) return;
    const router = `${location} ${routerId}`;
    if (this.#nodeByRouterId.get(router) !== end.node) this.#markStale(end.node);
    this.#nodeByRouterId.set(router, end.node);
    const inLan = `${stripVlanTags(location)} ${routerId}`;
    this.#nodesInLan.set(inLan, (this.#nodesInLan.get(inLan) ?? new Set()).add(end.node));
    this.#addSpeaker(end, undefined);
    this.#addSpeaker(end, location);
  }

  #addSpeaker(end: TopologyEndpoint, location: LanLocation | undefined): void {
    const name = endpointName(end);
    const segment = this.#segmentByEndpoint.get(name);
    if (segment === undefined) return;
    const scope = `${segment} ${location ?? ''}`;
    const speakers = this.#speakers.get(scope) ?? new Map<string, TopologyEndpoint>();
    if (speakers.has(name)) return;
    this.#speakers.set(scope, speakers.set(name, end));
    if ([...speakers.values()].every(({ node }) => node === end.node)) return;
    for (const { node, interface: interfaceName } of speakers.values()) {
      const others = (this.#helloSenders.get(node) ?? []).filter(
        (each) => each.interface !== interfaceName || each.location !== location,
      );
      this.#helloSenders.set(node, [...others, { interface: interfaceName, location }]);
      this.#stale.add(node);
    }
  }

  #onHelloReceived(end: TopologyEndpoint, sender: string | undefined, tNs: number): void {
    if (sender === undefined) return;
    if (!this.#pairsByNode.get(end.node)?.some(([, to]) => to === sender)) return;
    const key = `${endpointName(end)} ${sender}`;
    const beforeNs = this.#lastHello.get(key);
    this.#lastHello.set(key, tNs);
    if (beforeNs === undefined) return;
    const path = instancePath(`${this.#id}.hello-gap`, end.node, sender);
    const gapNs = tNs - beforeNs;
    const usualNs = Math.min(gapNs, this.#hellos.get(path)?.usualNs ?? Infinity);
    this.#hellos.set(path, { tNs, usualNs, gapNs });
    this.#set(path, gapNs, tNs);
  }

  /** The gap before the last hello says nothing of the time since: it grows with each hello that does not come. */
  #publishGrowingGap(path: string, nowNs: number): void {
    const last = this.#hellos.get(path);
    if (last === undefined) return;
    const reportedUntilNs = nowNs - REPORT_DELAY_NS;
    const silentNs = reportedUntilNs - last.tNs;
    if (silentNs < last.gapNs + last.usualNs) return;
    last.gapNs = silentNs;
    this.#set(path, silentNs, nowNs, reportedUntilNs);
  }

  /** Where an interface is; a place of their own for those that lead to no wire that is known (tunnels). */
  #getLocations(node: string, name: string): readonly LanLocation[] {
    const found = this.#locator.locateInterface(node, name);
    return found.length === 0 ? [UNKNOWN_LOCATION] : found;
  }

  #findNeighborNode(
    localNode: string,
    { interface: name, address, routerId }: OspfNeighbor,
  ): string | undefined {
    const locations = this.#getLocations(localNode, name);
    const owner = locations
      .map((location) => this.#nodeByAddress.get(`${location} ${address}`))
      .find(Boolean);
    return owner ?? this.#findNodeByRouterId(localNode, locations, routerId);
  }

  #findNodeByRouterId(
    localNode: string,
    locations: readonly LanLocation[],
    routerId: string,
  ): string | undefined {
    const exact = locations
      .map((location) => this.#nodeByRouterId.get(`${location} ${routerId}`))
      .find(Boolean);
    if (exact !== undefined) return exact;
    const inLan = locations.flatMap((location) => [
      ...(this.#nodesInLan.get(`${stripVlanTags(location)} ${routerId}`) ?? []),
    ]);
    const [first, ...others] = new Set(inLan.filter((node) => node !== localNode));
    return others.length === 0 ? first : undefined;
  }

  #bestState(from: string, table: readonly OspfNeighbor[], to: string): OspfNeighborState {
    const ranks = table
      .filter((neighbor) => this.#findNeighborNode(from, neighbor) === to)
      .map((neighbor) => OSPF_NEIGHBOR_STATES.indexOf(neighbor.state));
    return OSPF_NEIGHBOR_STATES[Math.max(0, ...ranks)] ?? 'none';
  }

  /** Adjacencies of a router whose both ends (one, where the other is not watched) are in such a state. */
  #adjacencies(
    node: string,
    matchesState: (state: OspfNeighborState) => boolean,
  ): ReadonlySet<string> {
    const found = new Set<string>();
    for (const neighbor of this.#tables.get(node) ?? []) {
      if (!matchesState(neighbor.state)) continue;
      const other = this.#findNeighborNode(node, neighbor);
      const otherTable = other === undefined ? undefined : this.#tables.get(other);
      const mutual = otherTable?.find(
        (response) =>
          matchesState(response.state) &&
          this.#isSameAdjacency([node, neighbor], [other, response]),
      );
      if (otherTable !== undefined && mutual === undefined) continue;
      const { address, routerId } = neighbor;
      // BIRD does not say its own
      const localAddress = neighbor.localAddress || (mutual?.address ?? '');
      // version 3 says no addresses: there the routers are the ends
      const ends = address === '' ? [node, other ?? routerId] : [localAddress, address];
      // both ends must arrive at the same name, even if they use different VLAN tags
      const remoteLocations =
        other === undefined || mutual === undefined
          ? []
          : this.#getLocations(other, mutual.interface);
      const [location = ''] = [
        ...this.#getLocations(node, neighbor.interface),
        ...remoteLocations,
      ].sort();
      found.add([location, ...ends.sort()].join(' '));
    }
    return found;
  }

  /** Do two lines, each in the table of a router, speak of one adjacency? */
  #isSameAdjacency(
    [node, line]: readonly [string, OspfNeighbor],
    [other, response]: readonly [string | undefined, OspfNeighbor],
  ): boolean {
    if (other === undefined) return false;
    const isMutual =
      line.localAddress === ''
        ? this.#findNeighborNode(other, response) === node
        : response.address === line.localAddress;
    if (!isMutual) return false;
    // VRFs and unnumbered links repeat addresses, so the place must match too, unless a switch changes the tags
    const [localLocations, remoteLocations] = [
      this.#getLocations(node, line.interface),
      this.#getLocations(other, response.interface),
    ];
    if (localLocations.some((location) => remoteLocations.includes(location))) return true;
    const sharesTags = localLocations.some(
      (location) => this.#nodeByRouterId.get(`${location} ${line.routerId}`) === other,
    );
    return (
      !sharesTags &&
      localLocations.some((location) =>
        remoteLocations.map(stripVlanTags).includes(stripVlanTags(location)),
      )
    );
  }

  /** Complete: nobody on the way up; nobody missing who was complete before; every end that talks to another has a Full one. */
  #getContribution(node: string): RouterContribution | null {
    const table = this.#tables.get(node);
    if (table == null) return null;
    const up = [...this.#adjacencies(node, (state) => state === 'full')];
    const everFull = new Set([...(this.#everComplete.get(node) ?? []), ...up]);
    this.#everComplete.set(node, everFull);
    const settled = this.#adjacencies(node, isSettled);
    const fullWires = table.flatMap((row) =>
      row.state === 'full' ? this.#locator.getUnderlyingPorts(node, row.interface) : [],
    );
    const hasFull = (helloSender: HelloSender): boolean =>
      fullWires.some((wire) => carries(wire, helloSender));
    // an adjacency with a silent router is not confirmed, but neither is it known to be lost
    const unconfirmed = table.filter(
      (row) => this.#tables.get(this.#findNeighborNode(node, row) ?? '') === null,
    );
    const isComplete =
      table.every((row) => isSettled(row.state) || this.#isDuplicate(node, row)) &&
      [...everFull].filter((adjacency) => !settled.has(adjacency)).length <= unconfirmed.length &&
      (this.#helloSenders.get(node) ?? []).every(hasFull);
    return { up, isComplete };
  }

  /**
   * A router that also speaks from a second address on the same network (the shared one of a gateway pair) is heard twice,
   * and one adjacency is all that there can be.
   */
  #isDuplicate(node: string, neighbor: OspfNeighbor): boolean {
    const other = this.#findNeighborNode(node, neighbor);
    const locations = this.#getLocations(node, neighbor.interface);
    return (this.#tables.get(node) ?? []).some(
      (each) =>
        each.state === 'full' &&
        other !== undefined &&
        this.#findNeighborNode(node, each) === other &&
        this.#getLocations(node, each.interface).some((location) => locations.includes(location)),
    );
  }
}

function carries(
  wire: UnderlyingPort,
  { interface: name, location = wire.location }: HelloSender,
): boolean {
  return wire.interface === name && wire.location === location;
}

type OspfNeighborTable = readonly OspfNeighbor[] | null | undefined;

function isSameTable(a: OspfNeighborTable, b: OspfNeighborTable): boolean {
  const text = (table: OspfNeighborTable): string =>
    JSON.stringify(table, ['routerId', 'address', 'interface', 'localAddress', 'state']);
  return text(a) === text(b);
}

/** Full, or 2-Way: two routers that are neither DR nor BDR stay there (RFC 2328 10.4). */
function isSettled(state: OspfNeighborState): boolean {
  return state === 'full' || state === 'two-way';
}

/** '0.0.0.7' is written 7 */
function formatArea(area: string): string {
  return area.replace(/^0\.0\.0\./, '');
}

/** 'their areas are 0 and 7'; '' where they agree, as far as they have said. */
function describeMismatch(a: AnnouncedOspfParams, b: AnnouncedOspfParams): string {
  const keys = [
    ...new Set([...Object.keys(a), ...Object.keys(b)]),
  ] as (keyof AnnouncedOspfParams)[];
  return keys
    .filter((key) => a[key] !== undefined && b[key] !== undefined && a[key] !== b[key])
    .map((key) => `their ${key}s are ${a[key] ?? ''} and ${b[key] ?? ''}`)
    .join(', ');
}
