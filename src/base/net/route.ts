import type { NodeNetwork } from './node-network.ts';

/** Table numbers from linux/rtnetlink.h. RULES is not a kernel table: it lists the prefixes that routing rules select. */
export const ROUTE_TABLE = { RULES: 0, DEFAULT: 253, MAIN: 254, LOCAL: 255 } as const;

/** A route in a node's kernel routing table, in the form that observers receive. */
export interface Route {
  /**
   * `deny` occurs only in `ROUTE_TABLE.RULES`, for a routing rule that discards packets. `other` is any route whose
   * effect chaos cannot predict.
   */
  readonly action: 'forward' | 'local' | 'broadcast' | 'anycast' | 'discard' | 'deny' | 'throw' | 'other';
  /** The next hops that the kernel uses. Dead next hops are omitted. */
  readonly hops: readonly NextHop[];
  /** If the action is `other`, the name of the unsupported feature. */
  readonly unsupported?: string;
  /** The prefix also has a route with a higher metric. Set for IPv6 only. */
  readonly hasBackup?: true;
}

export interface NextHop {
  readonly ifindex: number;
  /** Null if the destination is directly connected. */
  readonly gateway: string | null;
}

/** The best route for a prefix in one table, or null if there is none left. */
export type RouteChange = readonly [table: number, prefix: string, route: Route | null];

/** Changes to a node's routing tables. The first report for a node contains all routes. */
export interface RoutesReport {
  readonly tNs: number;
  readonly node: string;
  readonly state: 'read' | 'unreadable';
  /** In the order of the kernel's events. */
  readonly changes: readonly RouteChange[];
  /** The node's devices, rules and settings. Only present if they have changed. */
  readonly network?: NodeNetwork;
}
