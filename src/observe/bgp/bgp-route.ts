import type { NeighborRef } from '../peer-resolver.ts';
import { UnsupportedStateError } from '../unknown-reasons.ts';

/** A router's paths to one prefix. */
export interface BgpRoute {
  /** Paths that take part in best-path selection. */
  readonly paths: number;
  /** The paths that graceful restart keeps for a lost session. `null`: the daemon does not show it. */
  readonly stalePaths: number | null;
  /** `neighbor` is `null` for the router's own route. */
  readonly best?: { readonly asPathLength: number; readonly neighbor: NeighborRef | null };
}

export const NO_BGP_ROUTE: BgpRoute = { paths: 0, stalePaths: 0 };

/** Which route of a router to read. */
export interface BgpRouteTarget {
  readonly prefix: string;
  /** `undefined`: the scenario names no VRF, so the default VRF is assumed. */
  readonly vrf: string | undefined;
}

/** "No path" would mislead if the scenario names no VRF and the prefix has only ever been in another one. */
export function createWrongVrfError(prefix: string, location: string): UnsupportedStateError {
  return new UnsupportedStateError(
    `has ${prefix} only in ${location}. Set \`vrf\` to that name, or to \`default\` for the default VRF`,
  );
}
