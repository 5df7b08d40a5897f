import { NLM_F, type NetlinkRequest } from '../../../base/linux/netlink/message.ts';
import { RTM_ROUTE } from '../../../base/linux/rtnetlink/route.ts';
import { encodeRoute, type RouteHop, type RouteMessage } from './route-message.ts';

/** Adds an IPv4 route after the routes with the same key instead of before them. */
const NLM_F_APPEND = 0x800;

interface CurrentRoutingState {
  readonly currentRoutes: readonly RouteMessage[];
  readonly upInterfaces: ReadonlySet<number>;
  /** Next-hop objects that are missing because their interfaces are still down. */
  readonly missingNextHops: ReadonlySet<number>;
  readonly elapsedS: number;
  /** See `SavedNetwork.replacesRoutes`. */
  readonly replaces?: true | undefined;
}

/**
 * Returns requests that add the saved routes that are missing or incomplete. Next hops on an interface that is still
 * down are skipped. The fault that keeps that interface down has also saved the route, and restores it later.
 */
export function buildRouteRequests(
  saved: readonly RouteMessage[],
  { currentRoutes, upInterfaces, missingNextHops, elapsedS, replaces }: CurrentRoutingState,
): readonly NetlinkRequest[] {
  const byKey = Map.groupBy(currentRoutes, ({ key }) => key);
  const seenKeys = new Set<string>();
  const isUp = ({ interfaceIndex }: RouteHop): boolean => upInterfaces.has(interfaceIndex);
  return saved.flatMap((route) => {
    const orderFlag = seenKeys.has(route.key) ? NLM_F_APPEND : replaces ? NLM_F.REPLACE : 0;
    seenKeys.add(route.key);
    const expiresS = route.expiresS === null ? null : route.expiresS - elapsedS;
    if ((expiresS ?? 1) <= 0 || missingNextHops.has(route.nextHopId)) return [];
    const hops = route.nextHopId === 0 ? route.hops : [];
    if (hops.length > 0 && !hops.some(isUp)) return [];
    const existing = (byKey.get(route.key) ?? []).filter((each) => isSameRoute(route, each));
    const isComplete = (each: RouteMessage): boolean =>
      each.preferredSource === route.preferredSource && hops.filter(isUp).every((hop) => hasHop(each, hop));
    if (existing.some(isComplete)) return [];
    const extraHops = existing[0]?.hops.filter((hop) => !hasHop(route, hop)) ?? [];
    return {
      description: `route ${route.prefix}`,
      type: RTM_ROUTE.NEW,
      flags: NLM_F.CREATE | (existing.length > 0 ? NLM_F.REPLACE : orderFlag),
      body: encodeRoute({ ...route, expiresS, hops: [...hops, ...extraHops].filter(isUp) }),
    };
  });
}

/**
 * Returns whether two messages describe the same route, even if a multipath route has lost some of its hops in between.
 */
export function isSameRoute(a: RouteMessage, b: RouteMessage): boolean {
  if (a.key !== b.key || a.protocol !== b.protocol || a.nextHopId !== b.nextHopId) return false;
  if (a.nextHopId !== 0 || a.hops.length + b.hops.length === 0) return true;
  return a.hops.some((hop) => hasHop(b, hop));
}

function hasHop({ hops }: RouteMessage, { interfaceIndex, gateway }: RouteHop): boolean {
  return hops.some((hop) => hop.interfaceIndex === interfaceIndex && hop.gateway === gateway);
}
