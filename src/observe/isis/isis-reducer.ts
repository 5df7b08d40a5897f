import type { Topology } from '../../lab/topology.ts';
import { frrNodes } from '../ask/frr-nodes.ts';
import { joinedPairs } from '../lab-view.ts';
import { Peers } from '../peers.ts';
import { Places } from '../places.ts';
import type { LinkSeen, SetSignal } from '../seen.ts';
import { SessionReducer, type Session } from '../session-reducer.ts';
import { ADJACENCY_STATES, type AdjacencyState, type IsisParams } from './isis.ts';

export interface IsisAdjacency extends Session {
  /** the neighbour's system id, or its host name once an LSP has told it */
  readonly system: string;
  readonly interface: string;
  readonly state: AdjacencyState;
  /** absent on a point-to-point circuit, which has one adjacency for both levels */
  readonly lan?: { readonly level: number; readonly mac: string };
}

/** Adjacencies as each daemon tells them, and interfaces, in; the signals of isis.ts out. */
export class IsisReducer extends SessionReducer<IsisAdjacency> {
  readonly #peers: Peers;
  readonly #places: Places;

  constructor(id: string, params: IsisParams, topology: Topology, set: SetSignal) {
    const nodes = frrNodes(params.nodes, topology);
    const routers = new Set(frrNodes(undefined, topology));
    const peers = new Peers(topology);
    const places = new Places(topology);
    super(
      id,
      {
        nodes,
        pairs: joinedPairs(nodes, topology),
        states: ADJACENCY_STATES,
        signals: { count: 'neighbors', all: 'up' },
        isConfigured: false,
        peerOf(node, { lan, system, interface: name }) {
          if (lan !== undefined) return peers.ownerOf(node, lan.mac, name);
          const beyond = peers.beyond(node, name).filter((other) => routers.has(other));
          return beyond.length === 1 ? beyond[0] : system;
        },
        sharedId(node, row) {
          const [place = ''] = places.ofInterface(node, row.interface);
          // without VLAN tags, which a switch on the way may change
          return `${place.replace(/\/.*/, '')} ${row.lan?.level ?? ''}`;
        },
      },
      set,
    );
    this.#peers = peers;
    this.#places = places;
  }

  onLink(seen: LinkSeen): void {
    this.#places.onLink(seen);
    this.#peers.onAddress({ node: seen.node, address: seen.mac, present: !seen.gone });
  }
}
