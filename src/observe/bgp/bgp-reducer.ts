import type { Topology } from '../../lab/topology.ts';
import type { Answer } from '../ask/daemon-session.ts';
import { routerNodes, runsBird } from '../ask/router-nodes.ts';
import { Peers } from '../peers.ts';
import { inOrder, type AddressSeen, type SetSignal } from '../seen.ts';
import { SessionReducer, type Drop, type Session } from '../session-reducer.ts';
import { instance } from '../signal-path.ts';
import {
  routerPairs,
  SESSION_STATES,
  type BgpParams,
  type DownReason,
  type SessionState,
} from './bgp.ts';

export interface BgpSession extends Session {
  /** its address, or the interface that leads to it while it is not known */
  readonly neighbor: string;
  readonly state: SessionState;
  /** the ends of its TCP connection, the same for both routers */
  readonly connection: string;
  /** why it last went down, in the daemon's words */
  readonly reason?: string | undefined;
  /** prefixes, of all address families */
  readonly received: number;
  readonly sent: number;
}

/** What a router knows of one prefix. */
export interface BgpRoute {
  readonly paths: number;
  /** `neighbor`: as of a session; null for its own route. */
  readonly best?: { readonly asPathLength: number; readonly neighbor: string | null };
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

function reasonOf(drop: Drop<BgpSession> | undefined): DownReason {
  if (drop === undefined) return 'none';
  if (drop.isDaemonDown) return 'daemon-down';
  return REASONS.find(([, words]) => words.test(drop.row?.reason ?? ''))?.[0] ?? 'other';
}

function peerOf(peers: Peers, node: string, neighbor: string): string | undefined {
  return peers.beyond(node, neighbor)[0] ?? peers.ownerOf(node, neighbor);
}

/** Sessions and routes as each daemon tells them, and addresses, in; the signals of bgp.ts out. */
export class BgpReducer extends SessionReducer<BgpSession> {
  readonly #id: string;
  readonly #set: SetSignal;
  readonly #peers: Peers;

  constructor(id: string, params: BgpParams, topology: Topology, set: SetSignal) {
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
        peerOf: (node, { neighbor }) => peerOf(peers, node, neighbor),
        // BIRD tells the addresses of a connection, but not its ports
        sharedId: (node, { neighbor, connection }) =>
          birds.has(peerOf(peers, node, neighbor) ?? '')
            ? connection.replace(/ \d+(?=,|$)/g, '')
            : connection,
        details: {
          reason: (_up, last) => (last === null ? null : reasonOf(last)),
          received: (up) => up.reduce((sum, { received }) => sum + received, 0),
          sent: (up) => up.reduce((sum, { sent }) => sum + sent, 0),
        },
      },
      set,
    );
    this.#id = id;
    this.#set = inOrder(set);
    this.#peers = peers;
  }

  onAddress(seen: AddressSeen): void {
    this.#peers.onAddress(seen);
  }

  /** What a router says of the parameter `prefix`. */
  onRoute(node: string, answer: Answer<BgpRoute>, tNs: number, sinceNs: number = tNs): void {
    const { paths, best }: BgpRoute = answer === null || answer === 'down' ? { paths: 0 } : answer;
    const values = {
      paths,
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

  #via(node: string, neighbor: string | null): string | null {
    return neighbor === null ? node : (peerOf(this.#peers, node, neighbor) ?? null);
  }
}
