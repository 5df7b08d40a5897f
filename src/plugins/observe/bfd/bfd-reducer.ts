import { maxOf } from '../../../base/collections/lists.ts';
import { getIpFamily } from '../../../base/net/ip-address.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import { getRouterNodes } from '../clients/router-nodes.ts';
import { getSessionPairs, PeerResolver } from '../peer-resolver.ts';
import type { SetSignal } from '../observations.ts';
import { SessionReducer, type SessionDrop, type RoutingSession } from '../session-reducer.ts';
import type { ReportUnknown } from '../unknown-reasons.ts';
import { BFD_STATES, type BfdParams, type BfdState, type BfdDiagnostic } from './bfd.ts';

/** One row of a daemon's BFD session table. */
export interface BfdSession extends RoutingSession {
  /** The neighbor's address. */
  readonly neighbor: string;
  /** Empty if the session is not bound to an interface. */
  readonly interface: string;
  readonly vrf?: string;
  readonly state: BfdState;
  readonly detectionTimeNs: number;
  /** The BFD diagnostic code. Null if the daemon does not report it. */
  readonly diagnostic: BfdDiagnostic | null;
}

/**
 * Returns the diagnostic code for the last time that the session went down. 'none' is reserved for a session that has
 * never gone down.
 */
function getDiagnostic(drop: SessionDrop<BfdSession> | undefined): BfdDiagnostic | null {
  if (drop === undefined) return 'none';
  const { row, isDaemonDown } = drop;
  if (isDaemonDown) return 'daemon-down';
  if (row?.state === 'admin-down') return 'admin-down';
  return row === undefined || row.diagnostic === 'none' ? null : row.diagnostic;
}

/** Turns the daemons' session tables and the address reports into the signals of the `bfd` observer. */
export class BfdReducer extends SessionReducer<BfdSession> {
  constructor(id: string, params: BfdParams, topology: Topology, set: SetSignal, reportUnknown?: ReportUnknown) {
    const peers = new PeerResolver(topology);
    super(
      id,
      {
        name: 'BFD',
        nodes: getRouterNodes(params.nodes, topology),
        pairs: getSessionPairs(params, topology),
        peers,
        states: BFD_STATES,
        totalSignalNames: { count: 'sessions', allUp: 'up' },
        listsConfiguredSessions: false,
        findPeers: (node, row) => peers.findCandidates(node, { ...row, address: row.neighbor }),
        // Both ends must compute the same ID, so it is the IP family. Not every daemon reports discriminators, and only
        // one end may name the interface.
        getSharedId: (_node, { neighbor }) => getIpFamily(neighbor),
        extraPairSignals: {
          diagnostic: (_upSessions, lastDrop) => (lastDrop === null ? null : getDiagnostic(lastDrop)),
          'detection-time': (upSessions) =>
            upSessions.length === 0 ? null : maxOf(upSessions.map((row) => row.detectionTimeNs)),
        },
      },
      set,
      reportUnknown,
    );
  }
}
