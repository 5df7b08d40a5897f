import type { SignalValue } from '../../model/signal/expression.ts';
import type { DaemonResponse } from './clients/daemon-session.ts';
import { withMonotonicTime, type SetSignal, type AddressObservation, type LinkObservation } from './observations.ts';
import { SessionTally, type TotalSignalNames } from './session-tally.ts';
import { instancePath, splitSignalPath } from './signal-path.ts';
import type { RouterPair } from './topology-queries.ts';
import type { ReportUnknown } from './unknown-reasons.ts';
import type { PeerResolver } from './peer-resolver.ts';

/** One end of a session or adjacency, in a form that is independent of the daemon. */
export interface RoutingSession {
  /** A name that is unique within the router and does not depend on the state. */
  readonly name: string;
  /** Identifies the neighbor. It stays the same if the daemon replaces the session with another under a new name. */
  readonly target?: string;
  /**
   * Sessions with the same target on different interfaces do not replace each other. Empty if the session is not bound
   * to an interface.
   */
  readonly interface?: string | undefined;
  /** True if the daemon created the session for an incoming connection, and may delete it when it ends. */
  readonly isDynamic?: boolean;
  readonly state: string;
  /** The daemon's count of how often the session went down. It includes drops that chaos did not see. */
  readonly dropCount?: number | undefined;
  readonly uptimeNs?: number | undefined;
}

/** How a session went down. */
export interface SessionDrop<Row> {
  /** The row just after the drop. Undefined if it was removed from the table. */
  readonly row: Row | undefined;
  readonly isDaemonDown: boolean;
}

/** The protocol-specific settings of a `SessionReducer`. */
export interface SessionProtocol<Row extends RoutingSession> {
  /** The name for messages, such as 'BGP'. */
  readonly name: string;
  readonly nodes: readonly string[];
  readonly pairs: readonly RouterPair[];
  /** Receives the link and address reports. */
  readonly peers: PeerResolver;
  /** The states in order. The first is the state of a missing session, and the last is the up state. */
  readonly states: readonly Row['state'][];
  /** The names of the two lab-wide signals: the number of sessions that are up, and whether all sessions are up. */
  readonly totalSignalNames: TotalSignalNames;
  /**
   * True if the tables list configured sessions. False if they list discovered neighbors, in which case a session that
   * was up and has disappeared counts as missing.
   */
  readonly listsConfiguredSessions: boolean;
  /** True if a router that runs the protocol lists nothing until it hears a neighbor. */
  readonly discoversNeighbors?: true;
  /**
   * Returns the nodes that may be at the other end: none for a neighbor outside the lab, and several if it is
   * ambiguous.
   */
  findPeers(node: string, row: Row): readonly string[];
  /** Returns an ID that is the same at both ends, and differs for other sessions between the two routers. */
  getSharedId(node: string, row: Row, peer: string | undefined): string;
  /**
   * Computes additional signals for each pair of routers, by signal name. Each function gets the sessions that are up,
   * and the last time that one went down (undefined if never, null if unknown).
   */
  readonly extraPairSignals?: Readonly<
    Record<string, (upSessions: readonly Row[], lastDrop: SessionDrop<Row> | null | undefined) => SignalValue>
  >;
}

interface RouterSessionState<Row> {
  isKnown: boolean;
  hasGap: boolean;
  /** Whether the router has shown that it runs the protocol. */
  hasRun: boolean;
  /** The peers with which a session has been up. */
  readonly everUpPeers: Set<string | undefined>;
  /** The last known rows, plus rows for the missing sessions. */
  rows: readonly Row[];
  rowsByPeer: ReadonlyMap<string | undefined, readonly Row[]>;
  /** Nodes that may or may not be the peer of a session. */
  ambiguousPeers: ReadonlySet<string>;
  /** The last unambiguous peer of each session, by its name. */
  readonly lastPeers: Map<string, string>;
  /** The last row of each session that has been up and that the daemon may delete from its table. */
  readonly everUpSessions: Map<string, Row>;
  /** The number of flaps and the last drop, by peer. Null means unknown. */
  readonly flaps: Map<
    string | undefined,
    { readonly count: number | null; readonly lastDrop: SessionDrop<Row> | null }
  >;
}

const getTarget = ({ target, name }: RoutingSession): string => target ?? name;

/**
 * Returns whether one of two sessions with the same target can be a replacement of the other, judging by their
 * interfaces.
 */
