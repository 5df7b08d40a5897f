import type { Topology } from '../../lab/topology.ts';
import { isSeen, type Answer } from '../ask/daemon-session.ts';
import { routerNodes, runsBird } from '../ask/router-nodes.ts';
import { Peers, type NeighborRef } from '../peers.ts';
import { inOrder, type AddressSeen, type LinkSeen, type SetSignal } from '../seen.ts';
import { SessionReducer, type Drop, type Session } from '../session-reducer.ts';
import { instance } from '../signal-path.ts';
import type { ReportUnknown } from '../unknown-reasons.ts';
import { NO_ROUTE, type BgpRoute } from './bgp-route.ts';
import {
  routerPairs,
  SESSION_STATES,
  type BgpParams,
  type DownReason,
  type SessionState,
} from './bgp.ts';

export interface BgpSession extends Session {
  readonly neighbor: NeighborRef;
  readonly state: SessionState;
  /** the ends of its TCP connection, the same for both routers */
  readonly connection: string;
  /** why it last went down, in the daemon's words */
  readonly reason?: string | undefined;
  /** prefixes, of all address families */
  readonly received: number;
  readonly sent: number;
}

/** The first that matches the daemon's words. */
const REASONS: readonly (readonly [DownReason, RegExp])[] = [
  ['daemon-down', /daemon is ending/],
  ['hold-timer', /hold timer/i],
  ['bfd', /bfd/i],
  ['unreachable', /(?:interface|link) down|(?:address|neighbor) lost|no path|NHT|IPv6 LLA/i],
  ['prefix-limit', /number of prefixes|prefix count|limit/i],
  ['administrative', /admin|user reset|config|deleted|hard reset/i],
  ['closed', /closed|reset by peer|socket/i],
];

function reasonOf(drop: Drop<BgpSession> | undefined): DownReason | null {
  if (drop === undefined) return 'none';
  if (drop.isDaemonDown) return 'daemon-down';
  // the session was deleted before its reason could be read
  if (drop.row === undefined) return null;
  return REASONS.find(([, words]) => words.test(drop.row?.reason ?? ''))?.[0] ?? 'other';
}

/** Sessions and routes as each daemon tells them, and addresses, in; the signals of bgp.ts out. */
export class BgpReducer extends SessionReducer<BgpSession> {
  readonly #id: string;
  readonly #set: SetSignal;
  readonly #peers: Peers;
  readonly #reportUnknown: ReportUnknown;

  constructor(
    id: string,
    params: BgpParams,
    topology: Topology,
    set: SetSignal,
    reportUnknown: ReportUnknown = () => undefined,
  ) {
    const peers = new Peers(topology);
    const birds = new Set(topology.nodes.filter(runsBird).map(({ name }) => name));
    super(
      id,
      {
        nodes: routerNodes(params.nodes, topology),
        pairs: routerPairs(params, topology),
        states: SESSION_STATES,
        signals: { count: 'sessions', all: 'established' },
        isConfigured: true,
        peersOf: (node, { neighbor }) => peers.candidates(node, neighbor),
        // BIRD tells the addresses of a connection, but not its ports
        sharedId: (_node, { connection }, peer = '') =>
          birds.has(peer) ? connection.replace(/ \d+(?=,|$)/g, '') : connection,
        details: {
          reason: (_up, last) => (last === null ? null : reasonOf(last)),
          received: (up) => up.reduce((sum, { received }) => sum + received, 0),
          sent: (up) => up.reduce((sum, { sent }) => sum + sent, 0),
        },
      },
      set,
      reportUnknown,
    );
    this.#id = id;
    this.#set = inOrder(set);
    this.#peers = peers;
    this.#reportUnknown = reportUnknown;
  }

  onLink(seen: LinkSeen): void {
    this.#peers.onLink(seen);
  }

  onAddress(seen: AddressSeen): void {
    this.#peers.onAddress(seen);
  }

  /** What a router says of the parameter `prefix`. */
  onRoute(node: string, answer: Answer<BgpRoute>, tNs: number, sinceNs: number = tNs): void {
    const { paths, stalePaths, best } = isSeen(answer) ? answer : NO_ROUTE;
    this.#reportUnknown(`via of ${node}`, undefined);
    const values = {
      paths,
      'stale-paths': stalePaths,
      via: best === undefined ? 'none' : this.#via(node, best.neighbor),
      'as-path-length': best?.asPathLength ?? null,
    };
    for (const [name, value] of Object.entries(values)) {
      this.#set(
        instance(`${this.#id}.${name}`, node),
        answer === null ? null : value,
        tNs,
        sinceNs,
      );
    }
  }

  #via(node: string, neighbor: NeighborRef | null): string | null {
    if (neighbor === null) return node;
    const [first, ...others] = this.#peers.candidates(node, neighbor);
    if (first !== undefined && others.length === 0) return first;
    const sender = neighbor.address ?? neighbor.interface ?? 'a neighbor';
    const which =
      first === undefined
        ? 'is not another node in the lab'
        : `could be ${[first, ...others].join(' or ')}`;
    this.#reportUnknown(
      `via of ${node}`,
      `${node} learned its best path from ${sender}, which ${which}`,
    );
    return null;
  }
}
