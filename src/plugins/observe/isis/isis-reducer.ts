import type { Topology } from '../../../model/topology/topology.ts';
import { getFrrNodes } from '../clients/frr/frr-nodes.ts';
import { findConnectedPairs } from '../topology-queries.ts';
import { PeerResolver } from '../peer-resolver.ts';
import type { LinkObservation, SetSignal } from '../observations.ts';
import { SessionReducer, type RoutingSession } from '../session-reducer.ts';
import type { ReportUnknown } from '../unknown-reasons.ts';
import { ADJACENCY_STATES, type AdjacencyState, type IsisParams } from './isis.ts';

/** One row of a daemon's IS-IS neighbor table. */
export interface IsisAdjacency extends RoutingSession {
  /** The neighbor's system ID, or its host name once an LSP has announced it. */
  readonly system: string;
  readonly interface: string;
  readonly state: AdjacencyState;
  /** Absent on a point-to-point circuit, which has one adjacency for both levels. */
  readonly lan?: { readonly level: number; readonly mac: string };
}

/** Turns the daemons' adjacency tables and the link reports into the signals of the `isis` observer. */
export class IsisReducer extends SessionReducer<IsisAdjacency> {
  constructor(id: string, params: IsisParams, topology: Topology, set: SetSignal, reportUnknown?: ReportUnknown) {
    const nodes = getFrrNodes(params.nodes, topology);
    const peers = new PeerResolver(topology);
    super(
      id,
      {
        name: 'IS-IS',
        nodes,
        pairs: findConnectedPairs(nodes, topology),
        peers,
        states: ADJACENCY_STATES,
        totalSignalNames: { count: 'neighbors', allUp: 'up' },
        listsConfiguredSessions: false,
        discoversNeighbors: true,
        findPeers(node, { lan, system, interface: name }) {
          const candidates = peers.findCandidates(node, { address: lan?.mac, interface: name, hostname: system });
          // On a tunnel, only the host name identifies the neighbor.
          return candidates.length === 0 && lan === undefined ? [system] : candidates;
        },
        getSharedId(node, row) {
          const { locator } = peers;
          return `${locator.getDomain(locator.locateNetwork(node, row.interface))} ${row.lan?.level ?? ''}`;
        },
      },
      set,
      reportUnknown,
    );
  }

  override onLink(link: LinkObservation): void {
    super.onLink(link);
    this.onAddress({ ...link, address: link.mac, present: !link.gone });
  }
}
