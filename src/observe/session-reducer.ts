import { groupBy } from '../collections/group-by.ts';
import type { SignalValue } from '../scenario/expression/ast.ts';
import type { DaemonResponse } from './clients/daemon-session.ts';
import { withMonotonicTime, type SetSignal } from './observations.ts';
import { SessionTally } from './session-tally.ts';
import { instancePath } from './signal-path.ts';
import type { ReportUnknown } from './unknown-reasons.ts';

/** One end of a session or adjacency, as any daemon tells it. */
export interface RoutingSession {
  /** unique in its router, and the same in every state */
  readonly name: string;
  /** Where a daemon replaces sessions by others under a new name: what they have in common. */
  readonly target?: string;
  /** Sessions with one target on different interfaces do not replace each other. Empty: it is not bound to an interface. */
  readonly interface?: string | undefined;
  /** The daemon created it for a neighbour that connected, and may delete it when it ends. */
  readonly isDynamic?: boolean;
  readonly state: string;
  /** the daemon's own count of how often it went down, which covers what nobody saw */
  readonly drops?: number | undefined;
  readonly uptimeNs?: number | undefined;
}

/** How a session went down. */
export interface SessionDrop<Row> {
  /** as it was just afterwards; undefined: it left the table */
  readonly row: Row | undefined;
  readonly isDaemonDown: boolean;
}

export interface SessionProtocol<Row extends RoutingSession> {
  readonly nodes: readonly string[];
  readonly pairs: readonly (readonly [string, string])[];
  /** in order, from 'none' to up */
  readonly states: readonly Row['state'][];
  /** names of the two signals of the whole lab */
  readonly signals: { readonly count: string; readonly all: string };
  /** true: tables list what is configured. false: they list what is heard, so a session that was up and is gone is missed. */
  readonly isConfigured: boolean;
  /** The nodes that may be at the other end: none for a neighbour outside the lab, several if it is ambiguous. */
  findPeers(node: string, row: Row): readonly string[];
  /** What both ends have alike, and other sessions between the two routers do not. */
  sharedId(node: string, row: Row, peer: string | undefined): string;
  /** further signals of each pair, by name; `last` is null where the last drop is not known */
  readonly details?: Readonly<
    Record<string, (up: readonly Row[], last: SessionDrop<Row> | null | undefined) => SignalValue>
  >;
}

interface RouterSessionState<Row> {
  isKnown: boolean;
  hasGap: boolean;
  /** the last that were known, with those that are missed */
  rows: readonly Row[];
  byPeer: ReadonlyMap<string | undefined, readonly Row[]>;
  /** Nodes that may or may not be the peer of a session. */
  ambiguous: ReadonlySet<string>;
  /** The last unambiguous peer of each session, by its name. */
  readonly lastPeers: Map<string, string>;
  /** Sessions that were up and that the daemon may delete, as they were last listed. */
  readonly everUp: Map<string, Row>;
  /** by peer; null: not known */
  readonly flaps: Map<
    string | undefined,
    { readonly count: number | null; readonly last: SessionDrop<Row> | null }
  >;
}

const getTarget = ({ target, name }: RoutingSession): string => target ?? name;

/** Compares two sessions that have the same target. */
function replaces(
  { interface: a = '' }: RoutingSession,
  { interface: b = '' }: RoutingSession,
): boolean {
  return a === '' || b === '' || a === b;
}

function addDrops<Row>(
  { flaps }: RouterSessionState<Row>,
  peer: string | undefined,
  drops: number,
  last: SessionDrop<Row>,
): void {
  const { count = 0 } = flaps.get(peer) ?? {};
  flaps.set(peer, { count: count === null ? null : count + drops, last });
}

