import { getOrCreate } from '../../../base/collections/maps.ts';
import { getIpFamily, type IpFamily } from '../../../base/net/ip-address.ts';
import { coveringPrefixes, toHostAddress, isHostPrefix } from '../../../base/net/ip-prefix.ts';
import type { RoutingRule } from '../../../base/net/node-network.ts';
import { ROUTE_TABLE, type Route } from '../../../base/net/route.ts';

/** An address or prefix to which packets are traced. */
export interface TraceDestination {
  readonly prefix: string;
  readonly family: IpFamily;
  /** Set if the prefix is a single address. */
  readonly host: string | undefined;
  /** The prefixes whose routes can match it, longest first. */
  readonly covering: readonly string[];
}

export function toTraceDestination(prefix: string): TraceDestination {
  const host = isHostPrefix(prefix) ? toHostAddress(prefix) : undefined;
  return { prefix, family: getIpFamily(prefix), host, covering: coveringPrefixes(prefix) };
}

export interface RouteMatch {
  readonly table: number;
  readonly prefix: string;
  readonly route: Route;
}

/** All routing tables of one node. */
export class RouteTables {
  readonly #tables = new Map<number, Map<string, Route>>();

  getRoutes(table: number): ReadonlyMap<string, Route> {
    return this.#tables.get(table) ?? new Map();
  }

  /** Adds or replaces a route, or deletes it if `route` is null. Returns the previous route. */
  set(table: number, prefix: string, route: Route | null): Route | null {
    const routes = getOrCreate(this.#tables, table, () => new Map());
    const before = routes.get(prefix) ?? null;
    if (route === null) routes.delete(prefix);
    else routes.set(prefix, route);
    return before;
  }

  /**
   * Evaluates the rules in order, as the kernel does. Returns undefined if there is no route.
   * @param vrfTable the table of the packet's VRF, or the main table
   */
  lookUp(rules: readonly RoutingRule[], vrfTable: number, destination: TraceDestination): RouteMatch | undefined {
    const { family, covering } = destination;
    for (const rule of rules) {
      if (rule.family !== family || !(rule.prefix.endsWith('/0') || covering.includes(rule.prefix))) continue;
      const { prefix, action, unsupported } = rule;
      if (unsupported !== undefined)
        return { table: ROUTE_TABLE.RULES, prefix, route: createUnsupportedRoute(unsupported) };
      if (action === 'discard') return { table: ROUTE_TABLE.RULES, prefix, route: { action: 'deny', hops: [] } };
      if (action === 'vrf' && vrfTable === ROUTE_TABLE.MAIN) continue;
      const match = this.#findLongestMatch(action === 'vrf' ? vrfTable : action, covering);
      if (match === undefined || match.route.action === 'throw') continue;
      const isSuppressed = Number(match.prefix.split('/')[1]) <= rule.suppressLength;
      if (isSuppressed && match.route.action !== 'discard') continue;
      if (match.table !== ROUTE_TABLE.LOCAL || !this.#mayBeOverridden(match, rules, destination)) return match;
      return { ...match, route: createUnsupportedRoute(`a route inside the local prefix ${match.prefix}`) };
    }
    return undefined;
  }

  /** Returns whether the table of a match also has a less specific route for the destination. */
  hasShorterMatch({ table, prefix }: RouteMatch, { covering }: TraceDestination): boolean {
    return this.#findLongestMatch(table, covering.slice(covering.indexOf(prefix) + 1)) !== undefined;
  }

  #findLongestMatch(table: number, covering: readonly string[]): RouteMatch | undefined {
    const routes = this.#tables.get(table);
    if (routes === undefined) return undefined;
    for (const prefix of covering) {
      const route = routes.get(prefix);
      if (route !== undefined) return { table, prefix, route };
    }
    return undefined;
  }

  /**
   * Returns whether a more specific route in the main table may override a match in the local table. IPv4 keeps both
   * tables in one trie until a policy rule is first changed, and the longest match in that trie wins. If only the three
   * default rules exist, netlink does not show whether the tables are still merged.
   */
  #mayBeOverridden(
    { prefix }: RouteMatch,
    rules: readonly RoutingRule[],
    { family, covering }: TraceDestination,
  ): boolean {
    if (family !== 'ipv4' || rules.filter((rule) => rule.family === family).length !== 3) return false;
    return this.#findLongestMatch(ROUTE_TABLE.MAIN, covering.slice(0, covering.indexOf(prefix))) !== undefined;
  }
}

function createUnsupportedRoute(unsupported: string): Route {
  return { action: 'other', hops: [], unsupported };
}
