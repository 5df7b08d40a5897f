import type { PortState } from './stp.ts';

/** The priority vector of a configuration BPDU (802.1D-2004 17.5; the same order in 802.1D-1998), and how long it is good for. */
export interface RootVector {
  readonly rootId: string;
  readonly rootPathCost: number;
  readonly bridgeId: string;
  readonly portId: number;
  /** lab ns: when it was sent or heard, and until when it is good */
  readonly seenNs: number;
  readonly untilNs: number;
  readonly helloNs: number;
}

export interface StpPortInfo {
  state: PortState | null;
  /** the last BPDU that was delivered to it */
  received: RootVector | null;
}

const SILENT_HELLOS = 3;

/** Negative: `a` is better. Identifiers are hexadecimal of fixed length, so text order is number order. */
export function compareVectors(a: RootVector, b: RootVector): number {
  return (
    compareText(a.rootId, b.rootId) ||
    a.rootPathCost - b.rootPathCost ||
    compareText(a.bridgeId, b.bridgeId) ||
    a.portId - b.portId
  );
}

function compareText(a: string, b: string): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}

/**
 * The root port of a bridge, 'none' when it is the root or has no path to one. The port itself is not in any BPDU;
 * but of the ports where a bridge hears a better bridge, the root port is the only one that does not block. When two
 * seem to be, one has been silent and another has taken over: bridges forget by timers of their own, a little
 * earlier than we do, and the one that still hears is it.
 */
export function inferRootPort(
  advertised: RootVector | null,
  ports: ReadonlyMap<string, StpPortInfo>,
): string | null {
  if (advertised !== null && advertised.rootId === advertised.bridgeId) return 'none';
  const candidates = [...ports].flatMap(([port, { state, received }]) =>
    received !== null && isActive(state) && leadsToRoot(received, advertised)
      ? [{ port, heard: received }]
      : [],
  );
  const newestNs = Math.max(...candidates.map(({ heard: received }) => received.seenNs));
  const [best] = candidates
    .filter(({ heard: received }) => newestNs - received.seenNs < SILENT_HELLOS * received.helloNs)
    .sort((a, b) => compareVectors(a.heard, b.heard));
  if (best !== undefined) return best.port;
  // the real port is a bond or a VLAN on top of this interface
  const isHidden = [...ports.values()].some(
    ({ state, received }) =>
      state === null && received !== null && leadsToRoot(received, advertised),
  );
  return isHidden ? null : 'none';
}

function isActive(state: PortState | null): boolean {
  return state === 'listening' || state === 'learning' || state === 'forwarding';
}

/** A bridge's own claim is worse than what it hears on its root port, and of the same root. */
function leadsToRoot(received: RootVector, advertised: RootVector | null): boolean {
  return (
    advertised === null ||
    (received.rootId === advertised.rootId && compareVectors(received, advertised) < 0)
  );
}