function canReplace({ interface: a = '' }: RoutingSession, { interface: b = '' }: RoutingSession): boolean {
  return a === '' || b === '' || a === b;
}

/**
 * Turns BGP, BFD or IS-IS session tables into the `state` and `flaps` signals of each pair of routers, and into the
 * lab-wide totals.
 */
export class SessionReducer<Row extends RoutingSession> {
  readonly #id: string;
  readonly #protocol: SessionProtocol<Row>;
  readonly #setSignal: SetSignal;
  readonly #pairsByNode: ReadonlyMap<string, readonly RouterPair[]>;
  readonly #routers = new Map<string, RouterSessionState<Row>>();
  readonly #tally: SessionTally;
  readonly #reportUnknown: ReportUnknown;

  constructor(
    id: string,
    protocol: SessionProtocol<Row>,
    set: SetSignal,
    reportUnknown: ReportUnknown = () => undefined,
  ) {
    this.#reportUnknown = reportUnknown;
    this.#id = id;
    this.#protocol = protocol;
    this.#setSignal = withMonotonicTime(set);
    this.#pairsByNode = Map.groupBy(protocol.pairs, ([from]) => from);
    this.#tally = new SessionTally(id, protocol.nodes, protocol.totalSignalNames, set);
    for (const node of protocol.nodes) {
      this.#routers.set(node, {
        isKnown: false,
        hasGap: false,
        hasRun: false,
        everUpPeers: new Set(),
        rows: [],
        rowsByPeer: new Map(),
        ambiguousPeers: new Set(),
        lastPeers: new Map(),
        everUpSessions: new Map(),
        flaps: new Map(),
      });
    }
  }

  onLink(report: LinkObservation): void {
    this.#protocol.peers.onLink(report);
  }

  onAddress(report: AddressObservation): void {
    this.#protocol.peers.onAddress(report);
  }

  /**
   * Handles a router's session table.
   * @param sinceNs the time since which the table has had this content, or has been unknown
   */
  onResponse(node: string, response: DaemonResponse<readonly Row[]>, tNs: number, sinceNs: number = tNs): void {
    const router = this.#routers.get(node);
    if (router === undefined) return;
    const { rowsByPeer: before, isKnown: wasKnown, ambiguousPeers: wereAmbiguous } = router;
    router.isKnown = response !== null;
    if (response !== null) this.#applyTable(node, router, response);
    this.#updateTally(node);
    for (const peer of new Set([...before.keys(), ...router.rowsByPeer.keys()])) {
      const [oldIds, newIds] = [before, router.rowsByPeer].map((rows) =>
        this.#getUpSessionIds(node, peer, rows.get(peer)).join(),
      );
      if (peer !== undefined && (oldIds !== newIds || wasKnown !== router.isKnown)) this.#updateTally(peer);
    }
    for (const peer of [...wereAmbiguous, ...router.ambiguousPeers]) this.#updateTally(peer);
    this.#publishPairs(node, router, tNs, sinceNs);
    this.#tally.publish(tNs, sinceNs);
  }

  /** Records the start of a gap: until the router's next table arrives, session changes may be missed. */
  onGap(node: string): void {
    const router = this.#routers.get(node);
    if (router !== undefined) router.hasGap = true;
  }

  /** Records that an unobserved router runs the protocol, so the totals are unknown. */
  onUnobserved(node: string, tNs: number): void {
    this.#tally.set(node, null);
    this.#tally.publish(tNs, tNs);
  }

  /**
   * Resets the flap counts when the lab is ready. Sessions often flap during startup, which is not part of the
   * scenario.
   */
  resetFlaps(tNs: number): void {
    for (const [node, router] of this.#routers) {
      router.flaps.clear();
      this.#publishPairs(node, router, tNs, tNs);
    }
  }

  /** Returns readable reasons why not all sessions are up. */
  describeMissing(): readonly string[] {
    return [...this.#routers].flatMap(([node, { isKnown, rowsByPeer }]) => {
      if (!isKnown) return [`${node} does not respond`];
      return [...rowsByPeer].flatMap(([peer, rows]) =>
        rows
          .filter((row) => !this.#isUp(row))
          .map(({ name, state }) => `${node}: neighbor ${peer ?? name} is in state ${state}`),
      );
    });
  }

  /** `state` and the totals can show that a session stays down. The other signals describe a session that was up. */
  explainAbsence(path: string): string | undefined {
    const [name, node, peer = ''] = splitSignalPath(path);
    const { name: protocol, discoversNeighbors } = this.#protocol;
    const evidence = discoversNeighbors ? `ran ${protocol}` : `had a ${protocol} session in any state`;
    if (node === undefined) {
      return [...this.#routers.values()].some(({ hasRun }) => hasRun)
        ? undefined
        : `no observed router ever ${evidence}`;
    }
    const router = this.#routers.get(node);
    if (router?.hasRun !== true) return `${node} never ${evidence}`;
    const isPairSignal = name === 'flaps' || name in (this.#protocol.extraPairSignals ?? {});
    return isPairSignal && !router.everUpPeers.has(peer)
      ? `${protocol} between ${node} and ${peer} never came up`
      : undefined;
  }

  #applyTable(node: string, router: RouterSessionState<Row>, response: readonly Row[] | 'down'): void {
    const isDaemonDown = response === 'down';
    const reported = new Map((isDaemonDown ? [] : response).map((row) => [row.name, row]));
    if (router.hasGap) this.#closeGap(node, router, reported);
    this.#countDrops(router, reported, isDaemonDown);
    const missingRows = this.#findMissing(router, reported).map((row) => ({ ...row, state: this.#protocol.states[0] }));
    router.rows = [...reported.values(), ...missingRows];
    this.#assignPeers(node, router);
    router.hasRun ||= reported.size > 0 || (!isDaemonDown && this.#protocol.discoversNeighbors === true);
    for (const [peer, rows] of router.rowsByPeer) {
      if (rows.some((row) => this.#isUp(row) || (row.dropCount ?? 0) > 0)) router.everUpPeers.add(peer);
    }
  }

  /** Returns the sessions that the router should have but does not list. */
  #findMissing({ rows, everUpSessions }: RouterSessionState<Row>, reported: ReadonlyMap<string, Row>): readonly Row[] {
    const isTransient = (row: Row): boolean => !this.#protocol.listsConfiguredSessions || row.isDynamic === true;
    for (const row of reported.values()) {
      const key = `${getTarget(row)} ${row.interface ?? ''}`;
      if (isTransient(row) && (this.#isUp(row) || everUpSessions.has(key))) everUpSessions.set(key, row);
    }
    const byTarget = Map.groupBy([...reported.values()], getTarget);
    const deleted = [...everUpSessions.values()].filter(
      (before) => byTarget.get(getTarget(before))?.some((row) => canReplace(row, before)) !== true,
    );
    // A daemon that is dead or still starting lists nothing, but its sessions are still configured.
    const configured = reported.size === 0 ? rows.filter((row) => !isTransient(row)) : [];
    return [...configured, ...deleted];
  }

  #assignPeers(node: string, router: RouterSessionState<Row>): void {
    const ambiguous = new Set<string>();
    let reason: string | undefined;
    router.rowsByPeer = Map.groupBy(router.rows, (row) => {
      const candidates = this.#protocol.findPeers(node, row);
      const [first] = candidates;
      if (first === undefined) return undefined;
      if (candidates.length === 1) {
        router.lastPeers.set(row.name, first);
        return first;
      }
      // The row of a session that is down identifies its peer less precisely, so reuse the peer that was found earlier.
      const last = router.lastPeers.get(row.name) ?? '';
      if (!this.#isUp(row) && candidates.includes(last)) return last;
      for (const candidate of candidates) ambiguous.add(candidate);
      reason ??= `neighbor '${row.name}' of ${node} could be ${candidates.join(' or ')}`;
      return undefined;
    });
    router.ambiguousPeers = ambiguous;
    this.#reportUnknown(`peers of ${node}`, reason);
  }

  /**
   * Ends a period in which changes may have been missed. A flap count stays known only if the daemon's counters cover
   * that period.
   */
  #closeGap(node: string, router: RouterSessionState<Row>, reported: ReadonlyMap<string, Row>): void {
    router.hasGap = false;
    const isCounted = ({ name, dropCount = Infinity }: Row): boolean =>
      (reported.get(name)?.dropCount ?? -1) >= dropCount;
    const dynamicPeers = [...reported.values()]
      .filter(({ isDynamic }) => isDynamic)
      .flatMap((row) => this.#protocol.findPeers(node, row));
    for (const [, peer] of this.#pairsByNode.get(node) ?? []) {
      const isFlapCountExact =
        !dynamicPeers.includes(peer) &&
        (router.rowsByPeer.get(peer)?.every(isCounted) ?? this.#protocol.listsConfiguredSessions);
      if (!isFlapCountExact) router.flaps.set(peer, { count: null, lastDrop: null });
    }
  }

  #countDrops(router: RouterSessionState<Row>, reported: ReadonlyMap<string, Row>, isDaemonDown: boolean): void {
    for (const [peer, rows] of router.rowsByPeer) {
      for (const before of rows) {
        const row = reported.get(before.name);
        const observedDrops = this.#isUp(before) && !this.#isUp(row) ? 1 : 0;
        const drops = Math.max(observedDrops, (row?.dropCount ?? 0) - (before.dropCount ?? Infinity));
        if (drops <= 0) continue;
        const { count = 0 } = router.flaps.get(peer) ?? {};
        router.flaps.set(peer, { count: count === null ? null : count + drops, lastDrop: { row, isDaemonDown } });
      }
    }
  }

  #updateTally(node: string): void {
    const router = this.#routers.get(node);
    if (router === undefined) return;
    if (!router.isKnown) return this.#tally.set(node, 'silent');
    let unconfirmedCount = 0;
    const upSessions = [...router.rowsByPeer].flatMap(([peer, rows]) => {
      const other = peer === undefined ? undefined : this.#routers.get(peer);
      if (other?.isKnown === false) {
        unconfirmedCount += this.#getUpSessionIds(node, peer, rows).length;
        return [];
      }
      // Count a session only if the peer also reports it as up. One end can keep a dead session until its timer
      // expires.
      const peerIds =
        other !== undefined && !other.ambiguousPeers.has(node)
          ? this.#getUpSessionIds(peer!, node, other.rowsByPeer.get(node))
          : undefined;
      return this.#getUpSessionIds(node, peer, rows)
        .filter((id) => peerIds?.includes(id) ?? true)
        .map((id) => [...[node, peer].sort(), id].join(' '));
    });
    const isComplete = upSessions.length + unconfirmedCount === router.rows.length;
    // If a session's peer is ambiguous, it cannot be matched with the other end, so the total is unknown.
    const isCountable =
      router.ambiguousPeers.size === 0 || !router.rowsByPeer.get(undefined)?.some((row) => this.#isUp(row));
    const peers = [...router.rowsByPeer.keys()];
    this.#tally.set(node, isCountable ? { upSessions, unconfirmedCount, peers, isComplete } : null);
  }

  /** Returns the IDs of the sessions that are up. Indistinguishable sessions are numbered. */
  #getUpSessionIds(node: string, peer: string | undefined, rows: readonly Row[] = []): readonly string[] {
    const rowsById = Map.groupBy(
      rows.filter((row) => this.#isUp(row)),
      (row) => this.#protocol.getSharedId(node, row, peer),
    );
    return [...rowsById].flatMap(([id, each]) => each.map((_, index) => `${id} ${index}`));
  }

  #publishPairs(node: string, router: RouterSessionState<Row>, tNs: number, sinceNs: number): void {
    for (const [, to] of this.#pairsByNode.get(node) ?? []) {
      for (const [name, value] of this.#getPairSignals(router, to)) {
        const path = instancePath(`${this.#id}.${name}`, node, to);
        this.#setSignal(path, router.isKnown && !router.ambiguousPeers.has(to) ? value : null, tNs, sinceNs);
      }
    }
  }

  #getPairSignals(router: RouterSessionState<Row>, peer: string): readonly (readonly [string, SignalValue])[] {
    const { states, extraPairSignals = {} } = this.#protocol;
    const rows = router.rowsByPeer.get(peer) ?? [];
    const up = rows.filter((row) => this.#isUp(row));
    const flaps = router.flaps.get(peer);
    return [
      ['state', states.findLast((state) => rows.some((row) => row.state === state)) ?? states[0]!],
      ['flaps', flaps === undefined ? 0 : flaps.count],
      ...Object.entries(extraPairSignals).map(([name, getValue]) => [name, getValue(up, flaps?.lastDrop)] as const),
    ];
  }

  #isUp(row: Row | undefined): boolean {
    return row?.state === this.#protocol.states.at(-1);
  }
}
