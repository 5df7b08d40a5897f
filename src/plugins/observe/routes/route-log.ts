import type { RoutesChanged } from '../../../model/events/routing-events.ts';
import { ROUTE_TABLE, type Route, type RouteChange } from '../../../base/net/route.ts';
import type { NodeKernelState } from './lab-network.ts';

/** Returns whether a route belongs in the event log. Routes for a node's own addresses do not. */
export function isLoggedRoute(table: number, route: Route | null): route is Route {
  if (route === null || table === ROUTE_TABLE.LOCAL) return false;
  if (table === ROUTE_TABLE.RULES) return route.action === 'deny';
  return table === ROUTE_TABLE.MAIN || !isForOwnAddress(route);
}

/**
 * Returns whether this is a route that the kernel adds for one of the node's own addresses, in the local table or in
 * the table of a VRF.
 */
export function isForOwnAddress({ action }: Route): boolean {
  return action === 'local' || action === 'broadcast' || action === 'anycast';
}

/**
 * Converts route changes to the entries of a `routes-changed` event. Consecutive changes with the same table and next
 * hops share one entry.
 */
export function describeRouteChanges(node: NodeKernelState, changes: readonly RouteChange[]): RoutesChanged['routes'] {
  const routes: { via: string | null; prefixes: string[]; table?: number }[] = [];
  for (const [tableId, prefix, route] of changes) {
    const via = route === null ? null : formatRoute(node, route);
    const table = tableId === ROUTE_TABLE.MAIN || tableId === ROUTE_TABLE.RULES ? undefined : tableId;
    const last = routes.at(-1);
    if (last?.via === via && last.table === table) last.prefixes.push(prefix);
    else routes.push({ via, prefixes: [prefix], ...(table !== undefined && { table }) });
  }
  return routes;
}

function formatRoute(node: NodeKernelState, { action, hops }: Route): string {
  if (hops.length === 0) return action;
  return hops
    .map(({ ifindex, gateway }) => `${gateway ?? ''} ${node.findDevice(ifindex)?.name ?? `if${ifindex}`}`.trim())
    .join(', ');
}
