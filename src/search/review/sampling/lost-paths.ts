import { formatList } from '../../../base/text/format.ts';
import { ROUTE_TABLE } from '../../../base/net/route.ts';
import type { RunEvent } from '../../../model/events/events.ts';

/** A sample is stored, and a node can have 100,000 routes. */
const MAX_NAMED_ROUTES = 2;

/**
 * Describes the routes that have only some of their equal-cost next hops left. Their traffic still arrives, so no probe
 * shows it. A route that has moved or is gone does not count, because routes follow roles, which need not move back.
 * @returns undefined if there is no such route
 */
export function describeLostPaths(events: readonly RunEvent[], beforeNs: number, afterNs: number): string | undefined {
  const before = new Map<string, readonly string[]>();
  const after = new Map<string, readonly string[]>();
  for (const event of events) {
    if (event.type !== 'inventory' || event.t > afterNs) continue;
    for (const { table, prefix, via } of event.routes ?? []) {
      (event.t < beforeNs ? before : after).set(nameRoute(event.node, table, prefix), via);
    }
  }
  return describeLostHops(before, after);
}

export function nameRoute(node: string, table: number, prefix: string): string {
  return `from ${node} to ${prefix}${table === ROUTE_TABLE.MAIN ? '' : ` in table ${table}`}`;
}

/** The next hops of routes, by the result of `nameRoute`. */
export type NextHopsByRoute = ReadonlyMap<string, readonly string[]>;

export function describeLostHops(before: NextHopsByRoute, after: NextHopsByRoute): string | undefined {
  const losses = [...after].flatMap(([route, hops]) => {
    const initial = before.get(route) ?? [];
    const lost = initial.filter((hop) => !hops.includes(hop));
    const isThinned = hops.length > 0 && lost.length > 0 && hops.every((hop) => initial.includes(hop));
    return isThinned ? `the route ${route} lacks the next hop${lost.length > 1 ? 's' : ''} ${formatList(lost)}` : [];
  });
  if (losses.length === 0) return undefined;
  const restCount = losses.length - MAX_NAMED_ROUTES;
  const rest = restCount > 0 ? [`${restCount} more ${restCount === 1 ? 'route lacks' : 'routes lack'} a next hop`] : [];
  return formatList([...losses.slice(0, MAX_NAMED_ROUTES), ...rest]);
}
