import { sumBy } from '../../../base/collections/lists.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import { hasResponseData, type DaemonResponse } from '../clients/daemon-session.ts';
import { getRouterNodes, runsBird } from '../clients/router-nodes.ts';
import { getSessionPairs, PeerResolver, type NeighborRef } from '../peer-resolver.ts';
import { withMonotonicTime, type SetSignal } from '../observations.ts';
import { SessionReducer, type SessionDrop, type RoutingSession } from '../session-reducer.ts';
import { instancePath, splitSignalPath } from '../signal-path.ts';
import { listNodeNames } from '../topology-queries.ts';
import type { ReportUnknown } from '../unknown-reasons.ts';
import { NO_BGP_ROUTE, type BgpRoute } from './bgp-route.ts';
import { BGP_STATES, type BgpParams, type BgpDownReason, type BgpState } from './bgp.ts';

/** One row of a daemon's BGP session table. */
export interface BgpSession extends RoutingSession {
  readonly neighbor: NeighborRef;
  readonly state: BgpState;
  /** The endpoints of the TCP connection. The value is the same on both routers. */
  readonly connection: string;
  /** The daemon's description of why the session last went down. */
  readonly reason?: string | undefined;
  /** The numbers of received and sent prefixes, across all address families. */
  readonly received: number;
  readonly sent: number;
}

/** Maps the daemon's description of a session failure to a reason. The first matching pattern applies. */
const DOWN_REASON_PATTERNS: readonly (readonly [BgpDownReason, RegExp])[] = [
  ['daemon-down', /daemon is ending/],
  ['hold-timer', /hold timer/i],
  ['bfd', /bfd/i],
  ['unreachable', /(?:interface|link) down|(?:address|neighbor) lost|no path|NHT|IPv6 LLA/i],
  ['prefix-limit', /number of prefixes|prefix count|limit/i],
  ['administrative', /admin|user reset|config|deleted|hard reset/i],
  ['closed', /closed|reset by peer|socket/i],
];

function getDownReason(drop: SessionDrop<BgpSession> | undefined): BgpDownReason | null {
  if (drop === undefined) return 'none';
  if (drop.isDaemonDown) return 'daemon-down';
  // The session was deleted before its reason could be read.
  if (drop.row === undefined) return null;
  return DOWN_REASON_PATTERNS.find(([, pattern]) => pattern.test(drop.row?.reason ?? ''))?.[0] ?? 'other';
}

/** Turns the daemons' sessions and routes, and the address reports, into the signals of the `bgp` observer. */
export class BgpReducer extends SessionReducer<BgpSession> {
  readonly #id: string;
  readonly #setSignal: SetSignal;
  readonly #peers: PeerResolver;
  readonly #reportUnknown: ReportUnknown;
  /** The routers whose daemon has answered a query for the prefix, and those that have had a path to it. */
  readonly #queriedNodes = new Set<string>();
  readonly #nodesWithPath = new Set<string>();

  constructor(
    id: string,
    params: BgpParams,
    topology: Topology,
    set: SetSignal,
    reportUnknown: ReportUnknown = () => undefined,
  ) {
    const peers = new PeerResolver(topology);
    const birdNodes = new Set(listNodeNames(topology, runsBird));
    super(
      id,
      {
        name: 'BGP',
        nodes: getRouterNodes(params.nodes, topology),
        pairs: getSessionPairs(params, topology),
        peers,
        states: BGP_STATES,
        totalSignalNames: { count: 'sessions', allUp: 'established' },
        listsConfiguredSessions: true,
        findPeers: (node, { neighbor }) => peers.findCandidates(node, neighbor),
        // BIRD reports the addresses of a connection, but not its ports.
        getSharedId: (_node, { connection }, peer = '') =>
          birdNodes.has(peer) ? connection.replace(/ \d+(?=,|$)/g, '') : connection,
        extraPairSignals: {
          reason: (_upSessions, lastDrop) => (lastDrop === null ? null : getDownReason(lastDrop)),
          received: (upSessions) => sumBy(upSessions, ({ received }) => received),
          sent: (upSessions) => sumBy(upSessions, ({ sent }) => sent),
        },
      },
      set,
      reportUnknown,
    );
    this.#id = id;
    this.#setSignal = withMonotonicTime(set);
    this.#peers = peers;
    this.#reportUnknown = reportUnknown;
  }

  /** Handles a router's route to the prefix in the `prefix` parameter. */
  onRoute(node: string, response: DaemonResponse<BgpRoute>, tNs: number, sinceNs: number = tNs): void {
    const { paths, stalePathCount, best } = hasResponseData(response) ? response : NO_BGP_ROUTE;
    if (hasResponseData(response)) this.#queriedNodes.add(node);
    if (paths > 0) this.#nodesWithPath.add(node);
    this.#reportUnknown(`via of ${node}`, undefined);
    const values = {
      paths,
      'stale-paths': stalePathCount,
      via: best === undefined ? 'none' : this.#findBestPathSender(node, best.neighbor),
      'as-path-length': best?.asPathLength ?? null,
    };
    for (const [name, value] of Object.entries(values)) {
      this.#setSignal(instancePath(`${this.#id}.${name}`, node), response === null ? null : value, tNs, sinceNs);
    }
  }

  override explainAbsence(path: string): string | undefined {
    const [name, node, peer] = splitSignalPath(path);
    if (node === undefined || peer !== undefined) return super.explainAbsence(path);
    if (!this.#queriedNodes.has(node)) return `${node} never ran BGP`;
    // `paths` and `via` can show that a prefix stays filtered, also if its origin is not observed.
    return name === 'stale-paths' && !this.#nodesWithPath.has(node)
      ? `${node} never had a path to the prefix`
      : undefined;
  }

  #findBestPathSender(node: string, neighbor: NeighborRef | null): string | null {
    if (neighbor === null) return node;
    const [first, ...others] = this.#peers.findCandidates(node, neighbor);
    if (first !== undefined && others.length === 0) return first;
    const sender = neighbor.address ?? neighbor.interface ?? 'a neighbor';
    const explanation =
      first === undefined ? 'is not another node in the lab' : `could be ${[first, ...others].join(' or ')}`;
    this.#reportUnknown(`via of ${node}`, `${node} learned its best path from ${sender}, which ${explanation}`);
    return null;
  }
}
