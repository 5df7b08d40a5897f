import { SystemCallError } from '../../host/libc.ts';
import { inNetns } from '../../host/namespaces.ts';
import { NLM_F, type NetlinkMessage } from '../../host/netlink.ts';
import { NetlinkError, withNetlink } from '../../host/netlink-socket.ts';
import {
  decodeRoute,
  mayChangeRoutes,
  readRoutes,
  RTM_ROUTE,
  type KernelRoute,
} from '../../host/rtnetlink-route.ts';
import { groupBy } from '../../group-by.ts';
import type { Route, RoutesSeen } from '../../route.ts';
import type { WatchedNode } from './nodes.ts';

interface Table {
  readonly routes: Map<string, readonly KernelRoute[]>;
  /** since the last report, in order */
  changes: (readonly [string, Route | null])[];
  state: RoutesSeen['state'] | undefined;
  /** events do not say all that has become of it */
  isStale: boolean;
}

/**
 * The main routing table of every node. The kernel removes IPv4 routes without an event when their link, address or next
 * hop goes. Its rules for that are not copied here: after such news the table is read again.
 */
export class RoomRoutes {
  readonly #tables = new Map<WatchedNode, Table>();
  readonly #touched = new Set<WatchedNode>();

  readAgain(node: WatchedNode): void {
    this.#touch(node).isStale = true;
  }

  hear(node: WatchedNode, message: NetlinkMessage): void {
    if (mayChangeRoutes(message)) this.readAgain(node);
    const route = decodeRoute(message);
    if (route === undefined) return;
    const table = this.#touch(node);
    if (table.isStale) return;
    const after = applied(table.routes.get(route.prefix) ?? [], route, message);
    if (after === undefined) table.isStale = true;
    else put(table, route.prefix, after);
  }

  /** What has changed since the last time. */
  *reports(tNs: number): Generator<RoutesSeen> {
    for (const node of [...this.#touched]) {
      const table = this.#touch(node);
      const state = table.isStale || table.state === undefined ? read(node, table) : table.state;
      const { changes } = table;
      if (changes.length > 0 || state !== table.state) {
        yield { tNs, node: node.name, state, changes };
      }
      Object.assign(table, { state, changes: [] });
    }
    this.#touched.clear();
  }

  #touch(node: WatchedNode): Table {
    const table = this.#tables.get(node) ?? {
      ...{ routes: new Map<string, readonly KernelRoute[]>(), changes: [] },
      ...{ state: undefined, isStale: true },
    };
    this.#tables.set(node, table);
    this.#touched.add(node);
    return table;
  }
}

/** The routes of a prefix after an event; undefined where it is about one of several routes or next hops of one metric. */
function applied(
  before: readonly KernelRoute[],
  told: KernelRoute,
  { type, flags }: NetlinkMessage,
): readonly KernelRoute[] | undefined {
  const others = before.filter(({ metric }) => metric !== told.metric);
  const [equal, ...more] = before.filter(({ metric }) => metric === told.metric);
  if (more.length > 0) return undefined;
  if (type === RTM_ROUTE.DEL) return isSame(equal, told) ? others : undefined;
  return equal === undefined || flags & NLM_F.REPLACE ? [...others, told] : undefined;
}

function read({ netnsFd }: WatchedNode, table: Table): RoutesSeen['state'] {
  try {
    const { routes, hasRules } = inNetns(netnsFd, () => withNetlink(readRoutes));
    const found = groupBy(routes, ({ prefix }) => prefix);
    for (const prefix of new Set([...table.routes.keys(), ...found.keys()])) {
      put(table, prefix, found.get(prefix) ?? []);
    }
    table.isStale = false;
    return hasRules ? 'policy-routed' : 'read';
  } catch (error) {
    // the node is being taken down, or raised anew
    if (error instanceof SystemCallError || error instanceof NetlinkError) return 'unreadable';
    throw error;
  }
}

function put(table: Table, prefix: string, routes: readonly KernelRoute[]): void {
  const [before, after] = [bestOf(table.routes.get(prefix) ?? []), bestOf(routes)];
  if (routes.length === 0) table.routes.delete(prefix);
  else table.routes.set(prefix, routes);
  if (!isSame(before, after)) table.changes.push([prefix, after]);
}

function bestOf(routes: readonly KernelRoute[]): Route | null {
  const alive = routes.filter(({ action, hops }) => action !== 'forward' || hops.length > 0);
  const [best] = alive.sort((a, b) => a.metric - b.metric);
  return best === undefined ? null : { action: best.action, hops: best.hops };
}

function isSame(a: unknown, b: unknown): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}
