import { compareText, maxOf } from '../../../base/collections/lists.ts';
import type { PortState } from './stp.ts';

/**
 * The priority vector of a configuration BPDU (802.1D-2004 17.5, in the same order as in 802.1D-1998), and its
 * lifetime.
 */
export interface StpPriorityVector {
  readonly rootId: string;
  readonly rootPathCost: number;
  readonly bridgeId: string;
  readonly portId: number;
  /** When the BPDU was sent or received, and when it expires, in lab time. */
  readonly seenNs: number;
  readonly expiresNs: number;
  readonly helloNs: number;
}

export interface StpPortInfo {
  state: PortState | null;
  /** The last BPDU that the port received. */
  received: StpPriorityVector | null;
}

const MAX_MISSED_HELLOS = 3;

/**
 * Returns a negative number if `a` is better. The identifiers are fixed-length hexadecimal, so they can be compared as
 * strings.
 */
function compareVectors(a: StpPriorityVector, b: StpPriorityVector): number {
  return (
    compareText(a.rootId, b.rootId) ||
    a.rootPathCost - b.rootPathCost ||
    compareText(a.bridgeId, b.bridgeId) ||
    a.portId - b.portId
  );
}

/**
 * Infers the root port of a bridge. No BPDU names the root port, but it is the only non-blocking port that receives
 * superior BPDUs. Two ports can qualify just after a failover, because chaos expires old BPDUs slightly later than the
 * bridge does. The port that still receives BPDUs is then chosen.
 * @returns the port name, 'none' if the bridge is the root or has no path to it, or null if the port is unknown
 */
export function inferRootPort(
  advertised: StpPriorityVector | null,
  ports: ReadonlyMap<string, StpPortInfo>,
): string | null {
  if (advertised !== null && advertised.rootId === advertised.bridgeId) return 'none';
  const candidates = [...ports].flatMap(([port, { state, received }]) =>
    received !== null && isActive(state) && leadsToRoot(received, advertised) ? [{ port, received }] : [],
  );
  const newestNs = maxOf(candidates.map(({ received }) => received.seenNs));
  const [best] = candidates
    .filter(({ received }) => newestNs - received.seenNs < MAX_MISSED_HELLOS * received.helloNs)
    .sort((a, b) => compareVectors(a.received, b.received));
  if (best !== undefined) return best.port;
  // If such BPDUs arrive on an interface without a port state, the root port is a bond or a VLAN on top of that
  // interface.
  const isRootPortStacked = [...ports.values()].some(
    ({ state, received }) => state === null && received !== null && leadsToRoot(received, advertised),
  );
  return isRootPortStacked ? null : 'none';
}

function isActive(state: PortState | null): boolean {
  return state === 'listening' || state === 'learning' || state === 'forwarding';
}

/** On its root port, a bridge receives a vector that has the same root and is better than the one it advertises. */
function leadsToRoot(received: StpPriorityVector, advertised: StpPriorityVector | null): boolean {
  return advertised === null || (received.rootId === advertised.rootId && compareVectors(received, advertised) < 0);
}