/** Tables of sessions in; `state` and `flaps` of each pair and the signals of the whole lab out. */
export class SessionReducer<Row extends RoutingSession> {
  readonly #id: string;
  readonly #protocol: SessionProtocol<Row>;
  readonly #set: SetSignal;
  readonly #pairsByNode: ReadonlyMap<string, readonly (readonly [string, string])[]>;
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
    this.#set = withMonotonicTime(set);
    this.#pairsByNode = groupBy(protocol.pairs, ([from]) => from);
    const { count, all } = protocol.signals;
    this.#tally = new SessionTally(
      protocol.nodes,
      { count: `${id}.${count}`, all: `${id}.${all}` },
      set,
    );
    for (const node of protocol.nodes) {
      this.#routers.set(node, {
        isKnown: false,
        hasGap: false,
        rows: [],
        byPeer: new Map(),
        ambiguous: new Set(),
        lastPeers: new Map(),
        everUp: new Map(),
        flaps: new Map(),
      });
    }
  }

  /** @param sinceNs since when the table has been so, or unknown */
  onAnswer(
    node: string,
    response: DaemonResponse<readonly Row[]>,
    tNs: number,
    sinceNs: number = tNs,
  ): void {
    const router = this.#routers.get(node);
    if (router === undefined) return;
    const { byPeer: before, isKnown: wasKnown, ambiguous: wereAmbiguous } = router;
    router.isKnown = response !== null;
    if (response !== null) this.#applyTable(node, router, response);
    this.#updateTally(node);
    for (const peer of new Set([...before.keys(), ...router.byPeer.keys()])) {
      const [oldIds, newIds] = [before, router.byPeer].map((rows) =>
        this.#upIds(node, peer, rows.get(peer)).join(),
      );
      if (peer !== undefined && (oldIds !== newIds || wasKnown !== router.isKnown))
        this.#updateTally(peer);
    }
    for (const peer of [...wereAmbiguous, ...router.ambiguous]) this.#updateTally(peer);
    this.#publishPairs(node, router, tNs, sinceNs);
    if (response === null) this.#tally.retract(tNs, sinceNs);
    this.#tally.publish(tNs, sinceNs);
  }

  /** Sessions of this router may come and go unseen until its next table. */
  onGap(node: string): void {
    const router = this.#routers.get(node);
    if (router !== undefined) router.hasGap = true;
  }

  /** A router that is not observed takes part in the protocol, so the totals are incomplete. */
  onUnwatched(node: string, tNs: number): void {
    this.#tally.set(node, null);
    this.#tally.publish(tNs, tNs);
  }

  /** The lab is ready. Sessions often flap while it comes up, which says nothing about a scenario. */
  resetFlaps(tNs: number): void {
    for (const [node, router] of this.#routers) {
      router.flaps.clear();
      this.#publishPairs(node, router, tNs, tNs);
    }
  }

  /** What keeps the lab from being complete, for people. */
  describeMissing(): readonly string[] {
    return [...this.#routers].flatMap(([node, { isKnown, byPeer }]) => {
      if (!isKnown) return [`${node} does not respond`];
      return [...byPeer].flatMap(([peer, rows]) =>
        rows
          .filter((row) => !this.#isUp(row))
          .map(({ name, state }) => `${node}: neighbor ${peer ?? name} is in state ${state}`),
      );
    });
  }

  #applyTable(
    node: string,
    router: RouterSessionState<Row>,
    response: readonly Row[] | 'down',
  ): void {
    const isDaemonDown = response === 'down';
    const reported = new Map((isDaemonDown ? [] : response).map((row) => [row.name, row]));
    if (router.hasGap) this.#closeGap(node, router, reported);
    this.#countDrops(router, reported, isDaemonDown);
    const missed = this.#findMissing(router, reported).map((row) => ({ ...row, state: 'none' }));
    router.rows = [...reported.values(), ...missed];
    this.#assignPeers(node, router);
  }

  /** The sessions that the router should have and does not list. */
  #findMissing(
    { rows, everUp }: RouterSessionState<Row>,
    reported: ReadonlyMap<string, Row>,
  ): readonly Row[] {
    const isTransient = (row: Row): boolean =>
      !this.#protocol.isConfigured || row.isDynamic === true;
    for (const row of reported.values()) {
      const key = `${getTarget(row)} ${row.interface ?? ''}`;
      if (isTransient(row) && (this.#isUp(row) || everUp.has(key))) everUp.set(key, row);
    }
    const byTarget = groupBy([...reported.values()], getTarget);
    const deleted = [...everUp.values()].filter(
      (before) => byTarget.get(getTarget(before))?.some((row) => replaces(row, before)) !== true,
    );
    // a daemon that is dead or still starting lists nothing, but its sessions are still configured
    const configured = reported.size === 0 ? rows.filter((row) => !isTransient(row)) : [];
    return [...configured, ...deleted];
  }

  #assignPeers(node: string, router: RouterSessionState<Row>): void {
    const ambiguous = new Set<string>();
    let reason: string | undefined;
    router.byPeer = groupBy(router.rows, (row) => {
      const candidates = this.#protocol.findPeers(node, row);
      const [first] = candidates;
      if (first === undefined) return undefined;
      if (candidates.length === 1) {
        router.lastPeers.set(row.name, first);
        return first;
      }
      // a session that is down says less about its peer than it did while it was up
      const last = router.lastPeers.get(row.name) ?? '';
      if (!this.#isUp(row) && candidates.includes(last)) return last;
      for (const candidate of candidates) ambiguous.add(candidate);
      reason ??= `neighbor '${row.name}' of ${node} could be ${candidates.join(' or ')}`;
      return undefined;
    });
    router.ambiguous = ambiguous;
    this.#reportUnknown(`peers of ${node}`, reason);
  }

  /** Only the daemon's own counters tell how many flaps a gap hides. */
  #closeGap(
    node: string,
    router: RouterSessionState<Row>,
    reported: ReadonlyMap<string, Row>,
  ): void {
    router.hasGap = false;
    const isCounted = ({ name, drops = Infinity }: Row): boolean =>
      (reported.get(name)?.drops ?? -1) >= drops;
    const dynamicPeers = [...reported.values()]
      .filter(({ isDynamic }) => isDynamic)
      .flatMap((row) => this.#protocol.findPeers(node, row));
    for (const [, peer] of this.#pairsByNode.get(node) ?? []) {
      const isExact =
        !dynamicPeers.includes(peer) &&
        (router.byPeer.get(peer)?.every(isCounted) ?? this.#protocol.isConfigured);
      if (!isExact) router.flaps.set(peer, { count: null, last: null });
    }
  }

  #countDrops(
    router: RouterSessionState<Row>,
    reported: ReadonlyMap<string, Row>,
    isDaemonDown: boolean,
  ): void {
    for (const [peer, rows] of router.byPeer) {
      for (const before of rows) {
        const row = reported.get(before.name);
        const observedDrops = this.#isUp(before) && !this.#isUp(row) ? 1 : 0;
        const drops = Math.max(observedDrops, (row?.drops ?? 0) - (before.drops ?? Infinity));
        if (drops > 0) addDrops(router, peer, drops, { row, isDaemonDown });
      }
    }
  }

  #updateTally(node: string): void {
    const router = this.#routers.get(node);
    if (router === undefined) return;
    const up = [...router.byPeer].flatMap(([peer, rows]) => {
      const other = peer === undefined ? undefined : this.#routers.get(peer);
      // one end keeps a session that the other has lost until its timer is over
      const peerIds =
        other?.isKnown === true && !other.ambiguous.has(node)
          ? this.#upIds(peer!, node, other.byPeer.get(node))
          : undefined;
      return this.#upIds(node, peer, rows)
        .filter((id) => peerIds?.includes(id) ?? true)
        .map((id) => [...[node, peer].sort(), id].join(' '));
    });
    const isComplete = up.length === router.rows.length;
    // nothing shows whether the other end has an ambiguous session too
    const isCountable =
      router.ambiguous.size === 0 || !router.byPeer.get(undefined)?.some((row) => this.#isUp(row));
    this.#tally.set(node, router.isKnown && isCountable ? { up, isComplete } : null);
  }

  /** Sessions that nothing tells apart are numbered. */
  #upIds(node: string, peer: string | undefined, rows: readonly Row[] = []): readonly string[] {
    const rowsById = groupBy(
      rows.filter((row) => this.#isUp(row)),
      (row) => this.#protocol.sharedId(node, row, peer),
    );
    return [...rowsById].flatMap(([id, each]) => each.map((_, index) => `${id} ${index}`));
  }

  #publishPairs(node: string, router: RouterSessionState<Row>, tNs: number, sinceNs: number): void {
    for (const [, to] of this.#pairsByNode.get(node) ?? []) {
      for (const [name, value] of this.#getPairSignals(router, to)) {
        const path = instancePath(`${this.#id}.${name}`, node, to);
        this.#set(path, router.isKnown && !router.ambiguous.has(to) ? value : null, tNs, sinceNs);
      }
    }
  }

  #getPairSignals(
    router: RouterSessionState<Row>,
    peer: string,
  ): readonly (readonly [string, SignalValue])[] {
    const { states, details = {} } = this.#protocol;
    const rows = router.byPeer.get(peer) ?? [];
    const up = rows.filter((row) => this.#isUp(row));
    const flaps = router.flaps.get(peer);
    return [
      ['state', states.findLast((state) => rows.some((row) => row.state === state)) ?? 'none'],
      ['flaps', flaps === undefined ? 0 : flaps.count],
      ...Object.entries(details).map(
        ([name, getValue]) => [name, getValue(up, flaps?.last)] as const,
      ),
    ];
  }

  #isUp(row: Row | undefined): boolean {
    return row?.state === this.#protocol.states.at(-1);
  }
}
