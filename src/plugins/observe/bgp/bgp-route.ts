import type { NeighborRef } from '../peer-resolver.ts';
import { UnsupportedStateError } from '../unknown-reasons.ts';

/** A router's paths to one prefix. */
export interface BgpRoute {
  /** The number of paths that take part in best-path selection. */
  readonly paths: number;
  /** The number of paths that graceful restart retains for a lost session. Null if the daemon does not show it. */
  readonly stalePathCount: number | null;
  /** The best path, if there is one. `neighbor` is null for a local route. */
  readonly best?: { readonly asPathLength: number; readonly neighbor: NeighborRef | null };
}

export const NO_BGP_ROUTE: BgpRoute = { paths: 0, stalePathCount: 0 };

/** Selects the route to read from a router. */
export interface BgpRouteTarget {
  readonly prefix: string;
  /** Undefined if the scenario names no VRF. The default VRF is then assumed. */
  readonly vrf: string | undefined;
}

/**
 * Creates the error for a prefix that was found only outside the default VRF, when the scenario names no VRF. Reporting
 * "no path" would be misleading.
 */
export function createWrongVrfError(prefix: string, location: string): UnsupportedStateError {
  return new UnsupportedStateError(
    `has ${prefix} only in ${location}. Set \`vrf\` to that name, or to \`default\` for the default VRF`,
  );
}
